-- The index of submitted Jobs (see JobIndex). An entry is the text "name uid". A stamp is a time in microseconds that
-- is later than all earlier stamps.
--
-- KEYS  1 all: a sorted set of all entries, by the negative stamp of their first addition
--       2 due: a sorted set of the entries whose Jobs may need a worker, by their latest stamp, or by the time to which
--         they were postponed
--       3 meta: a hash with the last stamp, and with the first as the index's id
--       4 hints: a channel
-- ARGV  the name of a function below, and its arguments
local ALL, DUE, META, HINTS = KEYS[1], KEYS[2], KEYS[3], KEYS[4]
local PAGE = 1000 -- JobIndex.PAGE

local function text(number)
  return string.format('%.0f', number)
end

local time = redis.call('TIME')
local id, last = unpack(redis.call('HMGET', META, 'id', 'last'))
local now = math.max(time[1] * 1000000 + time[2], (tonumber(last) or 0) + 1)

-- Returns the index's id, the time, and then each entry with its score.
local function page(key, from, to)
  local reply = {tonumber(id) or 0, now}
  local found = redis.call('ZRANGEBYSCORE', key, from, to, 'WITHSCORES', 'LIMIT', 0, PAGE)
  for i = 1, #found, 2 do
    reply[i + 2], reply[i + 3] = found[i], tonumber(found[i + 1])
  end
  return reply
end

local commands = {}

-- Adds an entry, or gives it a new stamp, and wakes the workers.
function commands.add(entry)
  redis.call('HSET', META, 'id', id or text(now), 'last', text(now))
  redis.call('ZADD', ALL, 'NX', text(-now), entry)
  redis.call('ZADD', DUE, text(now), entry)
  redis.call('PUBLISH', HINTS, 'changed')
end

-- Reads the entries that have become due at or after a time.
function commands.due(from)
  return page(DUE, from, text(now))
end

-- Reads the entries that were first added before a time, the newest first.
function commands.newest(before)
  return page(ALL, '(-' .. before, '+inf')
end

-- Makes an entry due again after some microseconds, or never if that is negative. Does nothing if the entry has had
-- another stamp since the caller read it.
function commands.postpone(entry, stamp, micros)
  for _, each in ipairs(redis.call('ZRANGEBYSCORE', DUE, stamp, stamp)) do
    if each == entry and tonumber(micros) < 0 then
      redis.call('ZREM', DUE, entry)
    elseif each == entry then
      redis.call('ZADD', DUE, text(now + micros), entry)
    end
  end
end

-- Removes an entry. If a stamp is given, the entry stays if it has had another since.
function commands.remove(entry, stamp)
  for _, each in ipairs(stamp and redis.call('ZRANGEBYSCORE', DUE, stamp, stamp) or {entry}) do
    if each == entry then
      redis.call('ZREM', DUE, entry)
      redis.call('ZREM', ALL, entry)
    end
  end
end

commands.addForDeletion = commands.add

-- These lead to the deletion of a Job, so they must work while Redis is at its maxmemory. Redis refuses only the first
-- write of a script, and never a deletion.
if ARGV[1] == 'addForDeletion' or ARGV[1] == 'postpone' then
  redis.call('HDEL', META, '')
end
return commands[ARGV[1]](unpack(ARGV, 2)) or {}
