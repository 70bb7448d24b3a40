-- The backlog: an index of the waiting items by their size, from which workers take what they have room for (model:
-- Backlogs).
--
-- The backlog only says which item a worker should claim. Grants do not depend on it, and workers add what it lacks
-- from their deliveries, so it needs no barrier. No other script updates it: it looks at leases and outcomes itself.
--
-- KEYS  23 backlog  hash: index -> entry; "body INDEX" -> body; "awaited INDEX" -> "until worker" for the worker that
--                   is making room for the item; "grown INDEX" -> when its memory last doubled; "rank" -> the highest
--                   rank; "growth" -> "until waitMillis" and the capacities of the largest workers that the leader can
--                   start
--       24 ready    sorted set, with all scores 0, of the entries that may be taken, so that each class forms a range
--       in             the order of the ranks. An entry is "class rank index cpus memory gpus millis timesOutOfMemory".
--                   The class of an item that has run out of memory ends in "+"
--       25 taken    sorted set of the other indexes, by the time at which to look at them again
--       26 sizes    hash: worker -> the amounts of its capacity, and then those of its smallest item
local Args = include('args')
local Chunks = include('chunks')
local Clock = include('clock')
local Decimal = include('decimal')
local Failures = include('failures')
local Hints = include('hints')
local Histories = include('histories')
local Hosts = include('hosts')
local Items = include('items')
local Job = include('job')
local Leases = include('leases')
local Workers = include('workers')

local Backlog = {}

local BACKLOG, READY, TAKEN, SIZES = unpack(KEYS, 23)
local MAX_REVIEWS = 500
local HOLD = math.floor(math.min(Job.leaseMillis or 0, Job.MAX_SHORT_LEASE) / 5)

local function parse(member)
  local class, rank, index, cpus, memory, gpus, millis, doublings =
      string.match(member, '^(%S+) (%d+) (%d+) (%d+) (%d+) (%d+) (%d+) (%d+)$')
  return {
    member = member, class = class, rank = tonumber(rank), index = index, millis = tonumber(millis),
    size = {tonumber(cpus), tonumber(memory), tonumber(gpus)}, doublings = tonumber(doublings)}
end

local function format(size)
  return Decimal.of(size[1]) .. ' ' .. Decimal.of(size[2]) .. ' ' .. Decimal.of(size[3])
end

local function parseNumbers(words)
  local all = {}
  for word in string.gmatch(words, '%d+') do
    all[#all + 1] = tonumber(word)
  end
  return all
end

-- Reads a size from the arguments: thousandths of CPUs, bytes of memory and thousandths of GPUs.
function Backlog.readSize()
  return {Args.number(), Args.number(), Args.number()}
end

function Backlog.fits(size, room)
  return size[1] <= room[1] and size[2] <= room[2] and size[3] <= room[3]
end

-- Returns true if an item has ended, or the Job has no such item.
function Backlog.isOver(index)
  return tonumber(index) >= (Job.total < 0 and Job.MAX_ITEMS or Job.total) or Items.isTerminal(index)
end

function Backlog.has(index)
  return redis.call('HEXISTS', BACKLOG, index) == 1
end

function Backlog.bodyOf(index)
  return redis.call('HGET', BACKLOG, 'body ' .. index)
end

-- Keeps an item from being taken until a time, by default for long enough to claim it.
function Backlog.hold(index, time)
  local member = redis.call('HGET', BACKLOG, index)
  if member then
    redis.call('ZADD', TAKEN, Decimal.of(time or Clock.now + HOLD), index)
    redis.call('ZREM', READY, member)
    -- A worker that was making room for the item can now use it for others.
    Hints.offered = redis.call('HDEL', BACKLOG, 'awaited ' .. index) == 1 or Hints.offered
  end
end

-- Removes an item that has ended, holds one that cannot start now, and makes any other ready.
function Backlog.review(index)
  local member = redis.call('HGET', BACKLOG, index)
  if not member then
    return
  end
  local wasReady = redis.call('ZREM', READY, member) == 1
  redis.call('ZREM', TAKEN, index)
  if Backlog.isOver(index) then
    redis.call('HDEL', BACKLOG, index, 'body ' .. index, 'awaited ' .. index, 'grown ' .. index)
    return
  end
  local lease, history = Leases.of(index) or Job.chunk > 0 and Leases.of(Chunks.of(index)), Histories.of(index)
  if lease and Clock.now < lease.expiresAt then
    Backlog.hold(index, math.min(lease.expiresAt, Clock.now + HOLD))
  elseif Clock.now < history.notBefore then
    Backlog.hold(index, math.min(history.notBefore, Clock.now + HOLD))
  else
    local class, middle, before = string.match(member, '^([%d/]+)%+?( .* )(%d+)$')
    local doublings = Failures.timesOutOfMemory(history.failures)
    if doublings > tonumber(before) then
      redis.call('HSET', BACKLOG, 'grown ' .. index, Decimal.of(Clock.now))
    end
    member = class .. (doublings > 0 and '+' or '') .. middle .. doublings
    redis.call('HSET', BACKLOG, index, member)
    redis.call('ZADD', READY, 0, member)
    -- An item that waits behind a similar one is no reason to wake the workers.
    Hints.offered = Hints.offered or not wasReady
      and redis.call('ZLEXCOUNT', READY, '[' .. string.match(member, '^%S+ '), '(' .. member) == 0
  end
end

function Backlog.reviewDue()
  for _, index in ipairs(redis.call('ZRANGEBYSCORE', TAKEN, '-inf', Decimal.of(Clock.now), 'LIMIT', 0, MAX_REVIEWS)) do
    Backlog.review(index)
  end
end

-- Adds items. ARGV: their number, and for each: index, body, class, size, milliseconds, rank. An item with the rank -1
-- goes last, unless it has an entry already.
function Backlog.addFromArguments()
  for _ = 1, Args.number() do
    local index, body, class = Args.text(), Args.text(), Args.text()
    local size, millis, rank = Backlog.readSize(), Args.text(), Args.number()
    local old = redis.call('HGET', BACKLOG, index)
    if not Backlog.isOver(index) and not (old and rank < 0) then
      local highest = tonumber(redis.call('HGET', BACKLOG, 'rank')) or -1
      rank = rank < 0 and highest + 1 or rank
      local member = string.format('%s %012.0f %s %s %s 0', class, rank, index, format(size), millis)
      redis.call('HSET', BACKLOG, index, member, 'body ' .. index, body, 'rank', Decimal.of(math.max(highest, rank)))
      if not old or redis.call('ZREM', READY, old) == 1 then
        Backlog.review(index)
      end
    end
  end
end

-- Returns the first ready entry in a range of READY, and removes the ended items before it.
local function first(from, to)
  while true do
    local member = redis.call('ZRANGEBYLEX', READY, from, to, 'LIMIT', 0, 1)[1]
    local entry = member and parse(member)
    if not entry or not Backlog.isOver(entry.index) then
      return entry
    end
    Backlog.review(entry.index)
  end
end

-- Returns the next ready entry of the same class, or nil. '!' sorts just after the space that ends a class.
function Backlog.after(entry)
  return first('(' .. entry.member, '(' .. entry.class .. '!')
end

-- Returns the first ready entry of each class.
function Backlog.heads()
  local heads, entry = {}, first('-', '+')
  while entry do
    heads[#heads + 1] = entry
    entry = first('(' .. entry.class .. '!', '+')
  end
  return heads
end

function Backlog.countOf(class)
  return redis.call('ZLEXCOUNT', READY, '[' .. class .. ' ', '(' .. class .. '!')
end

function Backlog.count()
  return redis.call('ZCARD', READY) + redis.call('ZCARD', TAKEN)
end

-- Records that a worker is making room for an item, and returns true, unless another worker is.
function Backlog.await(index, worker)
  local time, other = string.match(redis.call('HGET', BACKLOG, 'awaited ' .. index) or '0 ', '^(%d+) (.*)$')
  if other ~= worker and Clock.now < tonumber(time) then
    return false
  end
  redis.call('HSET', BACKLOG, 'awaited ' .. index, Decimal.of(Clock.now + Job.shortLease()) .. ' ' .. worker)
  return true
end

-- Records a worker's size. A new worker removes the sizes of those that have left.
function Backlog.putWorker(worker, capacity, least)
  local value = format(capacity) .. ' ' .. format(least)
  if redis.call('HGET', SIZES, worker) ~= value then
    redis.call('HSET', SIZES, worker, value)
    for _, id in ipairs(redis.call('HKEYS', SIZES)) do
      if not Workers.seenAt(id) then
        redis.call('HDEL', SIZES, id)
      end
    end
  end
end

local workers

-- Returns the id, host, capacity and smallest item of each worker that takes items now.
function Backlog.workers()
  if not workers then
    workers = {}
    local fields = redis.call('HGETALL', SIZES)
    for i = 1, #fields, 2 do
      local id, amounts = fields[i], parseNumbers(fields[i + 1])
      local host = Hosts.takesItems(id) and Hosts.get(Workers.describe(id).host)
      if host then
        workers[#workers + 1] = {id = id, host = host, capacity = {unpack(amounts, 1, 3)}, least = {unpack(amounts, 4)}}
      end
    end
  end
  return workers
end

-- Records which workers the leader can start. ARGV: how long an item waits for one; their number; their capacities.
function Backlog.allowGrowthFromArguments()
  local waitMillis = Args.text()
  local words = {Decimal.of(Clock.now + Job.shortLease()), waitMillis}
  for _ = 1, Args.number() do
    local capacity = Backlog.readSize()
    words[#words + 1] = format(capacity)
  end
  redis.call('HSET', BACKLOG, 'growth', table.concat(words, ' '))
end

-- Returns the most memory that a new worker could have for an item, or 0 if the item should not wait for one. The
-- result is rounded down to a multiple of a quarter of the stated memory. So if Slurm refuses a size, the next request
-- is clearly smaller, and a few requests find the limit.
local function memoryOfNewWorker(entry)
  local growth = parseNumbers(redis.call('HGET', BACKLOG, 'growth') or '0 0')
  local grownAt = tonumber(redis.call('HGET', BACKLOG, 'grown ' .. entry.index)) or 0
  if Clock.now >= growth[1] or Clock.now - grownAt >= growth[2] then
    return 0
  end
  local most = 0
  for i = 3, #growth, 3 do
    most = Backlog.fits(entry.size, {unpack(growth, i, i + 2)}) and math.max(most, growth[i + 1]) or most
  end
  return most - most % math.max(1, math.floor(entry.size[2] / 4))
end

local function doubled(entry)
  return {entry.size[1], entry.size[2] * 2 ^ entry.doublings, entry.size[3]}
end

function Backlog.canHold(worker, entry)
  return Backlog.fits(entry.size, worker.capacity) and Backlog.fits(worker.least, doubled(entry))
end

-- Returns the room to reserve for an item. Its memory doubles each time that it has run out, up to the most that is on
-- offer: the given amount, or that of a worker that runs or could be started.
function Backlog.sizeOf(entry, memory)
  local size = doubled(entry)
  if entry.doublings > 0 then
    local most = math.max(memory, memoryOfNewWorker(entry))
    for _, other in ipairs(Backlog.workers()) do
      if Backlog.canHold(other, entry) and not Hosts.isHeldBack(other.host) then
        most = math.max(most, other.capacity[2])
      end
    end
    size[2] = math.min(size[2], most)
  end
  return size
end

function Backlog.clear()
  redis.call('DEL', BACKLOG, READY, TAKEN)
end

return Backlog
