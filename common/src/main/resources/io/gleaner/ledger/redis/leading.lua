-- Handles the requests that only the leader may send (LedgerRequest.OfLeader). Each has a function below, named after
-- its class.
--
-- KEYS  see prelude.lua
-- ARGV  uid; the leader token; the request's name; then the arguments documented at the request's function
-- Returns: the time, and then the reply documented at the function, or 'accepted' if none is
local refused = refusal(number(), false)
if refused then
  return refused
end
local requests = {}

-- Replaces the Job's spec (model: Filling.amend). ARGV: the new spec.
-- Returns 'taken' and the unchanged spec if the lease duration, the setting for backup attempts or the chunk size would
-- change.
function requests.Amend()
  local spec = text()
  local numbers = numbersIn(spec)
  for _, field in ipairs({'leaseMillis', 'speculate', 'chunk'}) do
    if numbers[field] ~= job[field] then
      return reply('taken', redis.call('HGET', JOB, 'spec'))
    end
  end
  -- Notify the workers of a new rate, so that those waiting under the old rate ask again.
  changed = changed or numbers.step ~= job.step
  putSpec(spec, numbers)
  endIfOver()
end

-- Gives up the lead.
function requests.StepDown()
  putAll({leaderHolder = '', leaderToken = 0, leaderUntil = 0})
end

-- Advances the mark, below which the broker has confirmed every item (model: Filling.filled). ARGV: mark, digest.
function requests.Filled()
  local mark, digest = number(), text()
  if mark > job.mark and job.total < 0 then
    put('mark', mark)
    redis.call('HSET', JOB, 'digest', digest)
  end
end

-- Records that the input has ended (model: Filling.seal). ARGV: the number of input items.
-- Returns 'sealRefused', the mark and the Job's total if that number differs from the mark.
function requests.Seal()
  local total = number()
  if total ~= job.mark then
    return reply('sealRefused', job.mark, job.total)
  end
  -- In a sealed Job the mark is the end of the input, and the total also counts the items found since, so it is set
  -- only once.
  if job.total < 0 then
    put('total', total)
    -- Notify the workers, because commits with found items wait for the seal.
    changed = true
    endIfOver()
  end
end

-- Returns the reply 'busy' if the Job has ended and cannot be reopened yet, and otherwise nil.
local function refusalToReopen()
  local workers = 0
  for _, worker in ipairs(redis.call('HKEYS', WORKERS)) do
    -- An expired registration does not count, because that worker died without leaving.
    workers = workers + (live(worker) and 1 or 0)
  end
  return ended() and (workers > 0 or not quiescent()) and reply('busy', workers) or nil
end

local function reopen()
  putAll({phase = 'ACTIVE', reason = '', generation = job.generation + 1, epoch = job.epoch + 1, openedAt = now})
  changed = true
end

-- Lets the input continue at the mark, and reopens the Job if it has ended (model: Retrying.unseal).
-- Returns 'sealRefused', the mark and the total if the Job has found items; or 'busy' and the number of live workers.
function requests.Unseal()
  if job.total > job.mark then
    return reply('sealRefused', job.mark, job.total)
  end
  local busy = refusalToReopen()
  if busy then
    return busy
  end
  put('total', -1)
  if ended() then
    reopen()
  end
end

-- Stores the leader's estimate of the time left, which no rule depends on. ARGV: milliseconds.
function requests.Estimate()
  redis.call('HSET', JOB, 'estimate', text())
end

-- Records that the --on-end notification of this generation was delivered (model: JobEnd.told).
function requests.Told()
  if ended() then
    put('told', job.generation)
  end
end

-- Suspends or resumes the Job. ARGV: 1 to suspend, 0 to resume.
function requests.Suspend()
  local suspended = number()
  if suspended ~= job.suspended or job.draining == 1 then
    putAll({suspended = suspended, draining = 0})
    changed = true
  end
end

-- Stops granting items, and suspends the Job once those that run have ended.
function requests.Drain()
  if job.suspended == 0 and job.draining == 0 then
    put('draining', 1)
    changed = true
    checkDrain()
  end
end

-- Does nothing, because refusal() has already checked the deadline.
function requests.CheckDeadline() end

-- Publishes a message about scaling, and stores nothing. ARGV: the message (see ScaleMessage).
function requests.Announce()
  hint('scale ' .. text())
end

-- Records whether more hosts are starting (model: Hosts.expect). ARGV: 1 if they are.
function requests.ExpectHosts()
  if text() == '1' then
    Hosts.watch()
    put('expectedUntil', -1)
  else
    put('expectedUntil', 0)
    Hosts.announce()
  end
end

-- Gives every host another chance, and restarts the waits of items for a better host (model: Hosts.forget).
function requests.ForgetHosts()
  if job.failureLimit > 0 then
    Hosts.each(Hosts.clear)
    for _, index in ipairs(redis.call('HKEYS', PLACEMENTS)) do
      local place = Placements.of(index)
      place.waitUntil = 0
      Placements.put(index, place)
    end
    putAll({failureLimit = Hosts.FIRST_FAILURE_LIMIT, expectedUntil = 0})
  end
end

-- Ends the Job as failed. ARGV: the reason.
function requests.Fail()
  fail(text())
end

-- Records that attempts which this worker releases or loses are refunded (model: Refunds.excuse). ARGV: worker, reason.
function requests.Excuse()
  local worker, reason = text(), text()
  redis.call('HSET', REFUNDS, 'worker ' .. worker, reason)
end

-- Ends the leases of a dead worker and deregisters it (model: Workers.revoke).
-- ARGV: worker; the reason, or an empty text; 1 if its attempts are refunded.
-- Returns 'revoked' and the indexes that the worker held, in ascending order.
function requests.Revoke()
  local MAX_HINTS = 1000 -- items without a hint are claimed again when their leases would have expired
  local worker, held = text(), {}
  givenCause = {reason = text(), refund = text() == '1'}
  eachLease(function(index, lease)
    local backup = backupOf(index)
    if backup and (lease.worker == worker or backup.worker == worker) then
      held[#held + 1] = tonumber(index)
      loseOneOfTwo(index, lease, backup, lease.worker ~= worker, now)
    elseif lease.worker == worker then
      held[#held + 1] = tonumber(index)
      lose(index, lease, now, 0)
      if #freed < MAX_HINTS then
        freed[#freed + 1] = index
      end
    end
  end)
  -- Remove the worker last, because lose() reads its slot count to decide whether other items may be to blame.
  forget(worker)
  table.sort(held)
  return reply('revoked', held)
end

-- Deletes collected results (model: Collecting.discard). ARGV: the position before which results are deleted.
function requests.Discard()
  -- The results of a chunk are one value, which stays until all of them are collected.
  local gone, from, weight = valuesBefore(number())
  if gone > 0 then
    redis.call('LTRIM', RESULTS, gone, -1)
    redis.call('LTRIM', RESULT_HEADS, gone, -1)
    put('resultsFrom', from)
    put('resultBytes', job.resultBytes - weight)
    put('resultValues', job.resultValues - gone)
    if job.resultValues > 0 then
      announceResults()
    end
  end
end

-- Moves dead letters to the items to republish, and reopens the Job if it has ended (model: Retrying). The
-- cancellation of an item that is not a dead letter yet is withdrawn.
-- ARGV: the number of indexes (0 for all dead letters), the indexes.
-- Returns 'retrying', the indexes moved and 1 if the Job was reopened; or 'busy' and the number of live workers.
function requests.Retry()
  local busy = refusalToReopen()
  if busy then
    return busy
  end
  local asked = texts()
  if #asked == 0 then
    redis.call('DEL', CANCELLING)
    asked = redis.call('HKEYS', DEAD)
    table.sort(asked, function(a, b) return tonumber(a) < tonumber(b) end)
  end
  local moved = {}
  for _, index in ipairs(asked) do
    forgetCancelling(index)
    local letter = redis.call('HGET', DEAD, index)
    if letter then
      redis.call('HDEL', DEAD, index)
      redis.call('HDEL', CANCELLED, index)
      redis.call('HSET', REPUBLISH, index, (struct.unpack('>I4c0', letter)))
      -- Record the Job's latest token, so that a holder of an older grant cannot regain the item after a Redis restart.
      putHistory(index, NO_HISTORY, {token = digits(job.lastToken)})
      moved[#moved + 1] = tonumber(index)
    end
  end
  -- A Job with no unfinished items must not be reopened, because no commit would ever end it again.
  local itemsLeft = job.total < 0 or job.doneCount + dead() < job.total
  local reopened = ended() and itemsLeft and (#moved > 0 or job.phase == 'FAILED')
  if reopened then
    reopen()
  end
  return reply('retrying', moved, reopened and 1 or 0)
end

-- Returns true if the leader may make a dead letter of an item, because no worker can be running it.
local function isIdle(index)
  return not (ended() or settling() or leaseOf(index) or job.chunk > 0 and leaseOf(chunkOf(index)))
end

local function buryAsLeader(index, body, reason)
  if job.chunk > 0 and not isLoose(chunkOf(index)) then
    endChunk(chunkOf(index), nil)
  end
  buryIdle(index, body, '', reason)
  -- A run does not end while its Job is suspended.
  if ended() then
    put('suspended', 0)
  end
end

-- Makes dead letters of cancelled items that no worker holds (model: Cancelling.bury). ARGV: the number of items, and
-- for each: index, body.
function requests.BuryCancelled()
  for _ = 1, number() do
    local index, body = text(), text()
    if isIdle(index) and isCancelling(index) then
      buryAsLeader(index, body)
    end
  end
end

-- Ends the expired lease of an item or chunk, which a claim would do if any worker had room for it.
local function loseIfExpired(index)
  local lease = leaseOf(index)
  if lease and now >= math.max(lease.expiresAt, (backupOf(index) or lease).expiresAt) then
    lose(index, lease, lease.expiresAt, 0)
  end
end

-- Makes dead letters of items of the backlog that no worker holds (model: Backlogs.bury). ARGV: the number of items,
-- and for each: index, reason.
function requests.BuryUnfit()
  for _ = 1, number() do
    local index, reason = text(), text()
    if Backlog.has(index) and not (Backlog.isOver(index) or ended() or settling()) then
      loseIfExpired(index)
      if job.chunk > 0 then
        loseIfExpired(chunkOf(index))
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
  if text() == '1' then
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
-- milliseconds and stated size of the first ones; and the id and capacity of each worker on a host that is not left out.
function requests.ReadBacklog()
  local SAMPLE = 16 -- Backlog.SAMPLE
  Backlog.reviewDue()
  local classes, workers = {}, {}
  for i, head in ipairs(Backlog.heads()) do
    local sample, entry = {}, head
    while entry and #sample < SAMPLE do
      local size = Backlog.sizeOf(entry, entry.size[2])
      sample[#sample + 1] = {tonumber(entry.index), size[1], size[2], size[3], entry.millis, unpack(entry.size)}
      entry = Backlog.after(entry)
    end
    classes[i] = {Backlog.countOf(head.class), sample}
  end
  for _, worker in ipairs(Backlog.workers()) do
    workers[#workers + 1] = Hosts.isUsable(worker.host) and {worker.id, unpack(worker.capacity)} or nil
  end
  return reply('backlog', Backlog.count(), classes, workers)
end

-- Removes items that the broker has confirmed from the items to republish. ARGV: the number of indexes, the indexes.
function requests.Republished()
  for _, index in ipairs(texts()) do
    redis.call('HDEL', REPUBLISH, index)
  end
end

-- Deletes the Job, and leaves a tombstone with its final state for workers that reconnect later (model:
-- Recovery.delete).
function requests.Delete()
  local TOMBSTONE_SECONDS = 86400 -- longer than any worker is expected to stay disconnected
  local phase, reason, quiet, suspended, epoch = unpack(view())
  redis.call('DEL', unpack(KEYS))
  redis.call(
    'HSET', TOMBSTONE, 'uid', job.uid, 'phase', phase, 'reason', reason, 'quiescent', quiet, 'suspended', suspended,
    'epoch', digits(epoch))
  redis.call('EXPIRE', TOMBSTONE, TOMBSTONE_SECONDS)
  changes, changed, returned = {}, true, false
end

return requests[text()]() or reply('accepted')
