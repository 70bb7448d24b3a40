-- Commits outcomes and then claims items (LedgerRequest.Exchange; model: Exchanging).
--
-- KEYS  see prelude.lua
-- ARGV  uid; epoch (see holder.lua); worker; 1 if the items that it is granted are to prefer its host;
--       the number of commits, and for each: index, token, kind of outcome, result (see ResultBlob), attempt, jitter,
--       pause in milliseconds, end of standard error, number of found items, their bodies;
--       the number of claims, and for each: index, jitter, 1 if in a batch, 1 if no other item will run at the same
--       time, 1 if its handler is paused at expiry, 1 if the body follows, the body
-- Returns: the time, 'exchanged', the commit outcomes, the claim outcomes, the view. Each outcome is an array of its
--          name and its fields (see CommitOutcome and ClaimOutcome).
local OUTRUN = 'another attempt was done first'

local worker, keeps = text(), text() == '1'
local pausable -- whether the handler of the claim that is being answered is paused when its lease expires

-- continue frees an item whose attempt was stopped after it had saved a checkpoint, at no cost. It returns false if the
-- item has continued too often, so that every item ends (model: Continuations.take).
local MAX_CONTINUATIONS = 100 -- LedgerSpec.MAX_CONTINUATIONS
local function continue(index, lease)
  local used = tonumber(redis.call('HGET', REFUNDS, 'continued ' .. index)) or 0
  if used >= MAX_CONTINUATIONS then
    return false
  end
  redis.call('HSET', REFUNDS, 'continued ' .. index, digits(used + 1))
  put('continuations', job.continuations + 1)
  unlease(index)
  if job.failureLimit > 0 then
    -- The item may have been offered by another worker, which has its delivery.
    freed[#freed + 1] = index
  end
  local before = historyOf(index)
  putHistory(index, before, {attempts = lease.attempt - 1, releases = 0, token = newest(lease.token, before.token)})
  return true
end

-- Records a failed attempt. The item is scheduled for a retry, left to its concurrent attempt, or made a dead letter.
local function failed(index, token, kind, result, attempt, jitter, errorTail, lease, backup)
  local mine = backup and backup.token == token and backup or lease
  local _, _, item, _, _, exitCode, _, millis, _, error = struct.unpack('>I4c0i8I4c0i4Bi4i8i8I4c0I4c0', result, 9)
  local before = historyOf(index)
  local failures = failuresAnd(before.failures, attempt, worker, exitCode, now, millis, error)
  local cancelling = isCancelling(index)
  local cancelled = cancelling and kind == 'CANCELLED'
  -- An attempt that was stopped for a cancellation that has since been withdrawn does not count.
  local counts = cancelled or kind ~= 'IGNORED' and kind ~= 'CANCELLED' and not (kind == 'REFUNDED' and refund(index))
  if HostOutcomes.failure(index, token, worker, kind, error, errorTail) then
    counts = false
  end
  local attempts = counts and mine.attempt or mine.attempt - 1
  local forGood = cancelled or kind == 'FAILED_FOR_GOOD' or kind == 'FAILED_THE_JOB'
  if backup and not forGood then
    put('retries', job.retries + 1)
    local left = goOn(index, lease, backup, mine == backup, counts, before, {releases = 0, error = error, failures = failures})
    return {'retryAfter', math.max(0, left.expiresAt - now)}
  end
  if kind == 'FAILED_THE_JOB' then
    fail('FailurePolicy')
  end
  if forGood or attempts >= job.maxAttempts then
    bury(index, packLetter(item, attempts, exitCode, error, errorTail, failures), result, before.failures, cancelled)
    return {'committed'}
  end
  unlease(index)
  put('retries', job.retries + 1)
  local wait = cancelling and 0 or delayAfter(attempt, jitter)
  putHistory(index, before, {
    attempts = attempts, notBefore = now + wait, releases = 0, error = error, token = newest(token, before.token), failures = failures})
  return {'retryAfter', wait}
end

-- Appends the items that an item has found to the Job, and returns the first new index (model: FoundItems.register).
local function register(index, found)
  local first = job.total
  for i, body in ipairs(found) do
    redis.call('HSET', FOUND, digits(first + i - 1), index .. ' ' .. body)
  end
  redis.call('HSET', FOUND, 'by ' .. index, digits(first) .. ' ' .. #found .. ' ' .. #found)
  put('total', first + #found)
  return first
end

-- Deletes the body of a found item that is done. With the last item of a finder, the finder's entry is deleted too
-- (model: FoundItems.done).
local function forgetFound(index)
  local value = redis.call('HGET', FOUND, index)
  if not value then
    return
  end
  local finder = 'by ' .. string.match(value, '^%d+')
  local range, left = string.match(redis.call('HGET', FOUND, finder), '^(%d+ %d+) (%d+)$')
  redis.call('HDEL', FOUND, index)
  if left == '1' then
    redis.call('HDEL', FOUND, finder)
  else
    redis.call('HSET', FOUND, finder, range .. ' ' .. digits(left - 1))
  end
end

-- claimTerminal answers the claim of a finished item. The answer lists any unfinished items that it found, because the
-- worker that committed it may have died before publishing them (model: FoundItems.claim). Redis disconnects a
-- subscribed client with 32 MB of pending output, so once a reply has MOST_TOLD bytes of such items, further finders
-- must be claimed again.
local MOST_TOLD = 8388608 -- FoundItems.MOST_TOLD
local told = 0
local function claimTerminal(index)
  local range = job.total > job.mark and redis.call('HGET', FOUND, 'by ' .. index)
  if not range then
    return {'terminal'}
  elseif told >= MOST_TOLD then
    return {'notYet', 0}
  end
  local first, count = string.match(range, '^(%d+) (%d+)')
  local outcome = {'finder'}
  for i = tonumber(first), first + count - 1 do
    local value = redis.call('HGET', FOUND, digits(i))
    if value and not terminal(digits(i)) then
      outcome[#outcome + 1] = i
      outcome[#outcome + 1] = string.sub(value, #index + 2)
      told = told + #value
    end
  end
  return #outcome > 1 and outcome or {'terminal'}
end

-- Applies one commit and returns its outcome.
local function commit(index, token, kind, result, attempt, jitter, pause, errorTail, found)
  local lease, backup = leaseOf(index), backupOf(index)
  -- A finished item has no lease, so this check also refuses its commits.
  if ended() or not (lease and lease.token == token or backup and backup.token == token) then
    return {'refused'}
  end
  if pause > 0 then
    put('pausedUntil', math.max(job.pausedUntil, micros + pause * 1000))
  end
  if kind == 'CHECKPOINTED' and not backup and continue(index, lease) then
    return {'retryAfter', 0}
  elseif kind ~= 'DONE' then
    return failed(index, token, kind, result, attempt, jitter, errorTail, lease, backup)
  elseif #found > 0 and job.total < 0 then
    return {'notSealed'}
  elseif job.total + #found > MAX_ITEMS then
    fail('TooManyItems')
    return {'refused'}
  end
  -- The write that needs memory comes first. When Redis is out of memory, it rejects a script only if the script's
  -- first write is one that needs memory.
  redis.call('SETBIT', DONE, index, 1)
  put('doneCount', job.doneCount + 1)
  forgetCancelling(index)
  unlease(index)
  HostOutcomes.success(index, worker)
  local before = historyOf(index)
  local failures = before.failures
  if before ~= NO_HISTORY then
    forgetHistory(index)
  end
  if backup then
    failures = failuresAndEnded(failures, backup.token == token and lease or backup, now, OUTRUN)
  end
  addResult(result .. failures)
  if job.total > job.mark and tonumber(index) >= job.mark then
    forgetFound(index)
  end
  local first = #found > 0 and register(index, found)
  endIfOver()
  return first and {'found', first} or {'committed'}
end

-- Stores a lease in the hash `key`, lists the grant under the worker, and returns the 'granted' outcome. `history` is
-- the item's history, if the caller has read it already.
local function grant(key, index, token, attempt, batch, history)
  putLease(key, index, token, attempt, now + job.leaseMillis, batch, worker, false, key == LEASES and pausable)
  redis.call('ZADD', GRANTS, 0, worker .. ' ' .. index .. ' ' .. token)
  return {'granted', tonumber(token), attempt, timesOutOfMemory((history or historyOf(index)).failures)}
end

-- start makes a new grant, unless the rate limit or a pause forbids a start now (model: Pace.start). Each waiting
-- worker is then given a different time to ask again, so that they do not all return at once. The constants are in
-- microseconds.
local LONGEST_TURN, SHORTEST_CATCH_UP, LONGEST_CATCH_UP = 1000000, 10000, 500000
local turn -- the time at which this worker should ask again, once it has been assigned
local function start(key, index, attempt, batch, history)
  local due = math.max(job.lastStart + job.step, job.pausedUntil)
  if micros < due then
    if not turn then
      turn = math.max(due, math.min(job.nextTurn, micros + LONGEST_TURN))
      local after = turn + job.step
      put('nextTurn', turn < job.nextTurn and math.min(job.nextTurn, after) or after)
    end
    return {'tooSoon', math.ceil((turn - micros) / 1000)}
  end
  if job.step > 0 then
    -- A slightly late start does not delay the following ones, but starts that were missed during a long gap are not
    -- made up.
    local late = micros - due
    local catchUp = math.min(math.max(math.floor(job.step / 2), SHORTEST_CATCH_UP), LONGEST_CATCH_UP)
    put('lastStart', late > math.max(job.step, LONGEST_TURN) and micros or micros - math.min(late, catchUp))
  end
  if key == LEASES then
    Placements.placed(index, worker, keeps and not isChunk(index))
  end
  return grant(key, index, digits(newToken()), attempt, batch, history)
end

-- Handles the claim of an item that another worker holds (model: Speculating.claim). Repeats the grant if this worker
-- already runs the backup attempt, starts a backup attempt if one was requested, and otherwise returns nil.
local function claimBackup(index, lease, batch)
  local backup = backupOf(index)
  if backup and now >= backup.expiresAt then
    loseOneOfTwo(index, lease, backup, true, backup.expiresAt)
  elseif backup and backup.worker == worker then
    return grant(BACKUPS, index, backup.token, backup.attempt, backup.batch)
  elseif redis.call('HGET', BACKUPS, index) == 'wanted' and job.suspended == 0 and job.draining == 0
    and not settling() and not isCancelling(index) and redis.call('HEXISTS', WORKERS, worker) == 1
    and not (Hosts.of(worker) and Hosts.isHeldBack(Hosts.of(worker))) then
    return batch and {'suspect'} or start(BACKUPS, index, lease.attempt + 1, false)
  end
  return nil
end

-- Returns the claim outcome that says why nothing can be granted now, or nil if grants are possible.
local function closed()
  if job.suspended == 1 or job.draining == 1 then
    return {'suspended'}
  elseif settling() then
    return {'notYet', job.settlingUntil - now}
  end
  return nil
end

local function resultsFull()
  return job.maxResultBytes >= 0 and job.resultBytes >= job.maxResultBytes and {'resultsFull', job.resultBytes} or nil
end

-- Returns true if an item of this chunk has found items that are not done yet.
local function hasFinder(chunk)
  for index = firstOf(chunk), job.total > job.mark and firstOf(chunk) + job.chunk - 1 or -1 do
    if redis.call('HEXISTS', FOUND, 'by ' .. digits(index)) == 1 then
      return true
    end
  end
  return false
end

-- Answers the claim of a chunk, which is granted at most once (model: Chunks.claim).
local function claimChunk(chunk)
  if job.chunk == 0 or job.total >= 0 and firstOf(chunk) + job.chunk > job.mark then
    return {'notAnItem'}
  end
  if isLoose(chunk) then
    local from = firstOf(chunk) / 8
    local all = redis.call('BITCOUNT', DONE, from, from + job.chunk / 8 - 1) == job.chunk
    return {all and not hasFinder(chunk) and 'terminal' or 'loose'}
  end
  local lease = leaseOf(chunk)
  if lease and now < lease.expiresAt then
    return lease.worker == worker and grant(LEASES, chunk, lease.token, 1, true) or {'held', lease.expiresAt - now}
  end
  local refusing = closed()
  if refusing then
    return refusing
  end
  if lease and lease.worker == worker and job.step == 0 and not isCancelling(chunk) then
    -- The lease has expired, but its holder is alive and nobody has taken over.
    return grant(LEASES, chunk, lease.token, 1, true)
  end
  if lease or historyOf(chunk).token ~= '0' or job.step > 0 or isCancelling(chunk) then
    endChunk(chunk, lease)
    return {'loose'}
  end
  return resultsFull() or Placements.pauseOf(worker) or start(LEASES, chunk, 1, true)
end

-- Makes the chunk of an individually claimed item loose, and returns nil. If the chunk is leased, returns the
-- milliseconds left of that lease instead (model: Chunks.leave).
local function leaveChunk(index)
  local chunk = job.chunk > 0 and chunkOf(index)
  if not chunk or isLoose(chunk) then
    return nil
  end
  local lease = leaseOf(chunk)
  if lease and now < lease.expiresAt then
    return lease.expiresAt - now
  end
  endChunk(chunk, lease)
  return nil
end

-- Answers the claim of an item that has no lease.
local function claimFree(index, batch, isolated, body)
  local wait = leaveChunk(index)
  if wait then
    return {'held', wait}
  end
  local history = historyOf(index)
  if isCancelling(index) or history.attempts >= job.maxAttempts then
    if not body then
      return {'bodyWanted'}
    end
    buryIdle(index, body, worker)
    return {'outOfAttempts'}
  end
  if now < history.notBefore then
    return {'notYet', history.notBefore - now}
  end
  return resultsFull()
    or Placements.steer(index, worker, batch, body)
    or history.suspicion == ISOLATED and not isolated and hasSeveralSlots(worker) and {'isolate'}
    or history.suspicion ~= UNSUSPECTED and batch and {'suspect'}
    or start(LEASES, index, history.attempts + 1, batch, history)
end

-- Answers one claim of an item or chunk.
local function claim(index, jitter, batch, isolated, body)
  if ended() then
    return {'ended'}
  elseif isChunk(index) then
    return claimChunk(index)
  elseif tonumber(index) >= MAX_ITEMS then
    return {'notAnItem'}
  elseif terminal(index) then
    return claimTerminal(index)
  elseif job.total >= 0 and tonumber(index) >= job.total then
    return {'notAnItem'}
  end
  local lease, backup = leaseOf(index), backupOf(index)
  if lease and backup and now >= lease.expiresAt then
    lease = loseOneOfTwo(index, lease, backup, false, lease.expiresAt)
  end
  if lease and now < lease.expiresAt then
    if lease.worker == worker then
      return grant(LEASES, index, lease.token, lease.attempt, lease.batch and batch)
    end
    return job.speculate == 1 and claimBackup(index, lease, batch) or {'held', lease.expiresAt - now}
  end
  local refusing = closed()
  if refusing then
    return refusing
  end
  if lease then
    lose(index, lease, lease.expiresAt, jitter)
  end
  local outcome = claimFree(index, batch, isolated, body)
  if lease and outcome[1] ~= 'granted' then
    freed[#freed + 1] = index
  end
  return outcome
end

-- Prolongs another worker's expired lease once, if that worker may only have been paused together with this one (model:
-- Claiming.reprieve).
local function reprieve(index, lease)
  if lease and lease.pausable and lease.worker ~= worker and now >= lease.expiresAt then
    lease.expiresAt = now + math.floor(shortLease() / 3)
    putLease(LEASES, index, lease.token, lease.attempt, lease.expiresAt, lease.batch, lease.worker)
    changed = true -- makes the holder send a heartbeat now
  end
end

local committed, claimed, granted = {}, {}, false
for i = 1, number() do
  local index, token = text(), text()
  committed[i] = commit(index, token, text(), text(), number(), number(), number(), text(), texts())
  giveBack(worker, index, token)
end
for i = 1, number() do
  local index, jitter, batch, isolated = text(), number(), text() == '1', text() == '1'
  pausable = text() == '1'
  local body = text() == '1' and text() or nil
  reprieve(index, leaseOf(index))
  claimed[i] = claim(index, jitter, batch, isolated, body)
  granted = granted or claimed[i][1] == 'granted'
end
-- With backup attempts, a worker that gets a grant may lose the race and still be running when the Job ends. The end
-- waits only for live workers, so refresh this worker's registration (model: Speculating.granted).
local record = job.speculate == 1 and granted and redis.call('HGET', WORKERS, worker)
if record then
  seen(worker, string.match(record, '^%d+ %d+ (.*)$'))
end
return reply('exchanged', committed, claimed, view())
