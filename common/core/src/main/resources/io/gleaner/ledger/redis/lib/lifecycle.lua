-- Decides when the Job ends, has drained and is quiescent (model: JobEnd and LedgerDraft).
local Clock = include('clock')
local Hints = include('hints')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Workers = include('workers')

local Lifecycle = {}

-- Returns true if the Job is not settling and no live worker has a grant.
local function nothingRuns()
  if Clock.isSettling() then
    return false
  end
  local from = '-'
  while true do
    local first = redis.call('ZRANGEBYLEX', Keys.GRANTS, from, '+', 'LIMIT', 0, 1)[1]
    if not first then
      return true
    end
    local worker = string.match(first, '^(%S+)')
    if Workers.isLive(worker) then
      return false
    end
    -- Skip this worker's grants. '!' sorts just after the space that follows its id.
    from = '(' .. worker .. '!'
  end
end

function Lifecycle.isQuiescent()
  return Job.hasEnded() and nothingRuns()
end

-- Suspends a draining Job once nothing runs. A Job that ends first is not suspended (model: LedgerDraft.checkDrain).
function Lifecycle.checkDrain()
  if Job.draining == 1 and (Job.hasEnded() or nothingRuns()) then
    Job.putAll({draining = 0, suspended = Job.hasEnded() and 0 or 1})
    Hints.changed = true
  end
end

-- Returns the Job's state in the order of JobView's components.
function Lifecycle.view()
  Lifecycle.checkDrain()
  local paused = not Job.hasEnded() and Clock.micros < Job.pausedUntil
  return {
    Job.phase, Job.reason, Lifecycle.isQuiescent() and 1 or 0, Job.suspended, Job.epoch, Job.draining,
    paused and 1 or 0}
end

-- Returns when the Job was created. Reopening it moves openedAt, and so stores the first value.
function Lifecycle.createdAt()
  return tonumber(redis.call('HGET', Keys.JOB, 'createdAt')) or Job.openedAt
end

-- Returns when the Job ended, or 0 if it is active or the time is unknown. A Job that 0.6.0 has ended or reopened
-- has no time, or that of an earlier end.
function Lifecycle.endedAt()
  local at = Job.hasEnded() and Job.endedAt or 0
  return at >= Job.openedAt and at or 0
end

function Lifecycle.fail(reason)
  if not Job.hasEnded() then
    Job.putAll({phase = 'FAILED', reason = reason, endedAt = Clock.now})
    Hints.changed = true
  end
end

function Lifecycle.checkDeadline()
  if Job.deadline >= 0 and Job.suspended == 0 and Clock.now >= Job.openedAt + Job.deadline then
    Lifecycle.fail('DeadlineExceeded')
  end
end

-- Ends the Job if its deadline has passed, too many items have failed, or all items have finished.
function Lifecycle.endIfOver()
  if Job.hasEnded() then
    return
  end
  Lifecycle.checkDeadline()
  if Job.total < 0 and Job.maxFailed < 0 then
    return
  end
  local failed = Items.deadCount()
  -- Cancelling an item must not stop the others, so cancelled items count only towards the verdict at the end.
  if Job.maxFailed >= 0 and failed > Job.maxFailed and failed - redis.call('HLEN', Keys.CANCELLED) > Job.maxFailed then
    Lifecycle.fail('MaxFailedItemsExceeded')
  elseif Job.total >= 0 and Job.doneCount + failed == Job.total then
    -- doneCount is only a cache, so check it against the bitmap before ending the Job.
    local bits = redis.call('BITCOUNT', Keys.DONE)
    if bits ~= Job.doneCount then
      Job.put('doneCount', bits)
    elseif failed > math.max(0, Job.tolerateFailed) then
      Lifecycle.fail('FailedItems')
    elseif not Job.hasEnded() then
      Job.putAll({phase = 'COMPLETE', endedAt = Clock.now})
      Hints.changed = true
    end
  end
end

-- Fails a complete Job that now has more failed items than it tolerates (model: JobEnd.reviewCompletion).
function Lifecycle.reviewCompletion()
  if Job.phase == 'COMPLETE' and Items.deadCount() > math.max(0, Job.tolerateFailed) then
    Job.putAll({phase = 'FAILED', reason = 'FailedItems'})
    Hints.changed = true
  end
end

return Lifecycle
