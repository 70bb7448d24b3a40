-- Makes the ledger usable after a Redis restart: raises the epoch, ends the lead and drops all leases. Does nothing if
-- Redis has not restarted (LedgerRequest.Recover; model: Recovery.recover).
--
-- KEYS  see prelude.lua
-- ARGV  uid; 1 if no other process can hold a lease, so that the Job need not wait for the old leases to expire
-- Returns: the time, 'recovered', the epoch
if missing(true) then
  return absent()
end
if job.runId ~= runId then
  put('runId', runId)
  -- The Redis clock went back, so skip ahead of any times and tokens in writes that the restart may have lost.
  if micros - redisMicros > job.clockAhead then
    local LOST_WRITES = 60000000 -- microseconds (model: LedgerDraft.keepTimeAfterRestart)
    setClock(micros + LOST_WRITES)
  end
  keepTime()
  putAll({epoch = job.epoch + 1, leaderHolder = '', leaderToken = 0, leaderUntil = 0})
  -- Recount the done items. Restarts are rare, so the cost does not matter.
  put('doneCount', redis.call('BITCOUNT', DONE))
  local alone = text() == '1'
  eachLease(function(index, lease)
    if alone and isChunk(index) then
      loosen(index)
    elseif lease.batch then
      drop(index, lease)
    else
      local before, backup = historyOf(index), backupOf(index)
      local token = backup and backup.token or newest(lease.token, before.token)
      local given = {attempts = lease.attempt, releases = 0, error = lostUnless(before), token = token}
      -- A restart of Redis alone is no fault of the item, whose holder may not even have learned of its grant.
      if (not alone or select(2, causeOf(lease.worker))) and refund(index) then
        given.attempts = lease.attempt - 1
      elseif alone then
        -- The whole run has died, and an item may have killed it.
        given.attempts, given.suspicion = blame(before, lease)
      end
      putHistory(index, before, given)
    end
  end)
  redis.call('DEL', LEASES, BACKUPS)
  if alone then
    redis.call('DEL', WORKERS, GRANTS)
  else
    put('settlingUntil', now + job.leaseMillis)
  end
  endIfOver()
  changed = true
end
return reply('recovered', job.epoch)
