-- The items that handlers add to a running Job (model: FoundItems). The item whose handler added them is their finder.
local Chunks = include('chunks')
local Decimal = include('decimal')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Schedule = include('schedule')

local FoundItems = {}

-- Appends the items that an item has found to the Job, and returns the first new index (model: FoundItems.register).
function FoundItems.register(index, found)
  local first = Job.total
  for i, body in ipairs(found) do
    redis.call('HSET', Keys.FOUND, Decimal.of(first + i - 1), index .. ' ' .. body)
    if Job.hasList == 1 then
      Schedule.add(Decimal.of(first + i - 1))
    end
  end
  redis.call('HSET', Keys.FOUND, 'by ' .. index, Decimal.of(first) .. ' ' .. #found .. ' ' .. #found)
  Job.put('total', first + #found)
  return first
end

-- Deletes the body of a found item that is done. With the last item of a finder, the finder's entry is deleted too
-- (model: FoundItems.done).
function FoundItems.forget(index)
  local value = redis.call('HGET', Keys.FOUND, index)
  if not value then
    return
  end
  local finder = 'by ' .. string.match(value, '^%d+')
  local range, left = string.match(redis.call('HGET', Keys.FOUND, finder), '^(%d+ %d+) (%d+)$')
  redis.call('HDEL', Keys.FOUND, index)
  if left == '1' then
    redis.call('HDEL', Keys.FOUND, finder)
  else
    redis.call('HSET', Keys.FOUND, finder, range .. ' ' .. Decimal.of(left - 1))
  end
end

local MOST_TOLD = 8388608 -- FoundItems.MOST_TOLD
local told = 0

-- Answers the claim of a finished item. The answer lists any unfinished items that it found, because the
-- worker that committed it may have died before publishing them (model: FoundItems.claim). Redis disconnects a
-- subscribed client with 32 MB of pending output, so once a reply has MOST_TOLD bytes of such items, further finders
-- must be claimed again.
function FoundItems.claimTerminal(index)
  local range = Job.total > Job.mark and redis.call('HGET', Keys.FOUND, 'by ' .. index)
  if not range then
    return {'terminal'}
  elseif told >= MOST_TOLD then
    return {'notYet', 0}
  end
  local first, count = string.match(range, '^(%d+) (%d+)')
  local outcome = {'finder'}
  for i = tonumber(first), first + count - 1 do
    local value = redis.call('HGET', Keys.FOUND, Decimal.of(i))
    if value and not Items.isTerminal(Decimal.of(i)) then
      outcome[#outcome + 1] = i
      outcome[#outcome + 1] = string.sub(value, #index + 2)
      told = told + #value
    end
  end
  return #outcome > 1 and outcome or {'terminal'}
end

-- Returns true if an item of this chunk has found items that are not done yet.
function FoundItems.hasFinder(chunk)
  for index = Chunks.firstItem(chunk), Job.total > Job.mark and Chunks.firstItem(chunk) + Job.chunk - 1 or -1 do
    if redis.call('HEXISTS', Keys.FOUND, 'by ' .. Decimal.of(index)) == 1 then
      return true
    end
  end
  return false
end

return FoundItems
