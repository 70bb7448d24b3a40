-- Reads the Job's state and counters without changing anything (LedgerReading.summary).
--
-- KEYS  see prelude.lua
-- ARGV  uid (ignored)
-- Returns: the time and 'none' if there is no Job. Otherwise the time, 'summary', uid, generation, spec, the view, 1 if
--          the --on-end notification was delivered, openedAt, mark, total, done, failed, leased, retries, the number of
--          uncollected results, the position of the first one, their bytes, the milliseconds left of a pause, the
--          leader, an array with each worker's id, record, number of extended leases and their end, the number of
--          cancelled dead letters, that of continuations, the hosts that are paused or left out, and the leader's
--          estimate of the time left (see JobSummary).
if not job.uid then
  return {micros, 'none'}
end
local records, workers = redis.call('HGETALL', WORKERS), {}
for i = 1, #records, 2 do
  -- Leases are read only for a worker whose heartbeat is overdue, because there may be many thousands.
  local seen = tonumber((string.match(records[i + 1], '^%d+ (%d+) '))) or now
  local count, last = 0, 0
  if now > seen + math.floor(shortLease() / 3) then
    count, last = extendedLeases(records[i])
  end
  for _, field in ipairs({records[i], records[i + 1], count, last}) do
    workers[#workers + 1] = field
  end
end
local failing = {}
Hosts.each(function(host)
  if host.leftOut or Hosts.isHeldBack(host) then
    failing[#failing + 1] = {host.name, host.leftOut and 1 or 0, host.error}
  end
end)
return {
  micros, 'summary', job.uid, job.generation, redis.call('HGET', JOB, 'spec'), view(), job.told == job.generation and 1 or 0, job.openedAt, job.mark, job.total,
  job.doneCount, dead(), redis.call('HLEN', LEASES), job.retries, job.resultsAdded - job.resultsFrom, job.resultsFrom,
  job.resultBytes, math.max(0, math.ceil((job.pausedUntil - micros) / 1000)),
  now < job.leaderUntil and job.leaderHolder or '', workers, redis.call('HLEN', CANCELLED), job.continuations, failing,
  now < job.leaderUntil and tonumber(redis.call('HGET', JOB, 'estimate')) or -1}
