-- The index of submitted Jobs (see JobIndex). An entry is the text "name uid". A stamp is a time in microseconds that
-- is later than all earlier stamps.
--
-- The workers of 0.7.0 cannot read newer Jobs, so there are two parts: one with the Jobs that 0.7.0 has submitted, and
-- one with all others. An entry stays in its part.
--
-- KEYS  1 a sorted set of all entries, by the negative stamp of their first addition
--       2 a sorted set of the entries whose Jobs may need a worker, by their latest stamp, or by the time to which
--         they were postponed
--       3 and 4 the same for the Jobs of 0.7.0
--       5 meta: a hash with the last stamp, and with the first as the index's id
--       6 hints: a channel
-- ARGV  the name of a function below, and its arguments
local CURRENT, OF_0_7 = {all = KEYS[1], due = KEYS[2]}, {all = KEYS[3], due = KEYS[4]}
local META, HINTS = KEYS[5], KEYS[6]
local PAGE = 1000 -- JobIndex.PAGE

local function text(number)
  return string.format('%.0f', number)
end

local time = redis.call('TIME')
local id, last = unpack(redis.call('HMGET', META, 'id', 'last'))
local now = math.max(time[1] * 1000000 + time[2], (tonumber(last) or 0) + 1)

-- Returns the index's id, the time, and then each entry of both parts with its score.
local function page(set, from, to)
  local found = {}
  for _, part in ipairs({CURRENT, OF_0_7}) do
    local some = redis.call('ZRANGEBYSCORE', part[set], from, to, 'WITHSCORES', 'LIMIT', 0, PAGE)
    for i = 1, #some, 2 do
      found[#found + 1] = {entry = some[i], score = tonumber(some[i + 1])}
    end
  end
  table.sort(found, function(a, b) return a.score < b.score end)
  local reply = {tonumber(id) or 0, now}
  for i = 1, math.min(#found, PAGE) do
    reply[2 * i + 1], reply[2 * i + 2] = found[i].entry, found[i].score
  end
  return reply
end

-- Returns the part in which an entry is due with this stamp, or nil.
local function partWith(entry, stamp)
  for _, part in ipairs({CURRENT, OF_0_7}) do
    for _, each in ipairs(redis.call('ZRANGEBYSCORE', part.due, stamp, stamp)) do
      if each == entry then
        return part
      end
    end
  end
  return nil
end

local commands = {}

-- Adds an entry, or gives it a new stamp.
function commands.reserve(entry)
  redis.call('HSET', META, 'id', id or text(now), 'last', text(now))
  -- This reads a score, for which the documented permissions do not allow ZSCORE.
  local part = redis.call('ZADD', OF_0_7.all, 'XX', 'INCR', 0, entry) and OF_0_7 or CURRENT
  redis.call('ZADD', part.all, 'NX', text(-now), entry)
  redis.call('ZADD', part.due, text(now), entry)
end

-- Does the same, and wakes the workers.
function commands.add(entry)
  commands.reserve(entry)
  redis.call('PUBLISH', HINTS, 'changed')
end

-- Reads the entries that have become due at or after a time.
function commands.due(from)
  return page('due', from, text(now))
end

-- Reads the entries that were first added before a time, the newest first.
function commands.newest(before)
  return page('all', '(-' .. before, '+inf')
end

-- Makes an entry due again after some microseconds, or never if that is negative. Does nothing if the entry has had
-- another stamp since the caller read it.
function commands.postpone(entry, stamp, micros)
  local part = partWith(entry, stamp)
  if part and tonumber(micros) < 0 then
    redis.call('ZREM', part.due, entry)
  elseif part then
    redis.call('ZADD', part.due, text(now + micros), entry)
  end
end

-- Removes an entry. If a stamp is given, the entry stays if it has had another since.
function commands.remove(entry, stamp)
  for _, part in ipairs(stamp and {partWith(entry, stamp)} or {CURRENT, OF_0_7}) do
    redis.call('ZREM', part.due, entry)
    redis.call('ZREM', part.all, entry)
  end
end

commands.addForDeletion = commands.add

-- These lead to the deletion of a Job, so they must work while Redis is at its maxmemory. Redis refuses only the first
-- write of a script, and never a deletion.
if ARGV[1] == 'addForDeletion' or ARGV[1] == 'postpone' then
  redis.call('HDEL', META, '')
end
return commands[ARGV[1]](unpack(ARGV, 2)) or {}
