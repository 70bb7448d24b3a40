-- Hands out items of a Job that keeps its list in the ledger (LedgerRequest.TakeListed; model: Schedule.take). An item
-- stays in the list until it has ended, and is handed out again after a short lease unless somebody is running it.
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; the number of indexes that the caller gives back, the indexes; the maximum number of items
-- Returns: the time, 'listed', an array of alternating indexes and bodies, and the milliseconds until a further item is
--          due, or -1 if the list is empty
local Args = include('args')
local Cancellations = include('cancellations')
local Clock = include('clock')
local Decimal = include('decimal')
local Histories = include('histories')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Request = include('request')
local Schedule = include('schedule')

local refused = Request.refusal()
if refused then
  return refused
elseif Job.hasList ~= 1 then
  return Request.reply('declined')
end

local MAX_BYTES = 4194304 -- the last item may exceed this

-- Returns the time before which no worker could start an item.
local function blockedUntil(index)
  local lease = Leases.of(index)
  if lease and redis.call('HGET', Keys.BACKUPS, index) == 'wanted' then
    return 0
  elseif lease then
    -- A long lease may end early.
    return math.min(lease.expiresAt, Clock.now + Job.shortLease())
  end
  return Cancellations.has(index) and 0 or Histories.of(index).notBefore
end

local function bodyOf(index)
  return redis.call('HGET', Keys.LIST, index) or string.match(redis.call('HGET', Keys.FOUND, index), '^%d+ (.*)$')
end

for _, index in ipairs(Args.texts()) do
  local time = blockedUntil(index)
  redis.call('ZADD', Keys.SCHEDULE, 'XX', time > Clock.now and Decimal.of(time) or index, index)
end

local most, taken, bytes = Args.text(), {}, 0
for _, index in ipairs(redis.call('ZRANGEBYSCORE', Keys.SCHEDULE, 0, Decimal.of(Clock.now), 'LIMIT', 0, most)) do
  local time = blockedUntil(index)
  if time > Clock.now then
    Schedule.delay(index, time)
  elseif bytes < MAX_BYTES then
    local body = bodyOf(index)
    taken[#taken + 1] = tonumber(index)
    taken[#taken + 1] = body
    bytes = bytes + #body
    Schedule.delay(index, Clock.now + Job.shortLease())
  end
end
local first = tonumber(redis.call('ZRANGEBYSCORE', Keys.SCHEDULE, 0, '+inf', 'WITHSCORES', 'LIMIT', 0, 1)[2])
return Request.reply('listed', taken, first and math.max(0, first - Clock.now) or -1)
