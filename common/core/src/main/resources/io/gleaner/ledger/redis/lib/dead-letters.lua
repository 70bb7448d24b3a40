-- Makes dead letters of items that will not be tried again.
local Cancellations = include('cancellations')
local Clock = include('clock')
local Histories = include('histories')
local Items = include('items')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Placements = include('placements')
local ResultList = include('result-list')
local Schedule = include('schedule')

local DeadLetters = {}

local RESULT_OVERHEAD = 64 -- ResultBlob.OVERHEAD

-- Encodes, in ResultBlob's format, the result of an item that becomes a dead letter without an outcome from a handler.
local function packResult(index, item, attempt, worker, startedAt, error)
  return struct.pack(
    '>I4I4I4c0i8I4c0i4Bi4i8i8I4I4c0I4I4', 1, RESULT_OVERHEAD + #error + #item, #worker, worker, tonumber(index),
    #item, item, attempt, 0, -1, startedAt, 0, 0, #error, error, 0, 0)
end

-- Encodes a dead letter in the format that LedgerBlobs reads.
function DeadLetters.pack(item, attempts, exitCode, error, errorTail, failures)
  return struct.pack('>I4c0i4i4I4c0I4c0', #item, item, attempts, exitCode, #error, error, #errorTail, errorTail)
    .. failures
end

-- Makes the item a dead letter and adds its result. `earlier` holds the failed attempts before the final one, and
-- `cancelled` is true if the item ends because a user has cancelled it.
function DeadLetters.bury(index, letter, result, earlier, cancelled)
  redis.call('HSET', Keys.DEAD, index, letter)
  if cancelled then
    redis.call('HSET', Keys.CANCELLED, index, 1)
  end
  Cancellations.forget(index)
  Items.cachedDeadCount = false
  Leases.remove(index)
  Placements.forget(index)
  Histories.forget(index)
  Schedule.remove(index)
  ResultList.add(result .. earlier)
  Lifecycle.endIfOver()
end

-- Makes a dead letter of an item that is not running, because it was cancelled, has no attempts left, or for a given
-- reason (model: Claiming.buryIdle).
function DeadLetters.buryIdle(index, body, worker, reason)
  local history, cancelled = Histories.of(index), Cancellations.has(index)
  local error = cancelled and 'cancelled' or reason or history.error -- DeadLetter.CANCELLED
  local letter = DeadLetters.pack(body, history.attempts, -1, error, '', history.failures)
  local result = packResult(index, body, history.attempts, worker, Clock.now, error)
  DeadLetters.bury(index, letter, result, history.failures, cancelled)
end

-- Makes a dead letter of an item whose success has been taken back.
function DeadLetters.buryDone(index, body, startedAt, reason)
  local letter = DeadLetters.pack(body, 1, -1, reason, '', '')
  DeadLetters.bury(index, letter, packResult(index, body, 1, '', startedAt, reason), '', false)
end

return DeadLetters
