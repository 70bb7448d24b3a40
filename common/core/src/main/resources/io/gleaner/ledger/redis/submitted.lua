-- Handles the requests that concern only submitted Jobs (LedgerRequest.OfSubmitted; model: Submitting). Each has a
-- function below, named after its class.
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; the request's name; then the arguments documented at the request's function
-- Returns: the time, and then the reply documented at the function. Otherwise it is 'accepted', or 'declined' if the
--          request's condition does not hold.
local Args = include('args')
local Clock = include('clock')
local Decimal = include('decimal')
local Hints = include('hints')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Lifecycle = include('lifecycle')
local Request = include('request')
local Spec = include('spec')
local Submission = include('submission')
local Workers = include('workers')

local name = Args.text()

-- Creates the Job and gives its lead to the caller. ARGV: the uid of the new Job, its spec, the caller's name, the
-- milliseconds of the lead, and the milliseconds for which to keep the Job after its end, or -1.
-- Returns as open.lua does, and 'taken' for any Job with another uid. A repeated request is 'declined' if its Job has
-- been deleted meanwhile, because whoever did that may be about to remove its entry from the index.
if name == 'Submit' then
  local uid, spec, holder, leadMillis, keepMillis = Args.text(), Args.text(), Args.text(), Args.number(), Args.number()
  local created = not Job.uid
  if created and redis.call('HGET', Keys.TOMBSTONE, 'uid') == uid then
    return {Clock.redisMicros, 'declined'}
  elseif created then
    Spec.createJob(uid, spec, Request.runId)
    local token = Clock.newToken()
    Job.putAll({
      layout = Job.SUBMITTED_LAYOUT, queues = token, keepMillis = keepMillis, leaderToken = token,
      leaderHolder = holder, leaderUntil = Clock.now + leadMillis})
  elseif Job.uid ~= uid then
    return {Clock.redisMicros, 'taken', redis.call('HGET', Keys.JOB, 'spec')}
  end
  return not created and Request.refusal({mayNotKnowUid = true}) or Request.reply(
    'opened', Job.uid, Job.generation, created and 1 or 0, Job.mark, redis.call('HGET', Keys.JOB, 'digest'), Job.total,
    Lifecycle.view())
end

local refused = Request.refusal({leaderToken = name == 'OpenQueues' and Args.number() or 0})
if refused then
  return refused
end

-- Each function returns true if the request is accepted.
local requests = {}

-- A restart of Redis ends the lead, so its holder gets the time of settling to take it again.
local function mayHaveLeader()
  return Clock.now < Job.leaderUntil or Clock.isSettling()
end

local function claimEnd(holder, millis, failures)
  Job.putAll({
    endGeneration = Job.generation, endHolder = holder, endClaimedUntil = Clock.now + millis, endFailures = failures})
end

-- Takes or renews the right to act on the Job's end. ARGV: generation, the caller's name, milliseconds.
function requests.ClaimEnd()
  local generation, holder, millis = Args.number(), Args.text(), Args.number()
  local isDue = generation == Job.generation and Job.told ~= generation and not Submission.isHidden()
  local isFree = Clock.now >= Submission.endClaimedUntil and Lifecycle.isQuiescent()
  if isDue and (isFree or Submission.endHolder == holder) then
    claimEnd(holder, millis, Submission.endFailures)
    return true
  end
  return false
end

-- Ends the caller's claim, and allows the next one only after a delay. ARGV: generation, the caller's name,
-- milliseconds.
function requests.PostponeEnd()
  local generation, holder, millis = Args.number(), Args.text(), Args.number()
  if generation == Job.generation and Submission.endHolder == holder then
    claimEnd('', millis, Submission.endFailures + 1)
    return true
  end
  return false
end

-- Records that a worker has acted on the end of a generation. ARGV: generation.
function requests.EndHandled()
  local generation = Args.number()
  if generation == Job.generation and Job.hasEnded() then
    Job.put('told', generation)
    return true
  end
  return false
end

-- Gives the Job the id of new queues, unless it has some. ARGV: the leader token, which has been read already.
-- The lead must be unexpired, as for Retry in leading.lua, so that a worker finds the queues if the caller dies.
function requests.OpenQueues()
  if Submission.deleting or Clock.now >= Job.leaderUntil then
    return false
  elseif Submission.queues == 0 then
    Job.put('queues', Clock.newToken())
  end
  return true
end

local function hasNoUseForQueues()
  for _, worker in ipairs(redis.call('HKEYS', Keys.WORKERS)) do
    if Workers.isLive(worker) then
      return false
    end
  end
  return Job.total >= 0 and Job.doneCount + Items.deadCount() == Job.total and Lifecycle.isQuiescent()
    and not mayHaveLeader() and redis.call('HLEN', Keys.REPUBLISH) == 0
end

-- Gives up the Job's queues for good, so that they can be deleted.
function requests.RetireQueues()
  if Submission.queues ~= 0 and (Submission.deleting or hasNoUseForQueues()) then
    table.insert(Submission.retiredQueues, Decimal.of(Submission.queues))
    Job.putAll({queues = 0, retiredQueues = table.concat(Submission.retiredQueues, ' ')})
    return true
  end
  return false
end

-- Forgets retired queues, which the caller has deleted. ARGV: their id.
function requests.QueuesDeleted()
  local deleted, left = Args.text(), {}
  for _, id in ipairs(Submission.retiredQueues) do
    left[#left + 1] = id ~= deleted and id or nil
  end
  Job.put('retiredQueues', table.concat(left, ' '))
  return true
end

-- Cancels the Job, and marks it so that it can only be deleted. ARGV: the cause (see LedgerRequest.BeginDeletion), and
-- the generation that the caller has seen.
function requests.BeginDeletion()
  local cause, generation = Args.text(), Args.number()
  local allowed = cause == 'REQUESTED'
    or cause == 'ABANDONED' and Job.total < 0 and not mayHaveLeader()
    or cause == 'EXPIRED' and generation == Job.generation and Job.told == generation and Clock.now >= Job.leaderUntil
  if allowed and not Submission.deleting then
    Lifecycle.fail('Cancelled')
    Job.putAll({deleting = 1, suspended = 0})
    Hints.changed = true
    return true
  end
  return false
end

return Request.reply(Submission.exists and requests[name]() and 'accepted' or 'declined')
