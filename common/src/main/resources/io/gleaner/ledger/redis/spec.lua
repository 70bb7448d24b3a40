-- Shared functions that decode and store a Job's spec (see LedgerBlobs), for open.lua and the Amend request in
-- leading.lua.
local NUMBERS = {
  'leaseMillis', 'maxAttempts', 'initialDelay', 'maxDelay', 'failures', 'maxFailed', 'tolerateFailed', 'deadline',
  'maxResultBytes', 'speculate', 'chunk', 'step'}

local function numbersIn(spec)
  local values, numbers = {struct.unpack('>I4c0i8i4i8i8I4c0i8i8i8i8Bi4i8', spec)}, {}
  for i, field in ipairs(NUMBERS) do
    numbers[field] = tonumber(values[i + 1])
  end
  return numbers
end

local function putSpec(spec, numbers)
  redis.call('HSET', JOB, 'spec', spec)
  putAll(numbers)
end
