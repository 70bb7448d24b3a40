-- The entries of the backlog that may be taken, by class and rank (model: LedgerState.ready).
--
-- KEYS  24 ready   sorted set with all scores 0, so that each class forms a range in the order of the ranks. A member
--                  is "class rank index cpus memory gpus millis timesOutOfMemory". The class of an item that has run
--                  out of memory ends in "+"
--       27 firsts  cache of the first member of each class, after a prefix that sorts by rank and index
local Caches = include('caches')

local ReadyItems = {}

local READY, FIRSTS = KEYS[24], KEYS[27]
local PREFIX_LENGTH = 22

local function prefixed(member)
  local rank, index = string.match(member, '^%S+ (%d+) (%d+)')
  return rank .. string.rep('0', PREFIX_LENGTH - #rank - #index) .. index .. member
end

-- Returns the bound after a member's class. '!' sorts just after the space that ends a class.
local function endOfClass(member)
  return '(' .. string.match(member, '^%S+') .. '!'
end

function ReadyItems.parse(member)
  local class, rank, index, cpus, memory, gpus, millis, doublings =
      string.match(member, '^(%S+) (%d+) (%d+) (%d+) (%d+) (%d+) (%d+) (%d+)$')
  return {
    member = member, class = class, rank = tonumber(rank), index = index, millis = tonumber(millis),
    size = {tonumber(cpus), tonumber(memory), tonumber(gpus)}, doublings = tonumber(doublings)}
end

-- Returns up to `count` members that follow a member in its class.
function ReadyItems.after(member, count)
  return redis.call('ZRANGEBYLEX', READY, '(' .. member, endOfClass(member), 'LIMIT', 0, count)
end

-- Adds a member, and returns true if it is the first of its class.
function ReadyItems.add(member)
  redis.call('ZADD', READY, '0', member)
  local first, second = unpack(ReadyItems.after(string.match(member, '^%S+'), 2))
  if first == member and Caches.exists(FIRSTS) then
    redis.call('ZADD', FIRSTS, '0', prefixed(member))
    if second then
      redis.call('ZREM', FIRSTS, prefixed(second))
    end
  end
  return first == member
end

-- Removes a member, and returns true if it was ready.
function ReadyItems.remove(member)
  if redis.call('ZREM', READY, member) == 0 then
    return false
  elseif redis.call('ZREM', FIRSTS, prefixed(member)) == 1 and Caches.exists(FIRSTS) then
    local following = ReadyItems.after(member, 1)[1]
    if following then
      redis.call('ZADD', FIRSTS, '0', prefixed(following))
    end
  end
  return true
end

-- Returns the first member of each class in the order of the classes, at the cost of one command for each.
function ReadyItems.firstsByClass()
  local firsts, from = {}, '-'
  repeat
    local member = redis.call('ZRANGEBYLEX', READY, from, '+', 'LIMIT', 0, 1)[1]
    firsts[#firsts + 1], from = member, member and endOfClass(member)
  until not member
  return firsts
end

-- Returns the first member of each class in the order of the ranks.
function ReadyItems.firstsByRank()
  local firsts = redis.call('ZRANGEBYLEX', FIRSTS, '-', '+')
  if #firsts == 0 then
    for i, member in ipairs(ReadyItems.firstsByClass()) do
      firsts[i] = prefixed(member)
    end
    if #firsts > 1 then
      Caches.create(FIRSTS, firsts)
      firsts = redis.call('ZRANGEBYLEX', FIRSTS, '-', '+')
    end
  end
  for i = 1, #firsts do
    firsts[i] = string.sub(firsts[i], PREFIX_LENGTH + 1)
  end
  return firsts
end

function ReadyItems.countOf(class)
  return redis.call('ZLEXCOUNT', READY, '(' .. class, endOfClass(class))
end

function ReadyItems.count()
  return redis.call('ZCARD', READY)
end

function ReadyItems.clear()
  redis.call('DEL', READY, FIRSTS)
end

return ReadyItems
