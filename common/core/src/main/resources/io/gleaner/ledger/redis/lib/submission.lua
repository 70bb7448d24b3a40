-- The fields that only a submitted Job has in its hash (see Submission; model: Submitting). Each is a member of this
-- table, and is changed with Job.put. For any other Job, Submission.exists is false.
local Clock = include('clock')
local Decimal = include('decimal')
local Job = include('job')
local Keys = include('keys')

local Submission = {}

Submission.exists = Job.layout == Job.FIRST_SUBMITTED_LAYOUT or Job.layout == Job.SUBMITTED_LAYOUT

local queues, retired, deleting, keepMillis, generation, holder, claimedUntil, failures, claimedAt, error, offered =
  unpack(Submission.exists and redis.call(
    'HMGET', Keys.JOB, 'queues', 'retiredQueues', 'deleting', 'keepMillis', 'endGeneration', 'endHolder',
    'endClaimedUntil', 'endFailures', 'endClaimedAt', 'endError', 'callbackUntil') or {})
Submission.queues = tonumber(queues) -- the id of the queues in use, or 0
Submission.retiredQueues = {} -- the ids of the queues that are yet to be deleted, as text
for id in string.gmatch(retired or '', '%d+') do
  table.insert(Submission.retiredQueues, id)
end
Submission.deleting = deleting == '1'
Submission.keepMillis = tonumber(keepMillis)
Submission.callbackUntil = tonumber(offered) or 0
-- A claim of the end applies only to the generation in which it was made.
local isCurrent = tonumber(generation) == Job.generation
Submission.endHolder = isCurrent and holder or ''
Submission.endClaimedAt = isCurrent and tonumber(claimedAt) or 0
Submission.endClaimedUntil = isCurrent and tonumber(claimedUntil) or 0
Submission.endFailures = isCurrent and tonumber(failures) or 0
Submission.endError = isCurrent and error or ''

-- Returns true if workers must not see the Job, because its list is incomplete or it is being deleted.
function Submission.isHidden()
  return Submission.exists and (Job.total < 0 or Submission.deleting)
end

-- Returns how many items of the schedule are not due, and when the first of them is.
local function delays()
  local MAX_COUNTED = 1000 -- a worker has no more slots
  local now = Decimal.of(Clock.now)
  local first = redis.call('ZRANGEBYSCORE', Keys.SCHEDULE, '(' .. now, '+inf', 'WITHSCORES', 'LIMIT', 0, 1)[2]
  if not first then
    return 0, 0
  end
  local due = redis.call('ZRANGEBYSCORE', Keys.SCHEDULE, 0, now, 'LIMIT', 0, MAX_COUNTED)
  return redis.call('ZCARD', Keys.SCHEDULE) - #due, tonumber(first)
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
  local delayed, nextDueAt = delays()
  return {
    Submission.queues, ids, Submission.deleting and 1 or 0, Submission.keepMillis, redis.call('HLEN', Keys.REPUBLISH),
    Job.hasList, delayed, nextDueAt, Submission.callbackUntil, Submission.endClaimedAt, Submission.endClaimedUntil,
    Submission.endFailures, Submission.endError}
end

return Submission
