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

-- Stores the whole list, which seals the Job and ends the submitter's lead. ARGV: the number of items, the items, their
-- fingerprint, and the note of their ColumnRecord or an empty text.
local function storeList()
  local items, fingerprint, columns = Args.texts(), Args.text(), Args.text()
  local bodies, scores = {}, {}
  for i, body in ipairs(items) do
    local index = Decimal.of(i - 1)
    bodies[2 * i - 1], bodies[2 * i], scores[2 * i - 1], scores[2 * i] = index, body, index, index
  end
  if #items > 0 then
    redis.call('HSET', Keys.LIST, unpack(bodies))
    redis.call('ZADD', Keys.SCHEDULE, unpack(scores))
  end
  if columns ~= '' then
    redis.call('HSET', Keys.PIECES, 'items/columns', '0 0 ' .. columns)
  end
  Job.putAll({
    hasList = 1, mark = #items, total = #items, fingerprint = fingerprint, leaderHolder = '', leaderToken = 0,
    leaderUntil = 0})
  Hints.changed = true
  Lifecycle.endIfOver()
end

-- Creates the Job unless it exists, and stores its list if that is given. Until then the caller has the lead. ARGV: the
-- uid of the new Job, its spec, the milliseconds for which to keep it after its end or -1, its parameters, 1 if its end
-- needs a callback, the caller's name, the milliseconds of the lead, and 1 if the arguments of storeList follow.
-- Returns as open.lua does, and 'taken' for any Job with another uid. A repeated request is 'declined' once the Job's
-- deletion has begun, because whoever does that may be about to remove its entry from the index.
if name == 'Submit' then
  local uid, spec, keepMillis, parameters = Args.text(), Args.text(), Args.number(), Args.text()
  local needsCallback, holder, leadMillis, hasList = Args.flag(), Args.text(), Args.number(), Args.flag()
  local created = not Job.uid
  if created and redis.call('HGET', Keys.TOMBSTONE, 'uid') == uid then
    return {Clock.redisMicros, 'declined'}
  elseif created then
    Spec.createJob(uid, spec, Request.runId)
    Job.putAll({
      layout = Job.SUBMITTED_LAYOUT, queues = 0, keepMillis = keepMillis, parameters = parameters,
      callbackUntil = needsCallback and Clock.now or 0, leaderToken = Clock.newToken(), leaderHolder = holder,
      leaderUntil = Clock.now + leadMillis})
  elseif Job.uid ~= uid then
    return {Clock.redisMicros, 'taken', redis.call('HGET', Keys.JOB, 'spec')}
  else
    local refused = Request.refusal({mayNotKnowUid = true}) or Submission.deleting and Request.reply('declined')
    if refused then
      return refused
    end
  end
  if hasList and Job.total < 0 then
    storeList()
  end
  return Request.reply(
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

local function claimEnd(holder, millis, failures, error)
  Job.putAll({
    endGeneration = Job.generation, endHolder = holder, endClaimedUntil = Clock.now + millis, endFailures = failures})
  if Job.layout == Job.SUBMITTED_LAYOUT then
    local since = holder == Submission.endHolder and Submission.endClaimedAt or Clock.now
    Job.putAll({endClaimedAt = holder == '' and 0 or since, endError = error})
  end
end

-- Stores the fingerprint of a list that is in the queue. ARGV: the fingerprint.
function requests.Fingerprint()
  local fingerprint = Args.text()
  Job.put('fingerprint', fingerprint)
  return true
end

-- Reserves the Job's ends for workers with a callback, one of which is ready for a while. ARGV: milliseconds.
function requests.OfferCallback()
  local millis = Args.number()
  if Job.layout == Job.SUBMITTED_LAYOUT then
    Job.put('callbackUntil', math.max(Submission.callbackUntil, Clock.now + millis))
    return true
  end
  return false
end

-- Takes or renews the right to act on the Job's end. ARGV: generation, the caller's name, milliseconds, and 1 if the
-- caller has a callback.
function requests.ClaimEnd()
  local generation, holder, millis, hasCallback = Args.number(), Args.text(), Args.number(), Args.flag()
  local isDue = generation == Job.generation and Job.told ~= generation and not Submission.isHidden()
  local mayTake = Clock.now >= Submission.endClaimedUntil and Lifecycle.isQuiescent()
    and (hasCallback or Submission.callbackUntil == 0)
  if isDue and (mayTake or Submission.endHolder == holder) then
    claimEnd(holder, millis, Submission.endFailures, Submission.endError)
    return true
  end
  return false
end

-- Ends the caller's claim, and allows the next one only after a delay. ARGV: generation, the caller's name,
-- milliseconds, the error.
function requests.PostponeEnd()
  local generation, holder, millis, error = Args.number(), Args.text(), Args.number(), Args.text()
  if generation == Job.generation and Submission.endHolder == holder then
    claimEnd('', millis, Submission.endFailures + 1, error)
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

-- Gives the Job the id of new queues, unless it has some or a list. ARGV: the leader token, which was read above.
-- The lead must be unexpired, as for Retry in leading.lua, so that a worker finds the queues if the caller dies.
function requests.OpenQueues()
  if Submission.deleting or Clock.now >= Job.leaderUntil then
    return false
  elseif Submission.queues == 0 and Job.hasList == 0 then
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
