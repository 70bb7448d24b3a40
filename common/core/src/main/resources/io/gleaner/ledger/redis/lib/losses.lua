-- Records attempts that were lost with their workers.
local Chunks = include('chunks')
local Clock = include('clock')
local Decimal = include('decimal')
local Discards = include('discards')
local Failures = include('failures')
local Grants = include('grants')
local Histories = include('histories')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Refunds = include('refunds')
local Workers = include('workers')

local Losses = {}

Losses.ERROR = 'lost with its worker'

-- Returns the error to record for a lost attempt. An error from an earlier failure is kept.
function Losses.errorAfter(history)
  return history.error == '' and Losses.ERROR or history.error
end

-- Records the loss of an item that was granted in a batch. The attempt does not count, because it may never have
-- started, but the item is no longer granted in batches.
function Losses.loseInBatch(index, lease)
  local before = Histories.of(index)
  local suspicion = math.max(before.suspicion, Histories.SUSPECT)
  Histories.put(index, before, {releases = 0, suspicion = suspicion, token = lease.token})
end

-- Returns an item's attempt count and suspicion after an attempt was lost with its worker (model: Suspects.blame). If
-- other items may have been running on that worker, one of them may be the cause, so this attempt is never the item's
-- last. One loss makes the item suspect, and another isolates it. In a Job that limits losses, a third convicts it.
function Losses.blame(before, lease)
  if before.suspicion >= Histories.ISOLATED or not Workers.hasSeveralSlots(lease.worker) then
    return lease.attempt, math.min(before.suspicion + Job.limitsLosses, Histories.CONVICTED)
  end
  return math.min(lease.attempt, Job.maxAttempts - 1), before.suspicion + 1
end

-- Records that a chunk was lost with its worker. No attempt counts, and its unfinished items are no longer granted in
-- batches (model: Chunks.lose).
local function loseChunk(chunk, lease)
  Chunks.loosen(chunk)
  for index = Chunks.firstItem(chunk), Chunks.firstItem(chunk) + Job.chunk - 1 do
    if redis.call('GETBIT', Keys.DONE, Decimal.of(index)) == 0 then
      Losses.loseInBatch(Decimal.of(index), lease)
    end
  end
end

-- Records that a lease was lost with its worker. The attempt counts unless it was in a batch or chunk, or is
-- refunded. The loss of a first attempt causes no retry delay.
function Losses.lose(index, lease, time, jitter)
  local reason, excused = Refunds.causeOf(lease.worker)
  local seen = Workers.seenAt(lease.worker) or 0
  local justDied = Refunds.givenCause and Clock.now < seen + Job.shortLease() / 2
  local why = reason or (Refunds.givenCause and 'its worker died' or 'its lease expired')
  Discards.announce(index, lease, justDied and Clock.now or seen, why)
  Leases.remove(index)
  if not Workers.isLive(lease.worker) then
    Grants.remove(lease.worker, index, lease.token)
  end
  if Chunks.isChunk(index) then
    return loseChunk(index, lease)
  elseif lease.batch then
    return Losses.loseInBatch(index, lease)
  end
  Job.put('retries', Job.retries + 1)
  local before = Histories.of(index)
  local attempts, suspicion = lease.attempt - 1, before.suspicion
  if not (excused and Refunds.take(index)) then
    attempts, suspicion = Losses.blame(before, lease)
  end
  Histories.put(index, before, {
    attempts = attempts, suspicion = suspicion, notBefore = time + Failures.retryDelay(lease.attempt - 1, jitter),
    releases = 0, error = reason or Losses.errorAfter(before), token = Decimal.max(lease.token, before.token),
    failures = Failures.appendUnreported(before.failures, lease, time, reason or Losses.ERROR)})
end

-- Makes a chunk loose. It counts as lost if it still has a lease, or had one that a Redis restart dropped (model:
-- Chunks.end).
function Losses.endChunk(chunk, lease)
  local token = Histories.of(chunk).token
  if lease then
    Losses.lose(chunk, lease)
  elseif token ~= '0' then
    loseChunk(chunk, {token = token})
  else
    Chunks.loosen(chunk)
  end
end

return Losses
