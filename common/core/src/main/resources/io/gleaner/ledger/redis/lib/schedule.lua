-- When the unfinished items of a submitted Job can next be given to a worker (model: Schedule). A Job that keeps its
-- list in the ledger has all of them here, so this is its queue. Any other has only those that have waited for a retry.
--
-- The score of an item is a time in milliseconds, or else its index, which is lower than any time.
local Decimal = include('decimal')
local Job = include('job')
local Keys = include('keys')

local Schedule = {}

-- Makes an item of the list due at once. Its body may be left out if Keys.FOUND has it.
function Schedule.add(index, body)
  redis.call('ZADD', Keys.SCHEDULE, index, index)
  if body then
    redis.call('HSET', Keys.LIST, index, body)
  end
end

function Schedule.delay(index, time)
  if Job.layout == Job.SUBMITTED_LAYOUT then
    redis.call('ZADD', Keys.SCHEDULE, Decimal.of(time), index)
  end
end

function Schedule.endDelay(index)
  if Job.layout == Job.SUBMITTED_LAYOUT then
    redis.call('ZADD', Keys.SCHEDULE, 'XX', index, index)
  end
end

-- Forgets an item that has ended.
function Schedule.remove(index)
  if Job.layout == Job.SUBMITTED_LAYOUT then
    redis.call('ZREM', Keys.SCHEDULE, index)
  end
  if Job.hasList == 1 then
    redis.call('HDEL', Keys.LIST, index)
  end
end

return Schedule
