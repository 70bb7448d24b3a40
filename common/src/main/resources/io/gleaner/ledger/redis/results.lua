-- Reads waiting results; changes nothing (LedgerReading.results).
-- ARGV  position of the first one wanted, in how many bytes
-- Returns 'all' or 'some', number of the first, an array of values, each a result or those of a chunk; or 'lost', how many are not there that should be:
--         whoever deletes a list behind our back must not make anybody believe that all results were seen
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
  -- Those of a chunk are one value.
  from, at = valuesBefore(first)
end
first = at
repeat
  -- As many as fill the answer, by their mean size: of large ones each that is read is copied several times.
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
