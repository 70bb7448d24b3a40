-- The fields that only a submitted Job has in its hash (see Submission; model: Submitting). Each is a member of this
-- table, and is changed with Job.put. For any other Job, Submission.exists is false.
local Job = include('job')
local Keys = include('keys')

local Submission = {}

Submission.exists = Job.uid and Job.layout == Job.SUBMITTED_LAYOUT

local queues, retired, deleting, keepMillis, generation, holder, claimedUntil, failures = unpack(
  Submission.exists and redis.call(
    'HMGET', Keys.JOB, 'queues', 'retiredQueues', 'deleting', 'keepMillis', 'endGeneration', 'endHolder',
    'endClaimedUntil', 'endFailures') or {})
Submission.queues = tonumber(queues) -- the id of the queues in use, or 0
Submission.retiredQueues = {} -- the ids of the queues that are yet to be deleted, as text
for id in string.gmatch(retired or '', '%d+') do
  table.insert(Submission.retiredQueues, id)
end
Submission.deleting = deleting == '1'
Submission.keepMillis = tonumber(keepMillis)
-- A claim of the end applies only to the generation in which it was made.
local isCurrent = tonumber(generation) == Job.generation
Submission.endHolder = isCurrent and holder or ''
Submission.endClaimedUntil = isCurrent and tonumber(claimedUntil) or 0
Submission.endFailures = isCurrent and tonumber(failures) or 0

-- Returns true if workers must not see the Job, because its list is incomplete or it is being deleted.
function Submission.isHidden()
  return Submission.exists and (Job.total < 0 or Submission.deleting)
end

-- Returns the components of the record Submission, or an empty array for another kind of Job.
function Submission.describe()
  if not Submission.exists then
    return {}
  end
  local ids = {}
  for i, id in ipairs(Submission.retiredQueues) do
    ids[i] = tonumber(id)
  end
  return {
    Submission.queues, ids, Submission.deleting and 1 or 0, Submission.keepMillis, Submission.endClaimedUntil,
    Submission.endFailures, redis.call('HLEN', Keys.REPUBLISH)}
end

return Submission
