-- Handles the requests that only the leader may send (LedgerRequest.OfLeader). Each has a function below, named after
-- its class.
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; the leader token; the request's name; then the arguments documented at the request's function
-- Returns: the time, and then the reply documented at the function, or 'accepted' if none is
local Args = include('args')
local Backlog = include('backlog')
local Backups = include('backups')
local Cancellations = include('cancellations')
local Chunks = include('chunks')
local Clock = include('clock')
local DeadLetters = include('dead-letters')
local Decimal = include('decimal')
local EndedItems = include('ended-items')
local Hints = include('hints')
local Histories = include('histories')
local Hosts = include('hosts')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Losses = include('losses')
local Placements = include('placements')
local ReadyItems = include('ready-items')
local Refunds = include('refunds')
local Request = include('request')
local ResultHeads = include('result-heads')
local ResultList = include('result-list')
local Schedule = include('schedule')
local Spec = include('spec')
local Submission = include('submission')
local WorkerSizes = include('worker-sizes')
local Workers = include('workers')

local leaderToken = Args.number()
local refused = Request.refusal({leaderToken = leaderToken})
if refused then
  return refused
end
local requests = {}

-- Replaces the Job's spec (model: Filling.amend). ARGV: the new spec.
-- Returns 'taken' and the unchanged spec if the lease duration, the setting for backup attempts or the chunk size would
-- change.
function requests.Amend()
  local spec = Args.text()
  local numbers = Spec.numbersIn(spec)
  for _, field in ipairs({'leaseMillis', 'speculate', 'chunk'}) do
    if numbers[field] ~= Job[field] then
      return Request.reply('taken', redis.call('HGET', Keys.JOB, 'spec'))
    end
  end
  -- The hint makes the workers send a heartbeat, whose reply has the new settings.
  Hints.changed = Hints.changed or spec ~= redis.call('HGET', Keys.JOB, 'spec')
  Spec.put(spec, numbers)
  Lifecycle.endIfOver()
end

-- Changes only the rate, which is the spec's last field. ARGV: the microseconds between two starts.
function requests.SetRate()
  local step = Args.number()
  local field = struct.pack('>i8', step)
  local spec = redis.call('HGET', Keys.JOB, 'spec'):sub(1, -#field - 1) .. field
  Hints.changed = Hints.changed or step ~= Job.step
  Spec.put(spec, {step = step})
end

-- Gives up the lead.
function requests.StepDown()
  Job.putAll({leaderHolder = '', leaderToken = 0, leaderUntil = 0})
end

-- Marks items as done before the Job is filled (model: Filling.keep). ARGV: a bitmap of the items.
function requests.Keep()
  local bitmap = Args.text()
  local begun = Job.mark + Job.doneCount + Items.deadCount() + redis.call('HLEN', Keys.LEASES) > 0
  if not begun and Job.total < 0 and not Job.hasEnded() then
    redis.call('SETRANGE', Keys.DONE, 0, bitmap)
    Job.put('doneCount', redis.call('BITCOUNT', Keys.DONE))
  end
end

-- Advances the mark, below which the broker has confirmed every item (model: Filling.filled). ARGV: mark, digest.
function requests.Filled()
  local mark, digest = Args.number(), Args.text()
  if mark > Job.mark and Job.total < 0 then
    Job.put('mark', mark)
    redis.call('HSET', Keys.JOB, 'digest', digest)
  end
end

-- Records that the input has ended (model: Filling.seal). ARGV: the number of input items.
-- Returns 'sealRefused', the mark and the Job's total if that number differs from the mark; or 'absent' for a submitted
-- Job that is being deleted.
function requests.Seal()
  local total = Args.number()
  if Submission.deleting then
    return Request.reply('absent')
  elseif total ~= Job.mark then
    return Request.reply('sealRefused', Job.mark, Job.total)
  end
  -- In a sealed Job the mark is the end of the input, and the total also counts the items found since, so it is set
  -- only once.
  if Job.total < 0 then
    Job.put('total', total)
    -- Notify the workers, because commits with found items wait for the seal.
    Hints.changed = true
    Lifecycle.endIfOver()
  end
end

-- Returns the reply 'busy' if the Job has ended and cannot be reopened yet, and otherwise nil.
local function refusalToReopen()
  local workers = 0
  for _, worker in ipairs(redis.call('HKEYS', Keys.WORKERS)) do
    -- An expired registration does not count, because that worker died without leaving.
    workers = workers + (Workers.isLive(worker) and 1 or 0)
  end
  return Job.hasEnded() and (workers > 0 or not Lifecycle.isQuiescent()) and Request.reply('busy', workers) or nil
end

local function reopen()
  Job.put('createdAt', Lifecycle.createdAt())
  Job.putAll({
    phase = 'ACTIVE', reason = '', generation = Job.generation + 1, epoch = Job.epoch + 1, openedAt = Clock.now})
  Hints.changed = true
end

-- Lets the input continue at the mark, and reopens the Job if it has ended (model: Retrying.unseal).
-- Returns 'sealRefused', the mark and the total if the Job has found items; or 'busy' and the number of live workers.
function requests.Unseal()
  if Job.total > Job.mark then
    return Request.reply('sealRefused', Job.mark, Job.total)
  end
  local busy = refusalToReopen()
  if busy then
    return busy
  end
  Job.put('total', -1)
  if Job.hasEnded() then
    reopen()
  end
end

-- Stores the leader's estimate of the time left, which no rule depends on. ARGV: milliseconds.
function requests.Estimate()
  local millis = Args.text()
  redis.call('HSET', Keys.JOB, 'estimate', millis)
end

-- Records that the --on-end notification of this generation was delivered (model: JobEnd.told).
function requests.Told()
  if Job.hasEnded() then
    Job.put('told', Job.generation)
  end
end

-- Moves the time of a complete Job's end to now (model: JobEnd.renew).
function requests.RenewEnd()
  if Job.phase == 'COMPLETE' then
    Job.put('endedAt', Clock.now)
  end
end

-- Suspends or resumes the Job. ARGV: 1 to suspend, 0 to resume.
function requests.Suspend()
  local suspended = Args.number()
  if suspended ~= Job.suspended or Job.draining == 1 then
    Job.putAll({suspended = suspended, draining = 0})
    Hints.changed = true
  end
end

-- Stops granting items, and suspends the Job once those that run have ended.
function requests.Drain()
  if Job.suspended == 0 and Job.draining == 0 then
    Job.put('draining', 1)
    Hints.changed = true
    Lifecycle.checkDrain()
  end
end

-- Does nothing, because Request.refusal has already checked the deadline.
function requests.CheckDeadline() end

-- Publishes a message about scaling, and stores nothing. ARGV: the message (see ScaleMessage).
function requests.Announce()
  local message = Args.text()
  Hints.publish('scale ' .. message)
end

-- Records whether more hosts are starting (model: Hosts.expect). ARGV: 1 if they are.
function requests.ExpectHosts()
  local more = Args.flag()
  if more then
    Hosts.watch()
    Job.put('expectedUntil', -1)
  else
    Job.put('expectedUntil', 0)
    Hosts.announce()
  end
end

-- Gives every host another chance, and restarts the waits of items for a better host (model: Hosts.forget).
function requests.ForgetHosts()
  if Job.failureLimit > 0 then
    Hosts.each(Hosts.clear)
    for _, index in ipairs(redis.call('HKEYS', Keys.PLACEMENTS)) do
      local place = Placements.of(index)
      place.waitUntil = 0
      Placements.put(index, place)
    end
    Job.putAll({failureLimit = Hosts.FIRST_FAILURE_LIMIT, expectedUntil = 0})
  end
end

-- Ends the Job as failed. ARGV: the reason.
function requests.Fail()
  local reason = Args.text()
  Lifecycle.fail(reason)
end

-- Records that attempts which this worker releases or loses are refunded (model: Refunds.excuse). ARGV: worker, reason.
function requests.Excuse()
  local worker, reason = Args.text(), Args.text()
  redis.call('HSET', Keys.REFUNDS, 'worker ' .. worker, reason)
end

-- Ends the leases of a dead worker and deregisters it (model: Workers.revoke).
-- ARGV: worker; the reason, or an empty text; 1 if its attempts are refunded.
-- Returns 'revoked' and the indexes that the worker held, in ascending order.
function requests.Revoke()
  local MAX_HINTS = 1000 -- items without a hint are claimed again when their leases would have expired
  local worker, held = Args.text(), {}
  Refunds.givenCause = {reason = Args.text(), refund = Args.flag()}
  Leases.each(function(index, lease)
    local backup = Leases.backupOf(index)
    if backup and (lease.worker == worker or backup.worker == worker) then
      held[#held + 1] = tonumber(index)
      Backups.loseOne(index, lease, backup, lease.worker ~= worker, Clock.now)
    elseif lease.worker == worker then
      held[#held + 1] = tonumber(index)
      Losses.lose(index, lease, Clock.now, 0)
      if #Hints.freed < MAX_HINTS then
        Hints.free(index)
      end
    end
  end)
  -- Remove the worker last, because Losses.lose reads its slot count to decide whether other items may be to blame.
  Workers.forget(worker)
  table.sort(held)
  return Request.reply('revoked', held)
end

-- Deletes collected results (model: Collecting.discard). ARGV: the position before which results are deleted.
function requests.Discard()
  local position = Args.number()
  -- The results of a chunk are one value, which stays until all of them are collected.
  local gone, from, weight = ResultHeads.valuesBefore(position)
  if gone > 0 then
    redis.call('LTRIM', Keys.RESULTS, gone, -1)
    redis.call('LTRIM', Keys.RESULT_HEADS, gone, -1)
    Job.put('resultsFrom', from)
    Job.put('resultBytes', Job.resultBytes - weight)
    Job.put('resultValues', Job.resultValues - gone)
    if Job.resultValues > 0 then
      ResultList.announce()
    end
  end
end

-- Moves dead letters to the list or the items to republish, and reopens the Job if it has ended (model: Retrying). The
-- cancellation of an item that is not a dead letter yet is withdrawn.
-- ARGV: the number of indexes (0 for all dead letters), the indexes.
-- Returns 'retrying', the indexes moved and 1 if the Job was reopened; or 'busy' and the number of live workers.
-- A submitted Job is 'declined' if it has neither queues nor a list. It needs an unexpired lead, under which the caller
-- has written its entry in the index: a worker that has seen no leader may have taken an earlier entry out.
function requests.Retry()
  local lacksQueues = Submission.queues == 0 and Job.hasList == 0
  if Submission.exists and leaderToken ~= 0 and Clock.now >= Job.leaderUntil then
    return Request.notLeader()
  elseif Submission.exists and (leaderToken == 0 or Submission.deleting or lacksQueues) then
    return Request.reply('declined')
  end
  local busy = refusalToReopen()
  if busy then
    return busy
  end
  local asked = Args.texts()
  if #asked == 0 then
    redis.call('DEL', Keys.CANCELLING)
    asked = redis.call('HKEYS', Keys.DEAD)
    table.sort(asked, function(a, b) return tonumber(a) < tonumber(b) end)
  end
  local moved = {}
  for _, index in ipairs(asked) do
    Cancellations.forget(index)
    local letter = redis.call('HGET', Keys.DEAD, index)
    if letter then
      redis.call('HDEL', Keys.DEAD, index)
      redis.call('HDEL', Keys.CANCELLED, index)
      local body = struct.unpack('>I4c0', letter)
      if Job.hasList == 1 then
        Schedule.add(index, body)
      else
        redis.call('HSET', Keys.REPUBLISH, index, body)
      end
      Histories.forget(index) -- A Job of an earlier release may still have the item's waits.
      -- Record the Job's latest token, so that a holder of an older grant cannot regain the item after a Redis restart.
      Histories.put(index, Histories.NONE, {token = Decimal.of(Job.lastToken)})
      moved[#moved + 1] = tonumber(index)
    end
  end
  -- A Job with no unfinished items must not be reopened, because no commit would ever end it again.
  local itemsLeft = Job.total < 0 or Job.doneCount + Items.deadCount() < Job.total
  local reopened = Job.hasEnded() and itemsLeft and (#moved > 0 or Job.phase == 'FAILED')
  if reopened then
    reopen()
  end
  return Request.reply('retrying', moved, reopened and 1 or 0)
end

-- Returns true if the leader may make a dead letter of an item, because no worker can be running it.
local function isIdle(index)
  return not (Job.hasEnded() or Clock.isSettling() or Leases.of(index) or Job.chunk > 0 and Leases.of(Chunks.of(index)))
end

local function buryAsLeader(index, body, reason)
  if Job.chunk > 0 and not Chunks.isLoose(Chunks.of(index)) then
    Losses.endChunk(Chunks.of(index), nil)
  end
  DeadLetters.buryIdle(index, body, '', reason)
  -- A run does not end while its Job is suspended.
  if Job.hasEnded() then
    Job.put('suspended', 0)
  end
end

-- Makes dead letters of cancelled items that no worker holds (model: Cancelling.bury). ARGV: the number of items, and
-- for each: index, body.
function requests.BuryCancelled()
  for _ = 1, Args.number() do
    local index, body = Args.text(), Args.text()
    if isIdle(index) and Cancellations.has(index) then
      buryAsLeader(index, body)
    end
  end
end

-- Makes a dead letter of an item that must not start (model: Cancelling.reject). ARGV: index, body, reason.
function requests.Reject()
  local index, body, reason = Args.text(), Args.text(), Args.text()
  if (Job.total < 0 or tonumber(index) < Job.total) and not Items.isTerminal(index) and isIdle(index) then
    buryAsLeader(index, body, reason)
  end
end

-- Makes a dead letter of a done item (model: Cancelling.retract). ARGV: index, body, the start of its attempt, reason.
function requests.Retract()
  local index, body, startedAt, reason = Args.text(), Args.text(), Args.number(), Args.text()
  if redis.call('GETBIT', Keys.DONE, index) == 1 then
    redis.call('SETBIT', Keys.DONE, index, '0')
    Job.put('doneCount', Job.doneCount - 1)
    DeadLetters.buryDone(index, body, startedAt, reason)
    Lifecycle.reviewCompletion()
  end
end

-- Ends the expired lease of an item or chunk, which a claim would do if any worker had room for it.
local function loseIfExpired(index)
  local lease = Leases.of(index)
  if lease and Clock.now >= math.max(lease.expiresAt, (Leases.backupOf(index) or lease).expiresAt) then
    Losses.lose(index, lease, lease.expiresAt, 0)
  end
end

-- Makes dead letters of items of the backlog that no worker holds (model: Backlogs.bury). ARGV: the number of items,
-- and for each: index, reason.
function requests.BuryUnfit()
  for _ = 1, Args.number() do
    local index, reason = Args.text(), Args.text()
    if Backlog.has(index) and not (EndedItems.has(index) or Job.hasEnded() or Clock.isSettling()) then
      loseIfExpired(index)
      if Job.chunk > 0 then
        loseIfExpired(Chunks.of(index))
      end
      if isIdle(index) then
        buryAsLeader(index, Backlog.bodyOf(index), reason)
      end
      Backlog.review(index)
    end
  end
end

-- Adds items to the backlog. ARGV: 1 to empty it first; the items (see backlog.lua).
function requests.AddToBacklog()
  local replace = Args.flag()
  if replace then
    Backlog.clear()
  end
  Backlog.addFromArguments()
end

-- Lets items that have run out of memory wait for a larger worker. ARGV: see backlog.lua.
function requests.AllowGrowth()
  Backlog.allowGrowthFromArguments()
end

-- Describes the backlog (model: Backlogs.read).
-- Returns 'backlog'; the number of its items; for each class an array of the number of ready items and the index, size,
-- milliseconds and stated size of the first ones; and the id and capacity of each worker on a host that is not left
-- out.
function requests.ReadBacklog()
  local SAMPLE = 16 -- Backlog.SAMPLE
  Backlog.reviewDue()
  local classes, workers = {}, {}
  for _, member in ipairs(ReadyItems.firstsByClass()) do
    local first = ReadyItems.parse(member)
    local sample, entry = {}, first
    if Backlog.removeIfEnded(first) then
      entry = Backlog.after(first, SAMPLE)
    end
    while entry and #sample < SAMPLE do
      local size = Backlog.sizeOf(entry, entry.size[2])
      sample[#sample + 1] = {tonumber(entry.index), size[1], size[2], size[3], entry.millis, unpack(entry.size)}
      entry = Backlog.after(entry, SAMPLE)
    end
    classes[#classes + 1] = #sample > 0 and {entry and ReadyItems.countOf(first.class) or #sample, sample} or nil
  end
  local isLeftOut = {}
  Hosts.each(function(host) isLeftOut[host.name] = not Hosts.isUsable(host) end)
  for _, worker in ipairs(WorkerSizes.all()) do
    workers[#workers + 1] = not isLeftOut[worker.hostName] and {worker.id, unpack(worker.range.capacity)} or nil
  end
  return Request.reply('backlog', Backlog.count(), classes, workers)
end

-- Removes items that the broker has confirmed from the items to republish. ARGV: the number of indexes, the indexes.
function requests.Republished()
  for _, index in ipairs(Args.texts()) do
    redis.call('HDEL', Keys.REPUBLISH, index)
  end
end

-- Deletes the Job, and leaves a tombstone with its final state for workers that reconnect later (model:
-- Recovery.delete). A submitted Job is 'declined' until its deletion has begun and its queues are gone.
function requests.Delete()
  if Submission.exists and not (Submission.deleting and Submission.queues == 0 and #Submission.retiredQueues == 0) then
    return Request.reply('declined')
  end
  local TOMBSTONE_SECONDS = 86400 -- longer than any worker is expected to stay disconnected
  local phase, reason, quiet, suspended, epoch = unpack(Lifecycle.view())
  Job.delete()
  redis.call(
    'HSET', Keys.TOMBSTONE, 'uid', Job.uid, 'phase', phase, 'reason', reason, 'quiescent', quiet,
    'suspended', suspended, 'epoch', Decimal.of(epoch))
  redis.call('EXPIRE', Keys.TOMBSTONE, TOMBSTONE_SECONDS)
  Hints.changed = true
end

local name = Args.text()
return requests[name]() or Request.reply('accepted')
