-- Shared functions that announce attempts which ended without an outcome, so that the run can tell its user (see
-- DiscardedWork). No rule depends on them, so the model does not have them. This file follows prelude.lua, and reads no
-- arguments.

-- Returns how long the attempt under a lease had run at a given time, or nil if it may never have started.
local function workUntil(index, lease, time)
  local SHORTEST_IN_BATCH = 2000 -- milliseconds; no prefetched item waits this long for a slot
  local millis = math.max(0, math.min(time, lease.expiresAt) - math.floor(tonumber(lease.token) / 1000))
  return not isChunk(index) and (not lease.batch or millis >= SHORTEST_IN_BATCH) and millis or nil
end

local function announceDiscard(index, lease, time, reason)
  local millis = workUntil(index, lease, time)
  if millis then
    hint('discarded 1 ' .. digits(millis) .. ' ' .. reason)
  end
end

-- A lease that a restart drops is lost only if its holder does not regain it. So those leases are counted in the Job's
-- field 'dropped', as "count milliseconds time reason", until the Job has settled.
local function dropped()
  local count, millis, time, reason = string.match(redis.call('HGET', JOB, 'dropped') or '', '^(%d+) (%d+) (%d+) (.*)$')
  return tonumber(count) or 0, tonumber(millis) or 0, tonumber(time), reason
end

local function putDropped(count, millis, time, reason)
  redis.call('HSET', JOB, 'dropped', digits(count) .. ' ' .. digits(millis) .. ' ' .. digits(time) .. ' ' .. reason)
end

local function noteDropped(index, lease, time, reason)
  local count, millis = dropped()
  local work = workUntil(index, lease, time)
  if work then
    putDropped(count + 1, millis + work, time, reason)
  end
end

local function noteRegained(index, lease)
  local count, millis, time, reason = dropped()
  local work = count > 0 and workUntil(index, lease, time)
  if work then
    putDropped(count - 1, math.max(0, millis - work), time, reason)
  end
end

local function announceDropped()
  local count, millis, _, reason = dropped()
  if count > 0 and not settling() then
    hint('discarded ' .. digits(count) .. ' ' .. digits(millis) .. ' ' .. reason)
    redis.call('HDEL', JOB, 'dropped')
  end
end
