-- Upgrades a Job of release 0.1.0-SNAPSHOT (2026-11-28), which stored no layout number, to layout 8. Keys, arguments
-- and result: see lib/upgrade.lua.
--
-- Each call converts a bounded number of values, so that Redis stays responsive, and any process can continue with the
-- next call. The first call replaces the spec, after which the old release refuses the Job. The last call sets the
-- layout, before which later releases do not use it.
local Upgrade = include('upgrade')

local refused = Upgrade.refusal()
if refused then
  return refused
end

local MAX_VALUES, MAX_BYTES = 2000, 4194304
local RESULT_OVERHEAD = 64

local function sized(text)
  return struct.pack('>I4', #text) .. text
end

-- Returns the texts of the given lengths that follow each other from a position on, and then the rest of the value.
local function split(value, from, length, ...)
  if not length then
    return string.sub(value, from)
  end
  return string.sub(value, from, from + length - 1), split(value, from + length, ...)
end

-- Converts the spec. The old format is: version, lease and retry numbers (28 bytes), limits and speculate (33 bytes),
-- failure rules, parameters. The upgraded Job has no chunks and no rate limit.
local function convertSpec(old)
  local rules, parameters = struct.unpack('>I4c0I4c0', old, 63)
  return sized(parameters) .. string.sub(old, 2, 29) .. sized(rules) .. string.sub(old, 30, 62)
    .. struct.pack('>i4i8', 0, 0)
end

-- Converts a list of failed attempts. The old format of each is: attempt, exit code, time, two lengths, worker, error.
-- The duration was not stored.
local function convertFailures(old)
  local new = ''
  while old ~= '' do
    local worker, message, rest = split(old, 25, struct.unpack('>I4', old, 17), (struct.unpack('>I4', old, 21)))
    new = new .. string.sub(old, 1, 4) .. sized(worker) .. string.sub(old, 5, 16) .. struct.pack('>i8', 0)
      .. sized(message)
    old = rest
  end
  return new
end

-- Converts a dead letter. The old format is: version, attempts, exit code, three lengths, error, end of standard error,
-- failed attempts, item.
local function convertDeadLetter(old)
  local messageLength, tailLength, failuresLength = struct.unpack('>I4I4I4', old, 10)
  local message, tail, failures, item = split(old, 22, messageLength, tailLength, failuresLength)
  return sized(item) .. string.sub(old, 2, 9) .. sized(message) .. sized(tail) .. convertFailures(failures)
end

-- Converts an item's history, in which only the format of the failed attempts at the end has changed.
local function convertHistory(old)
  local numbers, messageLength = string.match(old, '^(%d+ %d+ %d+ %d %d+ (%d+) )')
  local unchanged, failures = split(old, 1, #numbers + messageLength)
  return unchanged .. convertFailures(failures)
end

-- Converts a result. The old format is: version, done, index, attempt, exit code, start, duration, four lengths,
-- worker, error, item, output.
local function convertResult(old)
  local workerLength, messageLength, itemLength = struct.unpack('>I4I4I4', old, 35)
  local worker, message, item, output = split(old, 51, workerLength, messageLength, itemLength)
  return table.concat({
    struct.pack('>I4I4', 1, RESULT_OVERHEAD + #message + #item + #output), sized(worker), string.sub(old, 3, 10),
    sized(item), string.sub(old, 11, 14), string.sub(old, 2, 2), string.sub(old, 15, 34), sized(output), sized(message),
    sized(''), sized('')})
end

local HASHES = {
  d = {key = Upgrade.DEAD, convert = convertDeadLetter}, h = {key = Upgrade.HISTORIES, convert = convertHistory}}

-- Converts one value and returns its size, or nil if none is left. A result moves from the front of its list to the
-- back, and gets a head, so the number of heads says how many results are converted.
local function convertNext()
  local entry = redis.call('LINDEX', Upgrade.PENDING, 0)
  if entry then
    local hash, index = HASHES[string.sub(entry, 1, 1)], string.sub(entry, 2)
    local value = hash.convert(redis.call('HGET', hash.key, index))
    redis.call('HSET', hash.key, index, value)
    redis.call('LPOP', Upgrade.PENDING)
    return #value
  end
  if redis.call('LLEN', Upgrade.HEADS) < redis.call('LLEN', Upgrade.RESULTS) then
    local value = convertResult(redis.call('LINDEX', Upgrade.RESULTS, 0))
    redis.call('RPUSH', Upgrade.RESULTS, value)
    redis.call('RPUSH', Upgrade.HEADS, string.sub(value, 1, 8))
    redis.call('LPOP', Upgrade.RESULTS)
    return #value
  end
  return nil
end

if not Upgrade.hasBegun then
  local spec, result = redis.call('HGET', Upgrade.JOB, 'spec'), redis.call('LINDEX', Upgrade.RESULTS, 0)
  if string.byte(spec) ~= 2 or result and string.byte(result) ~= 1 then
    return {'unknown'}
  end
  -- Redis does not undo a script that fails. These harmless calls fail first if the user may not change lists.
  redis.call('LLEN', Upgrade.PENDING)
  redis.call('RPUSH', Upgrade.PENDING, '')
  redis.call('LPOP', Upgrade.PENDING)
  redis.call('DEL', Upgrade.PENDING)
  for letter, hash in pairs(HASHES) do
    for _, index in ipairs(redis.call('HKEYS', hash.key)) do
      redis.call('RPUSH', Upgrade.PENDING, letter .. index)
    end
  end
  redis.call('HSET', Upgrade.JOB, 'spec', convertSpec(spec), 'upgrading', 1)
end

local bytes = 0
for _ = 1, MAX_VALUES do
  local size = convertNext()
  if not size then
    local from, added, lastToken = unpack(redis.call('HMGET', Upgrade.JOB, 'resultsFrom', 'resultsAdded', 'lastToken'))
    redis.call(
      'HSET', Upgrade.JOB, 'layout', 8, 'chunk', 0, 'step', 0, 'lastStart', 0, 'nextTurn', 0, 'pausedUntil', 0,
      'clockAhead', 0, 'clock', lastToken, 'told', 0, 'resultValues', added - from, 'deliveredBeforeUpgrade', from,
      'leaderHolder', '', 'leaderToken', 0, 'leaderUntil', 0)
    redis.call('HDEL', Upgrade.JOB, 'upgrading')
    redis.call('DEL', Upgrade.WORKERS, Upgrade.GRANTS)
    return {'done'}
  end
  bytes = bytes + size
  if bytes > MAX_BYTES then
    break
  end
end
return {'more'}
