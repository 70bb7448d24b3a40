-- Makes the ledger usable after a Redis restart: raises the epoch, ends the lead and drops all leases but the extended
-- ones. Does nothing if Redis has not restarted (LedgerRequest.Recover; model: Recovery.recover).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; 1 if no other process can hold a lease, so that the Job need not wait for the old leases to expire
-- Returns: the time, 'recovered', the epoch
local Args = include('args')
local Clock = include('clock')
local DroppedWork = include('dropped-work')
local Hints = include('hints')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Request = include('request')
local Restarts = include('restarts')

if Request.isJobMissing(true) then
  return Request.absent()
end
if Job.runId ~= Request.runId then
  Job.ignoreMemoryLimit()
  Job.put('runId', Request.runId)
  local lastUsed, restartedAt = math.floor(Job.clock / 1000), Clock.now
  -- The Redis clock went back, so skip ahead of any times and tokens in writes that the restart may have lost.
  if Clock.micros - Clock.redisMicros > Job.clockAhead then
    local LOST_WRITES = 60000000 -- microseconds (model: LedgerDraft.keepTimeAfterRestart)
    Clock.skip(LOST_WRITES)
  end
  Clock.keepTime()
  Job.putAll({epoch = Job.epoch + 1, leaderHolder = '', leaderToken = 0, leaderUntil = 0})
  -- Recount the done items. Restarts are rare, so the cost does not matter.
  Job.put('doneCount', redis.call('BITCOUNT', Keys.DONE))
  local alone = Args.flag()
  Leases.each(function(index, lease)
    if lease.extended and not alone and restartedAt < lease.expiresAt then
      -- The time that the ledger has skipped did not pass for the holder.
      lease.expiresAt = lease.expiresAt + Clock.now - restartedAt
      Leases.put(Keys.LEASES, index, lease)
    else
      local reason = alone and 'the previous run was killed' or 'its lease ended while the run or Redis was down'
      DroppedWork.add(index, lease, lastUsed, reason)
      Restarts.drop(index, lease, alone)
      redis.call('HDEL', Keys.LEASES, index)
    end
  end)
  redis.call('DEL', Keys.BACKUPS)
  if alone then
    redis.call('DEL', Keys.WORKERS, Keys.GRANTS)
  else
    Job.put('settlingUntil', Clock.now + Job.shortLease())
  end
  Lifecycle.endIfOver()
  Hints.changed = true
end
return Request.reply('recovered', Job.epoch)
