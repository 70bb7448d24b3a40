-- The checks with which a request begins, and the reply with which it ends (model: LedgerRules.answer).
--
-- A reply is an array of the time in microseconds, the kind of reply, and the reply's fields. The time is that of
-- Redis, or the ledger's time in the read-only scripts. Besides the replies that its script documents, a request may be
-- refused with 'absent', 'restarted' or 'notLeader'. "The view" in a reply is the array that Lifecycle.view returns.
local Args = include('args')
local Clock = include('clock')
local Grants = include('grants')
local Hints = include('hints')
local Job = include('job')
local Keys = include('keys')
local Lifecycle = include('lifecycle')

local Request = {}

-- Identifies the Redis process. It differs from Job.runId between a restart and the recovery.
Request.runId = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')

-- Writes the changed fields, publishes the hints, and returns the script's reply.
function Request.reply(...)
  Job.save()
  Hints.changed = Hints.changed or Grants.anyRemoved and Lifecycle.isQuiescent()
  Hints.publishCollected()
  return {Clock.redisMicros, ...}
end

-- Returns the reply for a Job that does not exist, with its final state if it was deleted.
function Request.absent()
  local stone = redis.call('HMGET', Keys.TOMBSTONE, 'uid', 'phase', 'reason', 'quiescent', 'suspended', 'epoch')
  local ours = stone[1] and (Args.uid == '' or stone[1] == Args.uid)
  return {
    Clock.redisMicros, 'absent',
    ours and {stone[2], stone[3], tonumber(stone[4]), tonumber(stone[5]), tonumber(stone[6])} or nil}
end

function Request.notLeader()
  return Request.reply('notLeader', Job.leaderHolder, math.max(0, Job.leaderUntil - Clock.now))
end

-- Returns true if the caller's Job does not exist. If mayNotKnow is true, an empty uid matches any Job with this name.
function Request.isJobMissing(mayNotKnow)
  return not Job.uid or (Args.uid ~= Job.uid and not (mayNotKnow and Args.uid == ''))
end

-- Makes the checks that precede every request. Returns the reply that refuses the request, or nil if it may proceed.
-- The caller may give any of these fields:
--   mayNotKnowUid  true if an empty uid is allowed
--   leaderToken    the token of a leader-only request, or 0 for no check
--   epoch          the epoch of a worker that holds leases, or 0 for no check. A worker that has not regained its
--                  leases since Redis restarted must do so first (LedgerRequest.OfHolder; model: Recovery.isBehind)
function Request.refusal(caller)
  caller = caller or {}
  if Request.isJobMissing(caller.mayNotKnowUid) then
    return Request.absent()
  elseif Job.runId ~= Request.runId then
    return {Clock.redisMicros, 'restarted'}
  end
  if Job.hasEnded() then
    -- The Job no longer grows, but its workers must stop and leave before it can be deleted.
    Job.ignoreMemoryLimit()
  end
  Clock.keepTime()
  Lifecycle.checkDeadline()
  Lifecycle.checkDrain()
  local leaderToken, epoch = caller.leaderToken or 0, caller.epoch or 0
  if leaderToken ~= 0 and leaderToken ~= Job.leaderToken then
    return Request.notLeader()
  elseif epoch ~= 0 and epoch ~= Job.epoch and Clock.isSettling() then
    return Request.reply('restarted')
  end
  return nil
end

return Request
