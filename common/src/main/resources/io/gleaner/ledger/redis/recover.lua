-- Makes the ledger usable after a Redis restart: raises the epoch, ends the lead and drops all leases but the extended
-- ones. Does nothing if Redis has not restarted (LedgerRequest.Recover; model: Recovery.recover).
--
-- KEYS  see prelude.lua
-- ARGV  uid; 1 if no other process can hold a lease, so that the Job need not wait for the old leases to expire
-- Returns: the time, 'recovered', the epoch
if missing(true) then
  return absent()
end
if job.runId ~= runId then
  put('runId', runId)
  local lastUsed, restartedAt = math.floor(job.clock / 1000), now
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
    if lease.extended and not alone and restartedAt < lease.expiresAt then
      -- The time that the ledger has skipped did not pass for the holder.
      putLease(
        LEASES, index, lease.token, lease.attempt, lease.expiresAt + now - restartedAt, lease.batch, lease.worker, true,
        lease.pausable)
    else
      noteDropped(index, lease, lastUsed, alone and 'the previous run was killed' or 'its lease ended while Redis was down')
      dropAfterRestart(index, lease, alone)
      redis.call('HDEL', LEASES, index)
    end
  end)
  redis.call('DEL', BACKUPS)
  if alone then
    redis.call('DEL', WORKERS, GRANTS)
  else
    put('settlingUntil', now + shortLease())
  end
  endIfOver()
  changed = true
end
return reply('recovered', job.epoch)
