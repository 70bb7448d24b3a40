-- Applies the outcomes of attempts (model: Exchanging). exchange.lua lists the fields of a commit.
local Backups = include('backups')
local Cancellations = include('cancellations')
local Clock = include('clock')
local DeadLetters = include('dead-letters')
local Decimal = include('decimal')
local EarlyRetries = include('early-retries')
local Failures = include('failures')
local FoundItems = include('found-items')
local Hints = include('hints')
local Histories = include('histories')
local HostOutcomes = include('host-outcomes')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Refunds = include('refunds')
local ResultList = include('result-list')
local Schedule = include('schedule')
local Waits = include('waits')

local Commits = {}

local OUTRUN = 'another attempt was done first'
local MAX_CONTINUATIONS = 100 -- LedgerSpec.MAX_CONTINUATIONS

-- Frees an item whose attempt was stopped after it had saved a checkpoint, at no cost. It returns false if the
-- item has continued too often, so that every item ends (model: Continuations.take).
local function continue(index, lease)
  local used = tonumber(redis.call('HGET', Keys.REFUNDS, 'continued ' .. index)) or 0
  if used >= MAX_CONTINUATIONS then
    return false
  end
  redis.call('HSET', Keys.REFUNDS, 'continued ' .. index, Decimal.of(used + 1))
  Job.put('continuations', Job.continuations + 1)
  Leases.remove(index)
  if Job.failureLimit > 0 then
    -- The item may have been offered by another worker, which has its delivery.
    Hints.free(index)
  end
  local before = Histories.of(index)
  Histories.put(index, before, {
    attempts = lease.attempt - 1, releases = 0, token = Decimal.max(lease.token, before.token)})
  return true
end

-- Records a failed attempt. The item is scheduled for a retry, left to its concurrent attempt, or made a dead letter.
local function recordFailure(commit, lease, backup)
  local index, token, worker, kind = commit.index, commit.token, commit.worker, commit.kind
  local result, attempt, errorTail = commit.result, commit.attempt, commit.errorTail
  local mine = backup and backup.token == token and backup or lease
  local _, _, item, _, _, exitCode, _, millis, _, error = struct.unpack('>I4c0i8I4c0i4Bi4i8i8I4c0I4c0', result, 9)
  local before = Histories.of(index)
  local failures = Failures.append(before.failures, attempt, worker, exitCode, Clock.now, millis, error)
  local askedMillis, isSolo = Waits.ask(commit, millis)
  local retry = isSolo and 'waitsAlone' or 'retryAfter'
  local cancelling = Cancellations.has(index)
  local cancelled = cancelling and kind == 'CANCELLED'
  -- An attempt that was stopped for a cancellation that has since been withdrawn does not count.
  local counts = cancelled
    or kind ~= 'IGNORED' and kind ~= 'CANCELLED' and not (kind == 'REFUNDED' and Refunds.take(index))
  if HostOutcomes.failure(index, token, worker, kind, error, errorTail) then
    counts = false
  end
  local attempts = counts and mine.attempt or mine.attempt - 1
  local forGood = cancelled or kind == 'FAILED_FOR_GOOD' or kind == 'FAILED_THE_JOB'
  if backup and not forGood then
    Job.put('retries', Job.retries + 1)
    local given = {releases = 0, error = error, failures = failures}
    local left = Backups.goOn(index, lease, backup, mine == backup, counts, before, given)
    return {retry, math.max(0, left.expiresAt - Clock.now)}
  end
  if kind == 'FAILED_THE_JOB' then
    Lifecycle.fail('FailurePolicy')
  end
  if forGood or attempts >= Job.maxAttempts then
    local letter = DeadLetters.pack(item, attempts, exitCode, error, errorTail, failures)
    DeadLetters.bury(index, letter, result, before.failures, cancelled)
    return {'committed'}
  end
  Leases.remove(index)
  Job.put('retries', Job.retries + 1)
  if counts and attempts == 1 then
    EarlyRetries.firstAttemptFailed()
  end
  local wait = cancelling and 0 or Waits.delay(index, askedMillis, isSolo, Failures.retryDelay(attempt, commit.jitter))
  Histories.put(index, before, {
    attempts = attempts, notBefore = Clock.now + wait, releases = 0, error = error,
    token = Decimal.max(token, before.token), failures = failures})
  Schedule.delay(index, Clock.now + wait)
  return {retry, wait}
end

-- Marks an item as done, and stores its result and the items that it found.
local function recordSuccess(commit, lease, backup)
  local index, token, worker, result, found = commit.index, commit.token, commit.worker, commit.result, commit.found
  -- The write that needs memory comes first. When Redis is out of memory, it rejects a script only if the script's
  -- first write is one that needs memory.
  redis.call('SETBIT', Keys.DONE, index, '1')
  Job.put('doneCount', Job.doneCount + 1)
  Cancellations.forget(index)
  Leases.remove(index)
  HostOutcomes.success(index, token, worker)
  Waits.endGivingWay()
  local before = Histories.of(index)
  local failures = before.failures
  if before ~= Histories.NONE then
    Histories.forget(index)
  end
  if before ~= Histories.NONE or Job.hasList == 1 then
    Schedule.remove(index)
  end
  if backup then
    failures = Failures.appendUnreported(failures, backup.token == token and lease or backup, Clock.now, OUTRUN)
  end
  ResultList.add(result .. failures)
  if Job.total > Job.mark and tonumber(index) >= Job.mark then
    FoundItems.forget(index)
  end
  local first = #found > 0 and FoundItems.register(index, found)
  Lifecycle.endIfOver()
  return first and {'found', first} or {'committed'}
end

-- Applies one commit and returns its outcome.
function Commits.apply(commit)
  local index, token = commit.index, commit.token
  local lease, backup = Leases.of(index), Leases.backupOf(index)
  -- A finished item has no lease, so this check also refuses its commits.
  if Job.hasEnded() or not (lease and lease.token == token or backup and backup.token == token) then
    return {'refused'}
  end
  if commit.kind == 'CHECKPOINTED' and not backup and continue(index, lease) then
    return {'retryAfter', 0}
  elseif commit.kind ~= 'DONE' then
    return recordFailure(commit, lease, backup)
  elseif #commit.found > 0 and Job.total < 0 then
    return {'notSealed'}
  elseif Job.total + #commit.found > Job.MAX_ITEMS then
    Lifecycle.fail('TooManyItems')
    return {'refused'}
  end
  return recordSuccess(commit, lease, backup)
end

return Commits
