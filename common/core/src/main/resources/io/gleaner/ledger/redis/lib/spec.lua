-- Decodes and stores a Job's spec (see LedgerBlobs).
local Clock = include('clock')
local Job = include('job')
local Keys = include('keys')

local Spec = {}

local NUMBERS = {
  'leaseMillis', 'maxAttempts', 'initialDelay', 'maxDelay', 'failures', 'maxFailed', 'tolerateFailed', 'deadline',
  'maxResultBytes', 'speculate', 'chunk', 'step'}

function Spec.numbersIn(spec)
  local values, numbers = {struct.unpack('>I4c0i8i4i8i8I4c0i8i8i8i8Bi4i8', spec)}, {}
  for i, field in ipairs(NUMBERS) do
    numbers[field] = tonumber(values[i + 1])
  end
  numbers.discardsResults = values[1]:find(',"discardResults":true', 1, true) and 1 or 0 -- as in LedgerSpec
  numbers.limitsLosses = values[1]:find(',"limitsLosses":true', 1, true) and 1 or 0 -- as in LedgerParameters
  return numbers
end

function Spec.put(spec, numbers)
  redis.call('HSET', Keys.JOB, 'spec', spec)
  Job.putAll(numbers)
end

-- Returns true for the spec of a submitted Job (LedgerParameters.isSubmitted).
function Spec.isSubmitted(spec)
  return struct.unpack('>I4c0', spec):find(',"submitted":true', 1, true) ~= nil
end

-- Creates an active, unsealed Job (model: Filling.create).
function Spec.createJob(uid, spec, runId)
  -- Redis refuses this at its maxmemory. After the deletion, it would allow every write.
  redis.call('HSET', Keys.JOB, 'digest', '')
  Job.delete()
  redis.call('HSET', Keys.JOB, 'digest', '')
  Job.initialize()
  Spec.put(spec, Spec.numbersIn(spec))
  Job.putAll({uid = uid, generation = 1, runId = runId, epoch = 1, openedAt = Clock.now, total = -1, phase = 'ACTIVE'})
  Clock.keepTime()
end

return Spec
