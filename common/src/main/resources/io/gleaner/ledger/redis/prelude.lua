-- The start of every ledger script except the barrier and the upgrades; LuaScript joins the files. It loads the Job's
-- state and defines the shared functions. A Java model in the tests implements the same rules, and the comments name
-- the counterparts after "model:". Those of this file are LedgerRules.answer, LedgerDraft and JobEnd.
--
-- KEYS  are the same for every script, and all have the hash tag {JOB}:
--    1 job        hash: the fields in FIELDS, plus spec, digest and dropped, which only some scripts read
--    2 done       bitmap: one bit for each item, set when the item is done
--    3 leases     hash: index -> "token attempt expiresAt flags worker", where flags is the sum of 1 for a grant in a
--                 batch, 2 for an extended lease, and 4 if its holder may be paused and has not had a reprieve
--    4 histories  hash: index -> "attempts notBefore releases suspicion token errorLength error failures", only for
--                 unfinished items that were granted before; suspicion is 0, 1 or 2 (see items.lua)
--    5 dead       hash: index -> dead letter (see LedgerBlobs)
--    6 republish  hash: index -> body of a retried dead letter that has yet to be published
--    7 workers    hash: id -> "registeredAt seenAt " followed by the worker's description (see LedgerBlobs)
--    8 grants     sorted set of "worker index token" with all scores 0, so that one worker's grants form a range
--    9 results    list of the values that hold uncollected results (see ResultBlob)
--   10 tombstone  hash: the uid and final state of a deleted Job
--   11 backups    hash: index -> "wanted", "spent" or the lease of a backup attempt; only for leased items, and only if
--                 spec.speculate is set
--   12 loose      bitmap: one bit for each chunk (Chunk.java), set once the chunk will not be granted again and its
--                 items are handled individually
--   13 found      hash: index -> "finder body" for each found item that is not done, where finder is the index of the
--                 item that found it; and "by finder" -> "first count left", the range of indexes that the finder found
--                 and how many of them are not done
--   14 heads      list: the first eight bytes of each value in results
--   15 cancelling hash: index -> 1 for each item that a user has cancelled and that is not a dead letter yet
--   16 cancelled  hash: index -> 1 for each dead letter that is one because it was cancelled
--   17 streams, 18 pieces  belong to streams.lua, and are listed here so that they are deleted with the Job
--   19 refunds    hash: index -> how many attempts an unfinished item was given back; "continued INDEX" -> how often
--                 it has continued from a checkpoint; and "worker ID" -> the reason
--                 with which a worker was excused (see LedgerRequest.Excuse)
--   20 hosts      hash: name -> the record of a host on which an attempt has failed (see hosts.lua)
--   21 placements hash: index -> the hosts on which an unfinished item has failed, and the one it prefers
--   22 offers     hash: index -> body of an item that waits for another host (see placements.lua)
--   23 to 26      belong to backlog.lua
-- ARGV  1 is the uid of the Job that the caller means, or empty if the caller does not know it yet. The other arguments
--       belong to each script, which reads them in order with text() and number().
-- Returns: an array of the time in microseconds, the kind of reply, and the reply's fields. The time is that of Redis,
--          or the ledger's time in the read-only scripts. A request may also be refused with 'absent', 'restarted' or
--          'notLeader' (see refusal). "The view" in a reply is the array that view() returns.
--
-- Tokens and times stay below 2^53, so Lua's numbers hold them exactly. Indexes and tokens are kept as the decimal text
-- in which they arrived, except where something is computed from them.
local JOB, DONE, LEASES, HISTORIES, DEAD, REPUBLISH, WORKERS, GRANTS, RESULTS, TOMBSTONE, BACKUPS, LOOSE, FOUND,
  RESULT_HEADS, CANCELLING, CANCELLED = unpack(KEYS)
local REFUNDS, HOSTS, PLACEMENTS, OFFERS = unpack(KEYS, 19)
local UID = ARGV[1]

local clock = redis.call('TIME')
local redisMicros = tonumber(clock[1]) * 1000000 + tonumber(clock[2])
local runId = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')

local LAYOUT = 8 -- the version of the stored format; a Job with another number, or none, belongs to another release

local TEXTS = 5 -- the first TEXTS entries of FIELDS are strings, and the rest are numbers
local FIELDS = {
  'uid', 'runId', 'phase', 'reason', 'leaderHolder', 'layout',
  'generation', 'epoch', 'leaseMillis', 'maxAttempts', 'initialDelay', 'maxDelay', 'maxFailed', 'tolerateFailed',
  'deadline', 'maxResultBytes', 'speculate', 'chunk', 'step', 'openedAt', 'mark', 'total', 'suspended', 'lastToken',
  'settlingUntil', 'lastStart', 'nextTurn', 'pausedUntil', 'leaderToken', 'leaderUntil', 'doneCount', 'resultsFrom',
  'resultsAdded', 'resultValues', 'resultBytes', 'retries', 'clockAhead', 'clock', 'told', 'draining',
  'continuations', 'failureLimit', 'expectedUntil'}

local job = {}
local values = redis.call('HMGET', JOB, unpack(FIELDS))
for i, field in ipairs(FIELDS) do
  job[field] = i > TEXTS and tonumber(values[i]) or values[i]
end
-- Jobs of earlier releases lack these fields.
job.draining, job.failureLimit, job.expectedUntil = job.draining or 0, job.failureLimit or 0, job.expectedUntil or 0
job.continuations = job.continuations or 0 -- the field is missing until an item has continued from a checkpoint
if job.uid and job.layout ~= LAYOUT then
  return redis.error_reply('OTHERVERSION the Job was opened by another version of Gleaner')
end

-- The ledger's time, in microseconds and milliseconds. It follows the Redis clock, but never goes back.
local micros, now
local function setClock(time)
  micros, now = time, math.floor(time / 1000)
end
setClock(job.uid and math.max(redisMicros + job.clockAhead, job.clock) or redisMicros)

local changes = {} -- the fields of job that reply() must write
local changed = false -- true if reply() must notify the subscribers that the Job has changed
local returned = false -- true if a grant was removed, which may have made the Job quiescent
local offered = false -- true if reply() must announce that items wait for another host, or in the backlog
local freed = {} -- the indexes that reply() must announce as free to claim

local at = 1
local function text()
  at = at + 1
  return ARGV[at]
end
local function number()
  return tonumber(text())
end

-- Reads a count and then that many arguments, and returns those as a list.
local function texts()
  local all = {}
  for i = 1, number() do
    all[i] = text()
  end
  return all
end

-- digits formats a whole number. '%d' is a third faster than '%.0f', but uses a C long, which cannot hold a time on
-- 32-bit Redis.
local WHOLE = string.format('%d', 2 ^ 40) == '1099511627776' and '%d' or '%.0f'
local function digits(value)
  return string.format(WHOLE, value)
end

-- Sets a field of the Job. reply() writes it to Redis.
local function put(field, value)
  job[field] = value
  changes[field] = true
end

local function putAll(fields)
  for field, value in pairs(fields) do
    put(field, value)
  end
end

-- keepTime stores the ledger's time, at most once per CLOCK_TICK microseconds, and its offset from the Redis clock
-- (model: LedgerDraft.keepTime).
local CLOCK_TICK = 100000
local function keepTime()
  if micros - redisMicros ~= job.clockAhead then
    put('clockAhead', micros - redisMicros)
  end
  if micros >= job.clock + CLOCK_TICK then
    put('clock', micros)
  end
end

-- shortLease returns how long a worker relies on a lease that is not extended (LedgerSpec.shortLeaseMillis).
local MAX_SHORT_LEASE = 15000
local function shortLease()
  return job.speculate == 1 and job.leaseMillis or math.min(job.leaseMillis, MAX_SHORT_LEASE)
end

-- Returns true during the short lease after a Redis restart, in which nothing is granted.
local function settling()
  return now < job.settlingUntil
end

local deadCount -- the cached number of dead letters; reset to nil when it changes
local function dead()
  deadCount = deadCount or redis.call('HLEN', DEAD)
  return deadCount
end

-- Returns true for the index of a chunk, which is negative. A leased chunk never contains a finished item.
local function isChunk(index)
  return string.byte(index) == 45 -- '-'
end

local function isLoose(chunk)
  return redis.call('GETBIT', LOOSE, -1 - chunk) == 1
end

-- Returns true if an item is done or a dead letter, or if a chunk is loose.
local function terminal(index)
  if isChunk(index) then
    return isLoose(index)
  end
  return redis.call('GETBIT', DONE, index) == 1 or dead() > 0 and redis.call('HEXISTS', DEAD, index) == 1
end

local function ended()
  return job.phase ~= 'ACTIVE'
end

-- Parses a stored lease. Returns nil if there is none, or if the value is one of the backup markers 'wanted' and
-- 'spent'.
local function leaseIn(value)
  if not value then
    return nil
  end
  local token, attempt, expiresAt, flags, worker = string.match(value, '^(%d+) (%d+) (%d+) (%d) (.*)$')
  return token and {
    token = token, attempt = tonumber(attempt), expiresAt = tonumber(expiresAt), batch = flags % 2 == 1,
    extended = flags % 4 >= 2, pausable = flags % 8 >= 4, worker = worker}
end

local function leaseOf(index)
  return leaseIn(redis.call('HGET', LEASES, index))
end

-- Returns a worker's members of GRANTS.
local function grantsOf(worker)
  return redis.call('ZRANGEBYLEX', GRANTS, '[' .. worker .. ' ', '(' .. worker .. '!')
end

-- Returns the lease and the index of a member of GRANTS, or nil unless that grant has an extended lease.
local function extendedLeaseOf(member)
  local index, token = string.match(member, ' (%S+) (%d+)$')
  local lease = leaseOf(index)
  return lease and lease.extended and lease.token == token and lease or nil, index
end

-- Returns how many extended leases of a worker have not expired, and when the last one does (model:
-- ExtendedLeases.of).
local function extendedLeases(worker)
  local count, last = 0, 0
  for _, member in ipairs(grantsOf(worker)) do
    local lease = extendedLeaseOf(member)
    if lease and now < lease.expiresAt then
      count, last = count + 1, math.max(last, lease.expiresAt)
    end
  end
  return count, last
end

-- Parses the fields that the scripts need of a worker's description, which begins at position `from` (see LedgerBlobs).
local function descriptionIn(value, from)
  local slots, host, state = struct.unpack('>i4I4c0I4c0', value, from + 20)
  return {slots = slots, host = host, state = state}
end

-- describedWorker returns a worker's description as it was when the script first asked. A worker that is not registered
-- has no slots and no host.
local descriptions = {}
local function describedWorker(worker)
  if not descriptions[worker] then
    local record = redis.call('HGET', WORKERS, worker)
    -- The oldest release wrote another format, which cannot be parsed.
    local known, description = pcall(descriptionIn, record, record and string.match(record, '^%d+ %d+ ()'))
    descriptions[worker] = known and description or {slots = 0}
  end
  return descriptions[worker]
end

-- Returns the time of a worker's last heartbeat, or nil if it is not registered.
local function seenAt(worker)
  local record = redis.call('HGET', WORKERS, worker)
  return record and tonumber((string.match(record, '^%d+ (%d+) '))) or nil
end

-- Returns true if the worker is registered and may still be running an item: its last heartbeat is less than one short
-- lease old, or it has an extended lease.
local function live(worker)
  local seen = seenAt(worker)
  return seen and (now < seen + shortLease() or extendedLeases(worker) > 0)
end

-- Returns true if the Job is not settling and no live worker has a grant.
local function nothingRuns()
  if settling() then
    return false
  end
  local from = '-'
  while true do
    local first = redis.call('ZRANGEBYLEX', GRANTS, from, '+', 'LIMIT', 0, 1)[1]
    if not first then
      return true
    end
    local worker = string.match(first, '^(%S+)')
    if live(worker) then
      return false
    end
    from = '(' .. worker .. '!' -- skips this worker's grants, because '!' sorts just after the space that follows its id
  end
end

local function quiescent()
  return ended() and nothingRuns()
end

-- Suspends a draining Job once nothing runs. A Job that ends first is not suspended (model: LedgerDraft.checkDrain).
local function checkDrain()
  if job.draining == 1 and (ended() or nothingRuns()) then
    putAll({draining = 0, suspended = ended() and 0 or 1})
    changed = true
  end
end

-- Returns the Job's state in the order of JobView's components.
local function view()
  checkDrain()
  return {job.phase, job.reason, quiescent() and 1 or 0, job.suspended, job.epoch, job.draining}
end

local function fail(reason)
  if not ended() then
    put('phase', 'FAILED')
    put('reason', reason)
    changed = true
  end
end

local function checkDeadline()
  if job.deadline >= 0 and job.suspended == 0 and now >= job.openedAt + job.deadline then
    fail('DeadlineExceeded')
  end
end

-- Ends the Job if its deadline has passed, too many items have failed, or all items have finished.
local function endIfOver()
  if ended() then
    return
  end
  checkDeadline()
  if job.total < 0 and job.maxFailed < 0 then
    return
  end
  local failed = dead()
  -- Cancelling an item must not stop the others, so cancelled items count only towards the verdict at the end.
  if job.maxFailed >= 0 and failed > job.maxFailed and failed - redis.call('HLEN', CANCELLED) > job.maxFailed then
    fail('MaxFailedItemsExceeded')
  elseif job.total >= 0 and job.doneCount + failed == job.total then
    -- doneCount is only a cache, so check it against the bitmap before ending the Job.
    local bits = redis.call('BITCOUNT', DONE)
    if bits ~= job.doneCount then
      put('doneCount', bits)
    elseif failed > math.max(0, job.tolerateFailed) then
      fail('FailedItems')
    elseif not ended() then
      put('phase', 'COMPLETE')
      changed = true
    end
  end
end

local function newToken()
  put('lastToken', math.max(job.lastToken + 1, micros))
  return job.lastToken
end

-- Removes one grant from the worker's list.
local function giveBack(worker, index, token)
  if redis.call('ZREM', GRANTS, worker .. ' ' .. index .. ' ' .. token) == 1 then
    returned = true
  end
end

-- Removes a worker, its excuse and all its grants.
local function forget(worker)
  redis.call('HDEL', WORKERS, worker)
  redis.call('HDEL', REFUNDS, 'worker ' .. worker)
  if redis.call('ZREMRANGEBYLEX', GRANTS, '[' .. worker .. ' ', '(' .. worker .. '!') > 0 then
    returned = true
  end
end

-- Records a worker's heartbeat, and registers the worker if necessary.
local function seen(worker, description)
  local record = redis.call('HGET', WORKERS, worker)
  local since = record and string.match(record, '^(%d+) ') or digits(now)
  redis.call('HSET', WORKERS, worker, since .. ' ' .. digits(now) .. ' ' .. description)
end

local function hint(what)
  redis.call('PUBLISH', string.sub(JOB, 1, -4) .. 'hints', what)
end

-- Wakes the collector, on a channel that workers do not listen to. A user who may not use that channel gets no error,
-- because the collector also polls.
local function announceResults()
  redis.pcall('PUBLISH', RESULTS, 'waiting')
end

-- Writes the changed fields, publishes the hints, and returns the script's reply.
local function reply(...)
  local fields = {}
  for field in pairs(changes) do
    local value = job[field]
    fields[#fields + 1] = field
    fields[#fields + 1] = type(value) == 'number' and digits(value) or value
  end
  if #fields > 0 then
    redis.call('HSET', JOB, unpack(fields))
  end
  if changed or (returned and quiescent()) then
    hint('changed')
  end
  if offered then
    hint('offered')
  end
  for _, index in ipairs(freed) do
    hint('freed ' .. index)
  end
  return {redisMicros, ...}
end

local function absent()
  local stone = redis.call('HMGET', TOMBSTONE, 'uid', 'phase', 'reason', 'quiescent', 'suspended', 'epoch')
  local ours = stone[1] and (UID == '' or stone[1] == UID)
  return {
    redisMicros, 'absent',
    ours and {stone[2], stone[3], tonumber(stone[4]), tonumber(stone[5]), tonumber(stone[6])} or nil}
end

local function notLeader()
  return reply('notLeader', job.leaderHolder, math.max(0, job.leaderUntil - now))
end

-- Returns true if the caller's Job does not exist. If mayNotKnow is true, an empty uid matches any Job with this name.
local function missing(mayNotKnow)
  return not job.uid or (UID ~= job.uid and not (mayNotKnow and UID == ''))
end

-- Makes the checks that precede every request. Returns the reply that refuses the request, or nil if it may proceed.
-- `leader` is the token of a leader-only request, or 0 for other requests. `mayNotKnow` is true if an empty uid is
-- allowed.
local function refusal(leader, mayNotKnow)
  if missing(mayNotKnow) then
    return absent()
  end
  if job.runId ~= runId then
    return {redisMicros, 'restarted'}
  end
  keepTime()
  checkDeadline()
  checkDrain()
  if leader ~= 0 and leader ~= job.leaderToken then
    return notLeader()
  end
  return nil
end
