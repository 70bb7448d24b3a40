-- Reads uncollected results without changing anything (LedgerReading.results).
--
-- KEYS  see prelude.lua
-- ARGV  uid (ignored); the position of the first result wanted; the maximum size in bytes, which the first value may
--       exceed
-- Returns: the time, 'all' (or 'some' if more results remain), the position of the first result, and an array of
--          values, each with one result or those of a chunk. If a list of results was changed from outside, returns the
--          time, 'lost' and the number of missing values, so that the reader does not believe that it has seen every
--          result.
local MOST = 100

local first, bytes = number(), number()
local results = {}
if not job.uid then
  return {micros, 'all', first, results}
end
local held = job.resultValues
for _, list in ipairs({RESULTS, RESULT_HEADS}) do
  local lost = held - redis.call('LLEN', list)
  if lost ~= 0 then
    return {micros, 'lost', lost}
  end
end
local from, size, at = 0, 0, job.resultsFrom
if held == job.resultsAdded - job.resultsFrom then
  at = math.max(at, first)
  from = at - job.resultsFrom
else
  -- Positions and list indexes differ, because all results of a chunk share one value.
  from, at = valuesBefore(first)
end
first = at
repeat
  -- Read only as many values as should fill the reply, judging by their mean size, because each value read is copied
  -- several times.
  local count = math.max(1, math.min(MOST, math.floor((bytes - size) * held / math.max(1, job.resultBytes))))
  local chunk = redis.call('LRANGE', RESULTS, digits(from), digits(from + count - 1))
  for _, result in ipairs(chunk) do
    if size > 0 and size + #result > bytes then
      return {micros, 'some', first, results}
    end
    size = size + #result
    results[#results + 1] = result
  end
  from = from + #chunk
until #chunk == 0 or size >= bytes
return {micros, from < held and 'some' or 'all', first, results}
