-- Put before the text of every script that answers a request; what it does is LedgerRules.answer, LedgerDraft and JobEnd.
--
-- KEYS, the same for every script, all with the hash tag {JOB}:
--    1 job        hash: the Job's fixed-size facts, see FIELDS; also spec and digest, which only some scripts read
--    2 done       bitmap: one bit an item
--    3 leases     hash: index -> "token attempt expiresAt batch worker"; batch is 1 or 0
--    4 histories  hash: index -> "attempts notBefore releases suspect token length error failures"; only of items that
--                 were started in vain; suspect is 1 or 0
--    5 dead       hash: index -> dead letter (see LedgerBlobs)
--    6 republish  hash: index -> body of a former dead letter
--    7 workers    hash: id -> "registeredAt seenAt " and the worker's own description
--    8 grants     sorted set, all scores 0: "worker index token", so that one worker's grants are a range
--    9 results    list of results that wait to be collected (see ResultBlob)
--   10 tombstone  hash: uid and verdict of a deleted Job
--   11 backups    hash: index -> "wanted", "spent" or a lease; beside a lease, and only where spec.speculate is set
--   12 loose      bitmap: one bit a chunk (Chunk.java): it is granted no more, and its items are single ones
--   13 found      hash: index -> "finder body" of an item that the item of index finder has found, until it is done; and
--                 "by finder" -> "first count left": the indexes that it has found, and how many of them are not done
--   14 heads      list: of each value in results its first eight bytes
-- ARGV[1] the uid that the caller means, empty where it does not know yet
-- ARGV from 2 on are the script's own, read in order by text() and number()
-- Returns an array: Redis' time in microseconds (the summary: the ledger's), the kind of reply, the reply's fields.
--
-- Tokens and times stay below 2^53, so Lua's numbers hold them exactly. Indexes and tokens are kept as the decimal text that
-- came in wherever nothing is computed from them.
local JOB, DONE, LEASES, HISTORIES, DEAD, REPUBLISH, WORKERS, GRANTS, RESULTS, TOMBSTONE, BACKUPS, LOOSE, FOUND,
  RESULT_HEADS = unpack(KEYS)
local UID = ARGV[1]

local clock = redis.call('TIME')
local redisMicros = tonumber(clock[1]) * 1000000 + tonumber(clock[2])
local runId = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')

local LAYOUT = 8 -- of all that lies under these keys: another number, or none, is another version's

local TEXTS = 5 -- so many of FIELDS are texts, the others numbers
local FIELDS = {
  'uid', 'runId', 'phase', 'reason', 'leaderHolder', 'layout',
  'generation', 'epoch', 'leaseMillis', 'maxAttempts', 'initialDelay', 'maxDelay', 'maxFailed', 'tolerateFailed',
  'deadline', 'maxResultBytes', 'speculate', 'chunk', 'step', 'openedAt', 'mark', 'total', 'suspended', 'lastToken',
  'settlingUntil', 'lastStart', 'nextTurn', 'pausedUntil', 'leaderToken', 'leaderUntil', 'doneCount', 'resultsFrom',
  'resultsAdded', 'resultValues', 'resultBytes', 'retries', 'clockAhead', 'clock', 'told'}

local job = {}
local values = redis.call('HMGET', JOB, unpack(FIELDS))
for i, field in ipairs(FIELDS) do
  job[field] = i > TEXTS and tonumber(values[i]) or values[i]
end
if job.uid and job.layout ~= LAYOUT then
  return redis.error_reply('OTHERVERSION the Job was opened by another version of Gleaner')
end

-- The ledger's own clock: Redis', but it never goes back.
local micros, now
local function setClock(time)
  micros, now = time, math.floor(time / 1000)
end
setClock(job.uid and math.max(redisMicros + job.clockAhead, job.clock) or redisMicros)

local changes = {} -- fields of job to be written at the end
local changed = false -- whether others should look at the Job again
local returned = false -- whether a grant was given back
local freed = {} -- indexes that others may claim

local at = 1
local function text()
  at = at + 1
  return ARGV[at]
end
local function number()
  return tonumber(text())
end

-- As many as the number in front of them says.
local function texts()
  local all = {}
  for i = 1, number() do
    all[i] = text()
  end
  return all
end

-- '%d' is a third quicker, but stands for a C long: on a Redis of 32 bits that is too small for a time.
local WHOLE = string.format('%d', 2 ^ 40) == '1099511627776' and '%d' or '%.0f'
local function digits(value)
  return string.format(WHOLE, value)
end

local function put(field, value)
  job[field] = value
  changes[field] = true
end

local function putAll(fields)
  for field, value in pairs(fields) do
    put(field, value)
  end
end

-- Notes the time (LedgerDraft.keepTime).
local CLOCK_TICK = 100000
local function keepTime()
  if micros - redisMicros ~= job.clockAhead then
    put('clockAhead', micros - redisMicros)
  end
  if micros >= job.clock + CLOCK_TICK then
    put('clock', micros)
  end
end

local function settling()
  return now < job.settlingUntil
end

local deadCount -- asked for once, and again when it has changed
local function dead()
  deadCount = deadCount or redis.call('HLEN', DEAD)
  return deadCount
end

-- A chunk goes by an index below 0, and a leased one has no item that is terminal.
local function isChunk(index)
  return string.byte(index) == 45 -- '-'
end

local function isLoose(chunk)
  return redis.call('GETBIT', LOOSE, -1 - chunk) == 1
end

local function terminal(index)
  if isChunk(index) then
    return isLoose(index)
  end
  return redis.call('GETBIT', DONE, index) == 1 or dead() > 0 and redis.call('HEXISTS', DEAD, index) == 1
end

local function ended()
  return job.phase ~= 'ACTIVE'
end

-- A registration expires one lease time after it was last heard of.
local function live(worker)
  local record = redis.call('HGET', WORKERS, worker)
  local seen = record and string.match(record, '^%d+ (%d+) ')
  return seen and now < tonumber(seen) + job.leaseMillis
end

-- Steps from worker to worker, not from grant to grant, and only once the Job has ended.
local function quiescent()
  if not ended() or settling() then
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
    from = '(' .. worker .. '!' -- '!' follows the space after the worker's id
  end
end

local function view()
  return {job.phase, job.reason, quiescent() and 1 or 0, job.suspended, job.epoch}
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

local function endIfOver()
  if ended() then
    return
  end
  checkDeadline()
  if job.total < 0 and job.maxFailed < 0 then
    return
  end
  local failed = dead()
  if job.maxFailed >= 0 and failed > job.maxFailed then
    fail('MaxFailedItemsExceeded')
  elseif job.total >= 0 and job.doneCount + failed == job.total then
    -- The count is only kept for speed; the bits decide.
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

local function giveBack(worker, index, token)
  if redis.call('ZREM', GRANTS, worker .. ' ' .. index .. ' ' .. token) == 1 then
    returned = true
  end
end

-- Removes a worker and all its grants.
local function forget(worker)
  redis.call('HDEL', WORKERS, worker)
  if redis.call('ZREMRANGEBYLEX', GRANTS, '[' .. worker .. ' ', '(' .. worker .. '!') > 0 then
    returned = true
  end
end

-- Notes that a worker was heard of.
local function seen(worker, description)
  local record = redis.call('HGET', WORKERS, worker)
  local since = record and string.match(record, '^(%d+) ') or digits(now)
  redis.call('HSET', WORKERS, worker, since .. ' ' .. digits(now) .. ' ' .. description)
end

local function hint(what)
  redis.call('PUBLISH', string.sub(JOB, 1, -4) .. 'hints', what)
end

-- Writes what has changed, tells the others, and makes the answer.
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

-- Whether the Job that the caller means is not there; it may mean whichever is there if it may not know the uid yet.
local function missing(mayNotKnow)
  return not job.uid or (UID ~= job.uid and not (mayNotKnow and UID == ''))
end

-- What comes before every request: the answer that refuses it, or nil.
--   leader      the token of a request that only the leader may make, else 0
--   mayNotKnow  whether the caller may not know the uid yet
local function refusal(leader, mayNotKnow)
  if missing(mayNotKnow) then
    return absent()
  end
  if job.runId ~= runId then
    return {redisMicros, 'restarted'}
  end
  keepTime()
  checkDeadline()
  if leader ~= 0 and leader ~= job.leaderToken then
    return notLeader()
  end
  return nil
end
