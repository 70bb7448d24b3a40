-- Decides whether an item that asks to wait pauses its Job or waits by itself (model: Waits).
--
-- The field "waited INDEX" of Keys.REFUNDS is "count doneCount": how often the item has asked with successes of other
-- items in between, and how many items were done when it last asked.
local Clock = include('clock')
local Decimal = include('decimal')
local Hints = include('hints')
local Histories = include('histories')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Schedule = include('schedule')
local Workers = include('workers')

local Waits = {}

local SOLO_FROM = 3
local MAX_GIVING_WAY = 900 -- each of them is a parked delivery, of which a worker holds 1,000
local MAX_EXTRA_MILLIS = 600000
local IDLE_PER_BUSY = 4 -- keeps slow attempts of solo items from filling the slots

-- Returns the range of the members of Keys.WAITERS of one kind. '!' sorts just after the space.
local function range(kind)
  return '(' .. kind, '(' .. kind .. '!'
end

local function size(kind)
  return redis.call('ZLEXCOUNT', Keys.WAITERS, range(kind))
end

local function indexes(kind)
  local all = redis.call('ZRANGEBYLEX', Keys.WAITERS, range(kind))
  for i = 1, #all do
    all[i] = string.sub(all[i], #kind + 2)
  end
  return all
end

-- Returns the indexes of the items that have asked twice since the last success, in no particular order.
function Waits.stuckIndexes()
  return indexes('stuck')
end

-- Returns the indexes of the items that wait by themselves, in no particular order.
function Waits.soloIndexes()
  return indexes('solo')
end

-- Records a failure's request to wait, if it has one, and pauses the Job unless the item waits by itself. Returns the
-- least milliseconds for which the item stays back, and true if it waits by itself.
function Waits.ask(commit, attemptMillis)
  local index, pause = commit.index, commit.pauseMillis
  redis.call('ZREM', Keys.WAITERS, 'away ' .. index, 'stuck ' .. index)
  if pause == 0 then
    return 0, false
  end
  local count, done = string.match(redis.call('HGET', Keys.REFUNDS, 'waited ' .. index) or '0 -1', '^(%d) (%S+)$')
  local repeated = tonumber(done) == Job.doneCount
  count = math.min(SOLO_FROM, tonumber(count) + (repeated and 0 or 1))
  redis.call('HSET', Keys.REFUNDS, 'waited ' .. index, Decimal.of(count) .. ' ' .. Decimal.of(Job.doneCount))
  if repeated then
    redis.call('ZADD', Keys.WAITERS, '0', 'stuck ' .. index)
  end
  if count == SOLO_FROM then
    -- The slots of all workers are estimated from those of this one.
    local slots = math.max(1, Workers.describe(commit.worker).slots * redis.call('HLEN', Keys.WORKERS))
    -- Together, these items start about as often as those of a paused Job: once for each slot and pause.
    redis.call('ZADD', Keys.WAITERS, '0', 'solo ' .. index)
    local round = math.floor(math.max(pause, IDLE_PER_BUSY * attemptMillis) * size('solo') / slots)
    local extra = math.min(math.max(0, round - pause), MAX_EXTRA_MILLIS)
    return pause + math.floor(extra / 2) + math.floor(extra * commit.jitter / 1000), true
  end
  -- Workers start the items of chunks and batches without asking, so they must hear of the pause.
  Hints.changed = Hints.changed or Clock.micros >= Job.pausedUntil
  Job.put('pausedUntil', math.max(Job.pausedUntil, Clock.micros + pause * 1000))
  if not repeated then
    return 0, false
  end
  -- Only the outcomes of other items can tell a bad item from an outage. Free slots do not help them, because a rate
  -- or their resources may let only one item start before the next pause.
  local away = size('away')
  local unfinished = math.max(Job.mark, Job.total) - Job.doneCount - Items.deadCount()
  if away >= MAX_GIVING_WAY or unfinished - size('solo') - away <= 1 then
    return 0, false
  end
  return pause + math.min(2 * pause * (1 + away), MAX_EXTRA_MILLIS), false
end

-- Returns how long a failed item stays back, given what Waits.ask has returned and its retry delay.
function Waits.delay(index, millis, isSolo, retryDelay)
  if not isSolo and millis > 0 then
    redis.call('ZADD', Keys.WAITERS, '0', 'away ' .. index)
  end
  return math.max(millis, retryDelay)
end

-- Lets the items that have given way start again, because an item has succeeded.
function Waits.endGivingWay()
  if Job.pausedUntil == 0 then
    return
  end
  redis.call('ZREMRANGEBYLEX', Keys.WAITERS, range('stuck'))
  for _, index in ipairs(indexes('away')) do
    redis.call('ZREM', Keys.WAITERS, 'away ' .. index)
    local history = Histories.of(index)
    if history.notBefore > Clock.now then
      Histories.put(index, history, {notBefore = Clock.now})
      Schedule.endDelay(index)
    end
    Hints.free(index)
  end
end

return Waits
