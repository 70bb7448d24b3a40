-- Shared functions for leases, item histories, lost attempts, results and dead letters. This file follows discards.lua
-- in the scripts that need them, and reads no arguments.

local LOST = 'lost with its worker'
local MAX_ITEMS = 2147483647 -- LedgerSpec.MAX_ITEMS
local RESULT_OVERHEAD = 64 -- ResultBlob.OVERHEAD

local anyCancelling -- caches whether any item was waiting to be cancelled when the script first asked
local function mayBeCancelling()
  if anyCancelling == nil then
    anyCancelling = redis.call('HLEN', CANCELLING) > 0
  end
  return anyCancelling
end

-- Forgets the request to cancel an item, if there is one.
local function forgetCancelling(index)
  if mayBeCancelling() then
    redis.call('HDEL', CANCELLING, index)
  end
end

-- Stores a lease in the hash `key`, which is LEASES or BACKUPS.
local function putLease(key, index, token, attempt, expiresAt, batch, worker, extended, pausable)
  local flags = ' ' .. digits((batch and 1 or 0) + (extended and 2 or 0) + (pausable and 4 or 0)) .. ' '
  redis.call('HSET', key, index, token .. ' ' .. digits(attempt) .. ' ' .. digits(expiresAt) .. flags .. worker)
end

-- Returns the lease of the item's backup attempt, or nil if none is running (model: LedgerDraft.backup).
local function backupOf(index)
  return job.speculate == 1 and leaseIn(redis.call('HGET', BACKUPS, index)) or nil
end

-- Ends the item's lease and removes any backup attempt. If two attempts were running, a hint notifies the other worker.
local function unlease(index)
  redis.call('HDEL', LEASES, index)
  if job.speculate == 1 then
    if backupOf(index) then
      freed[#freed + 1] = index
    end
    redis.call('HDEL', BACKUPS, index)
  end
end

-- Returns the later of two tokens.
local function newest(one, other)
  return tonumber(one) < tonumber(other) and other or one
end

-- The levels of suspicion that an item kills workers (model: ItemHistory.Suspicion). A SUSPECT item is never granted in
-- a batch, and an ISOLATED item is granted only to a worker that runs nothing else. Versions that do not know ISOLATED
-- read it as UNSUSPECTED.
local UNSUSPECTED, SUSPECT, ISOLATED = 0, 1, 2

local NO_HISTORY = {attempts = 0, notBefore = 0, releases = 0, suspicion = UNSUSPECTED, error = '', token = '0', failures = ''}

local function historyOf(index)
  local value = redis.call('HGET', HISTORIES, index)
  if not value then
    return NO_HISTORY
  end
  local attempts, notBefore, releases, suspicion, token, length, rest =
    string.match(value, '^(%d+) (%d+) (%d+) (%d) (%d+) (%d+) (.*)$')
  return {
    attempts = tonumber(attempts), notBefore = tonumber(notBefore), releases = tonumber(releases),
    suspicion = tonumber(suspicion), error = string.sub(rest, 1, tonumber(length)), token = token, failures = string.sub(rest, tonumber(length) + 1)}
end

-- Writes an item's history, taking each field from `given` if it is set there and otherwise from `before`.
local function putHistory(index, before, given)
  local it = setmetatable(given, {__index = before})
  redis.call(
    'HSET', HISTORIES, index,
    digits(it.attempts) .. ' ' .. digits(it.notBefore) .. ' ' .. digits(it.releases) .. ' ' .. digits(it.suspicion) .. ' ' ..
      it.token .. ' ' .. #it.error .. ' ' .. it.error .. it.failures)
end

-- Returns the error to record for a lost attempt. An error from an earlier failure is kept.
local function lostUnless(history)
  return history.error == '' and LOST or history.error
end

-- refund uses up one of an item's refunds, which give back an attempt that ended through no fault of the item. It
-- returns false if none is left, so that every item ends (model: Refunds.take).
local MAX_REFUNDS = 5 -- LedgerSpec.MAX_REFUNDS
local function refund(index)
  local used = tonumber(redis.call('HGET', REFUNDS, index)) or 0
  if used < MAX_REFUNDS then
    redis.call('HSET', REFUNDS, index, digits(used + 1))
  end
  return used < MAX_REFUNDS
end

-- causeOf returns why a worker's attempt ended without an outcome, or nil if nobody has said why, and whether the
-- attempt should be refunded. A cause that the request gives overrides the worker's excuse (model: Refunds.causeOf).
local givenCause -- {reason = text, refund = boolean}, where the text may be empty
local function causeOf(worker)
  if givenCause then
    return givenCause.reason ~= '' and givenCause.reason or nil, givenCause.refund
  end
  local reason = redis.call('HGET', REFUNDS, 'worker ' .. worker)
  return reason and reason ~= '' and reason or nil, reason ~= false
end

-- Deletes the placement of an item that has become terminal, and notifies the worker that may have its delivery.
local function forgetPlacement(index)
  if job.failureLimit > 0 and redis.call('HDEL', PLACEMENTS, index) == 1 then
    redis.call('HDEL', OFFERS, index)
    freed[#freed + 1] = index
  end
end

-- Deletes what is remembered about an item that has become terminal.
local function forgetHistory(index)
  redis.call('HDEL', HISTORIES, index)
  redis.call('HDEL', REFUNDS, index, 'continued ' .. index)
end

-- failuresAnd appends one failed attempt to a packed list (see LedgerBlobs), and drops the oldest if the list is full.
local MOST_FAILURES = 10 -- ItemHistory.MOST_FAILURES
local FAILURE = '>i4I4c0i4i8i8I4c0'
local function failuresAnd(failures, attempt, worker, exitCode, time, millis, error)
  local count, at, second = 0, 1, 1
  while at <= #failures do
    at = select(7, struct.unpack(FAILURE, failures, at))
    count = count + 1
    second = count == 1 and at or second
  end
  local kept = count < MOST_FAILURES and failures or string.sub(failures, second)
  local host = describedWorker(worker).host
  local origin = host and worker .. ' ' .. host or worker -- see Origin.java
  return kept .. struct.pack(FAILURE, attempt, #origin, origin, exitCode, time, millis, #error, error)
end

-- timesOutOfMemory returns how many attempts in a packed list ran out of memory (model: Refunds.outOfMemory).
local OUT_OF_MEMORY = 'out of memory' -- FailedAttempt.OUT_OF_MEMORY
local function timesOutOfMemory(failures)
  local count, at = 0, 1
  while at <= #failures do
    local error
    error, at = select(6, struct.unpack(FAILURE, failures, at))
    count = count + (string.sub(error, 1, #OUT_OF_MEMORY) == OUT_OF_MEMORY and 1 or 0)
  end
  return count
end

-- Appends a failed attempt that its worker did not report. The duration is computed from the token, which is the time
-- of the grant.
local function failuresAndEnded(failures, lease, time, why)
  local millis = math.max(0, time - math.floor(tonumber(lease.token) / 1000))
  return failuresAnd(failures, lease.attempt, lease.worker, -1, time, millis, why)
end

-- Returns the retry delay in milliseconds, as RetryPolicy defines it. The delay doubles up to a maximum; half of it is
-- fixed, and the other half is scaled by jitter (in thousandths).
local function delayAfter(failures, jitter)
  if failures <= 0 then
    return 0
  end
  local full = job.initialDelay * 2 ^ math.min(failures - 1, 62)
  local half = math.floor(math.min(full, job.maxDelay) / 2)
  return half + math.floor(half * jitter / 1000)
end

-- Handles the end of one of two concurrent attempts that did not decide the item. The other attempt takes over the
-- item's lease, which is returned (model: Speculating.goOn).
local function goOn(index, first, second, secondEnded, counts, before, given)
  local left = secondEnded and first or second
  local number = first.attempt
  left.attempt = counts and number + 1 or number
  putLease(LEASES, index, left.token, left.attempt, left.expiresAt, left.batch, left.worker, left.extended, left.pausable)
  if secondEnded then
    redis.call('HSET', BACKUPS, index, 'spent')
  else
    redis.call('HDEL', BACKUPS, index)
  end
  given.attempts, given.token = counts and number or nil, newest(given.token or before.token, second.token)
  putHistory(index, before, given)
  return left
end

-- Records that one of two concurrent attempts was lost with its worker, and returns the other's lease (model:
-- Speculating.lose).
local function loseOneOfTwo(index, first, second, secondEnded, time)
  local lost = secondEnded and second or first
  if not live(lost.worker) then
    giveBack(lost.worker, index, lost.token)
  end
  put('retries', job.retries + 1)
  local before = historyOf(index)
  local reason, excused = causeOf(lost.worker)
  return goOn(index, first, second, secondEnded, not (excused and refund(index)), before, {
    releases = 0, error = reason or lostUnless(before),
    failures = failuresAndEnded(before.failures, lost, time, reason or LOST)})
end

-- Records the loss of an item that was granted in a batch. The attempt does not count, because it may never have
-- started, but the item is no longer granted in batches.
local function drop(index, lease)
  local before = historyOf(index)
  putHistory(index, before, {releases = 0, suspicion = math.max(before.suspicion, SUSPECT), token = lease.token})
end

-- Returns true if a worker is registered with more than one slot.
local function hasSeveralSlots(worker)
  return describedWorker(worker).slots > 1
end

-- Returns an item's attempt count and suspicion after an attempt was lost with its worker (model: Suspects.blame). If
-- other items may have been running on that worker, one of them may be the cause, so this attempt is never the item's
-- last. One loss makes the item suspect, and another isolates it.
local function blame(before, lease)
  if before.suspicion == ISOLATED or not hasSeveralSlots(lease.worker) then
    return lease.attempt, before.suspicion
  end
  return math.min(lease.attempt, job.maxAttempts - 1), before.suspicion + 1
end

-- Returns the index of a chunk's first item.
local function firstOf(chunk)
  return (-1 - chunk) * job.chunk
end

-- Returns the negative index of the chunk that contains an item, as text.
local function chunkOf(index)
  return '-' .. digits(math.floor(tonumber(index) / job.chunk) + 1)
end

-- Returns true if a user has cancelled the item, or an item of the chunk, and it is not a dead letter yet (model:
-- Cancelling.isAsked).
local function isCancelling(index)
  if not mayBeCancelling() then
    return false
  elseif not isChunk(index) then
    return redis.call('HEXISTS', CANCELLING, index) == 1
  end
  for item = firstOf(index), firstOf(index) + job.chunk - 1 do
    if redis.call('HEXISTS', CANCELLING, digits(item)) == 1 then
      return true
    end
  end
  return false
end

-- Makes a chunk loose: it is never granted again, and its remaining items are handled individually.
local function loosen(chunk)
  redis.call('SETBIT', LOOSE, -1 - chunk, 1)
  redis.call('HDEL', LEASES, chunk)
  redis.call('HDEL', HISTORIES, chunk)
end

-- Records that a chunk was lost with its worker. No attempt counts, and its items are no longer granted in batches
-- (model: Chunks.lose).
local function loseChunk(chunk, lease)
  loosen(chunk)
  for index = firstOf(chunk), firstOf(chunk) + job.chunk - 1 do
    drop(digits(index), lease)
  end
end

-- Records that a lease was lost with its worker. The attempt counts unless it was in a batch or chunk, or is
-- refunded. The loss of a first attempt causes no retry delay.
local function lose(index, lease, time, jitter)
  local reason, excused = causeOf(lease.worker)
  local seen = seenAt(lease.worker) or 0
  local justDied = givenCause and now < seen + shortLease() / 2
  announceDiscard(index, lease, justDied and now or seen, reason or (givenCause and 'its worker died' or 'its lease expired'))
  unlease(index)
  if not live(lease.worker) then
    giveBack(lease.worker, index, lease.token)
  end
  if isChunk(index) then
    return loseChunk(index, lease)
  elseif lease.batch then
    return drop(index, lease)
  end
  put('retries', job.retries + 1)
  local before = historyOf(index)
  local attempts, suspicion = lease.attempt - 1, before.suspicion
  if not (excused and refund(index)) then
    attempts, suspicion = blame(before, lease)
  end
  putHistory(index, before, {
    attempts = attempts, suspicion = suspicion, notBefore = time + delayAfter(lease.attempt - 1, jitter), releases = 0,
    error = reason or lostUnless(before), token = newest(lease.token, before.token),
    failures = failuresAndEnded(before.failures, lease, time, reason or LOST)})
end

-- Records that a Redis restart has ended a lease, which the caller removes. `alone` is true if the whole run has died
-- (model: Recovery.drop).
local function dropAfterRestart(index, lease, alone)
  if alone and isChunk(index) then
    return loosen(index)
  elseif lease.batch then
    return drop(index, lease)
  end
  local before, backup = historyOf(index), backupOf(index)
  local token = backup and backup.token or newest(lease.token, before.token)
  local given = {attempts = lease.attempt, releases = 0, error = lostUnless(before), token = token}
  -- If only Redis has restarted, the item is not to blame, and its holder may not even have learned of its grant.
  if (not alone or select(2, causeOf(lease.worker))) and refund(index) then
    given.attempts = lease.attempt - 1
  elseif alone then
    -- An item may have killed the run.
    given.attempts, given.suspicion = blame(before, lease)
  end
  putHistory(index, before, given)
end

-- Ends the extended lease, if any, of a member of GRANTS that its worker no longer holds. A restart has then lost the
-- write that ended it (model: ExtendedLeases.disown).
local function disown(member)
  local lease, index = extendedLeaseOf(member)
  if lease then
    dropAfterRestart(index, lease, false)
    unlease(index)
    freed[#freed + 1] = index
  end
end

-- Calls act(index, lease) for every lease. This is slow, so it is used only for rare events such as a restart or a dead
-- worker.
local function eachLease(act)
  for _, index in ipairs(redis.call('HKEYS', LEASES)) do
    act(index, leaseOf(index))
  end
end

-- Makes a chunk loose. It counts as lost if it still has a lease, or had one that a Redis restart dropped (model:
-- Chunks.end).
local function endChunk(chunk, lease)
  local token = historyOf(chunk).token
  if lease then
    lose(chunk, lease)
  elseif token ~= '0' then
    loseChunk(chunk, {token = token})
  else
    loosen(chunk)
  end
end

-- Appends a value to the uncollected results. Its first eight bytes hold the number of results in it and the size that
-- they count towards the limit on uncollected results (see ResultBlob).
local function addResult(value)
  local count, bytes = struct.unpack('>I4I4', value)
  if redis.call('RPUSH', RESULTS, value) == 1 then
    announceResults()
  end
  redis.call('RPUSH', RESULT_HEADS, value:sub(1, 8))
  put('resultsAdded', job.resultsAdded + count)
  put('resultValues', job.resultValues + 1)
  put('resultBytes', job.resultBytes + bytes)
end

-- Encodes, in ResultBlob's format, the result of an item that becomes a dead letter without an outcome from a handler.
local function packResult(index, item, attempt, worker, exitCode, error)
  return struct.pack(
    '>I4I4I4c0i8I4c0i4Bi4i8i8I4I4c0I4I4', 1, RESULT_OVERHEAD + #error + #item, #worker, worker, tonumber(index), #item, item,
    attempt, 0, exitCode, now, 0, 0, #error, error, 0, 0)
end

-- Encodes a dead letter in the format that LedgerBlobs reads.
local function packLetter(item, attempts, exitCode, error, errorTail, failures)
  return struct.pack('>I4c0i4i4I4c0I4c0', #item, item, attempts, exitCode, #error, error, #errorTail, errorTail) .. failures
end

-- Makes the item a dead letter and adds its result. `earlier` holds the failed attempts before the final one, and
-- `cancelled` is true if the item ends because a user has cancelled it.
local function bury(index, letter, result, earlier, cancelled)
  redis.call('HSET', DEAD, index, letter)
  if cancelled then
    redis.call('HSET', CANCELLED, index, 1)
  end
  forgetCancelling(index)
  deadCount = nil
  unlease(index)
  forgetPlacement(index)
  forgetHistory(index)
  addResult(result .. earlier)
  endIfOver()
end

-- Makes a dead letter of an item that is not running, because it was cancelled, has no attempts left, or for a given
-- reason (model: Claiming.buryIdle).
local function buryIdle(index, body, worker, reason)
  local history, cancelled = historyOf(index), isCancelling(index)
  local error = cancelled and 'cancelled' or reason or history.error -- DeadLetter.CANCELLED
  bury(
    index,
    packLetter(body, history.attempts, -1, error, '', history.failures),
    packResult(index, body, history.attempts, worker, -1, error), history.failures, cancelled)
end
