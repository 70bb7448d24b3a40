-- The fields of the Job's hash (model: LedgerState). Each name in FIELDS can be read as a member of this table, and is
-- changed with put(). If there is no Job, Job.uid is false.
--
-- Including this file ends the script with an error if the Job is stored in another layout.
local Decimal = include('decimal')
local Keys = include('keys')

local Job = {}

-- The layout is the version of the stored format, and keeps other releases from a Job (see StoredJob). Layout 8 has the
-- same fields as LAYOUT, so a reader need not upgrade it.
local LAYOUT, OLDEST_LAYOUT = 11, 8

-- A submitted Job also has the fields of submission.lua. One of 0.7.0 keeps its layout, so that the replicas of that
-- release can go on serving it. It has no parameters, list or schedule, and any worker may handle its end.
Job.FIRST_SUBMITTED_LAYOUT = 9
Job.SUBMITTED_LAYOUT = 10
Job.MAX_ITEMS = 2147483647 -- LedgerSpec.MAX_ITEMS
Job.MAX_SHORT_LEASE = 15000

local TEXTS = 5 -- the first TEXTS entries of FIELDS are strings, and the rest are numbers
local FIELDS = {
  'uid', 'runId', 'phase', 'reason', 'leaderHolder', 'layout',
  'limitsLosses', 'debtPaidAt',
  'generation', 'epoch', 'leaseMillis', 'maxAttempts', 'initialDelay', 'maxDelay', 'maxFailed', 'tolerateFailed',
  'deadline', 'maxResultBytes', 'speculate', 'chunk', 'step', 'openedAt', 'mark', 'total', 'suspended', 'lastToken',
  'settlingUntil', 'lastStart', 'nextTurn', 'pausedUntil', 'leaderToken', 'leaderUntil', 'doneCount', 'resultsFrom',
  'resultsAdded', 'resultValues', 'resultBytes', 'retries', 'clockAhead', 'clock', 'told', 'draining',
  'continuations', 'failureLimit', 'expectedUntil', 'discardsResults', 'endedAt', 'hasList'}

local values = redis.call('HMGET', Keys.JOB, unpack(FIELDS))
for i = 1, #FIELDS do
  Job[FIELDS[i]] = i > TEXTS and tonumber(values[i]) or values[i]
end
-- Jobs of earlier releases lack these fields.
Job.draining, Job.failureLimit, Job.expectedUntil = Job.draining or 0, Job.failureLimit or 0, Job.expectedUntil or 0
Job.limitsLosses, Job.debtPaidAt = Job.limitsLosses or 0, Job.debtPaidAt or 0
Job.continuations = Job.continuations or 0 -- the field is missing until an item has continued from a checkpoint
Job.hasList = Job.hasList or 0
if Job.uid and not (Job.layout and Job.layout >= OLDEST_LAYOUT and Job.layout <= LAYOUT) then
  return redis.error_reply('OTHERVERSION the Job was opened by another version of Gleaner')
end

local changes = {} -- the fields that save() must write

-- Sets a field of the Job. save() writes it to Redis.
function Job.put(field, value)
  Job[field] = value
  changes[field] = true
end

function Job.putAll(fields)
  for field, value in pairs(fields) do
    Job.put(field, value)
  end
end

-- Sets the layout of a new Job, and makes its other fields zero or empty.
function Job.initialize()
  for i, field in ipairs(FIELDS) do
    Job.put(field, i > TEXTS and 0 or '')
  end
  Job.put('layout', LAYOUT)
end

-- Lets the script write while Redis is at its maxmemory, as the steps towards deleting a Job must. Redis refuses only
-- the first write of a script, and never a deletion.
function Job.ignoreMemoryLimit()
  redis.call('HDEL', Keys.JOB, '')
end

-- Writes the changed fields to Redis. They take little room, so a request that changes nothing else is never refused.
function Job.save()
  local fields = {}
  for field in pairs(changes) do
    local value = Job[field]
    fields[#fields + 1] = field
    fields[#fields + 1] = type(value) == 'number' and Decimal.of(value) or value
  end
  if #fields > 0 then
    Job.ignoreMemoryLimit()
    redis.call('HSET', Keys.JOB, unpack(fields))
  end
end

-- Deletes all keys of the Job, and forgets the changes that were not saved.
function Job.delete()
  redis.call('DEL', unpack(KEYS))
  changes = {}
end

function Job.hasEnded()
  return Job.phase ~= 'ACTIVE'
end

-- Returns how long a worker relies on a lease that is not extended (LedgerSpec.shortLeaseMillis).
function Job.shortLease()
  return Job.speculate == 1 and Job.leaseMillis or math.min(Job.leaseMillis, Job.MAX_SHORT_LEASE)
end

return Job
