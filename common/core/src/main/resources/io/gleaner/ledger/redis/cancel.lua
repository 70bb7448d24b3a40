-- Asks for items to be cancelled (LedgerRequest.Cancel; model: Cancelling.cancel). The ledger does not have the items'
-- bodies, so it only marks them. A marked item becomes a dead letter through the worker that runs or next claims it, or
-- through the leader (BuryCancelled).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; the number of indexes, the indexes; whether to mark them even if the Job has ended
-- Returns: the time, 'cancelling', the state of each item (see ItemState), the view. Nothing is marked if an index is
--          unknown.
local Args = include('args')
local Chunks = include('chunks')
local Clock = include('clock')
local Hints = include('hints')
local Histories = include('histories')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Request = include('request')
local Schedule = include('schedule')

local refused = Request.refusal()
if refused then
  return refused
end

local function stateOf(index)
  if redis.call('HEXISTS', Keys.DEAD, index) == 1 then
    return redis.call('HEXISTS', Keys.CANCELLED, index) == 1 and 'CANCELLED' or 'FAILED'
  elseif tonumber(index) < 0 or tonumber(index) >= Job.MAX_ITEMS then
    return 'UNKNOWN'
  elseif Items.isTerminal(index) then
    return 'DONE'
  end
  local lease = Leases.of(index) or Job.chunk > 0 and Leases.of(Chunks.of(index))
  if lease and Clock.now < lease.expiresAt then
    return 'RUNNING'
  end
  -- The mark lags behind the queue, so an item beyond it may have been granted already.
  local known = tonumber(index) < math.max(Job.mark, Job.total) or Histories.of(index) ~= Histories.NONE
  return known and 'WAITING' or 'UNKNOWN'
end

local indexes, states = Args.texts(), {}
local allowed = Args.flag() or not Job.hasEnded()
for i, index in ipairs(indexes) do
  states[i] = stateOf(index)
  allowed = allowed and states[i] ~= 'UNKNOWN'
end
for i, index in ipairs(indexes) do
  if allowed and (states[i] == 'RUNNING' or states[i] == 'WAITING') then
    redis.call('HSET', Keys.CANCELLING, index, 1)
    -- The holder of a running item learns of the mark from its next heartbeat, which this notification brings forward.
    Hints.changed = Hints.changed or states[i] == 'RUNNING'
    if states[i] == 'WAITING' and Histories.of(index) ~= Histories.NONE then
      Schedule.endDelay(index)
      Hints.free(index)
    end
  end
end
return Request.reply('cancelling', states, Lifecycle.view())
