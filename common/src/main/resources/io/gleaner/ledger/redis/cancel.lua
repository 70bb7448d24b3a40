-- Asks for items to be cancelled (LedgerRequest.Cancel; model: Cancelling.cancel). The ledger does not have the items'
-- bodies, so it only marks them. A marked item becomes a dead letter through the worker that runs or next claims it, or
-- through the leader (BuryCancelled).
--
-- KEYS  see prelude.lua
-- ARGV  uid; the number of indexes, the indexes
-- Returns: the time, 'cancelling', the state of each item (see ItemState), the view. Nothing is marked if the Job has
--          ended or an index is unknown.
local function stateOf(index)
  if redis.call('HEXISTS', DEAD, index) == 1 then
    return redis.call('HEXISTS', CANCELLED, index) == 1 and 'CANCELLED' or 'FAILED'
  elseif tonumber(index) < 0 or tonumber(index) >= MAX_ITEMS then
    return 'UNKNOWN'
  elseif terminal(index) then
    return 'DONE'
  end
  local lease = leaseOf(index) or job.chunk > 0 and leaseOf(chunkOf(index))
  if lease and now < lease.expiresAt then
    return 'RUNNING'
  end
  -- The mark lags behind the queue, so an item beyond it may have been granted already.
  return (tonumber(index) < math.max(job.mark, job.total) or historyOf(index) ~= NO_HISTORY) and 'WAITING' or 'UNKNOWN'
end

local indexes, states, allowed = texts(), {}, not ended()
for i, index in ipairs(indexes) do
  states[i] = stateOf(index)
  allowed = allowed and states[i] ~= 'UNKNOWN'
end
for i, index in ipairs(indexes) do
  if allowed and (states[i] == 'RUNNING' or states[i] == 'WAITING') then
    redis.call('HSET', CANCELLING, index, 1)
    -- The holder of a running item learns of the mark from its next heartbeat, which this notification brings forward.
    changed = changed or states[i] == 'RUNNING'
    if states[i] == 'WAITING' and historyOf(index) ~= NO_HISTORY then
      freed[#freed + 1] = index
    end
  end
end
return reply('cancelling', states, view())
