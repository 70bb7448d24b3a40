-- Reads the Job's state and counters without changing anything (LedgerReading.summary).
--
-- KEYS  see prelude.lua
-- ARGV  uid (ignored)
-- Returns: the time and 'none' if there is no Job. Otherwise the time, 'summary', uid, generation, spec, the view, 1 if
--          the --on-end notification was delivered, openedAt, mark, total, done, failed, leased, retries, the number of
--          uncollected results, the position of the first one, their bytes, the milliseconds left of a pause, the
--          leader, an array of alternating worker ids and records, and the number of cancelled dead letters (see
--          JobSummary).
if not job.uid then
  return {micros, 'none'}
end
return {
  micros, 'summary', job.uid, job.generation, redis.call('HGET', JOB, 'spec'), view(), job.told == job.generation and 1 or 0, job.openedAt, job.mark, job.total,
  job.doneCount, dead(), redis.call('HLEN', LEASES), job.retries, job.resultsAdded - job.resultsFrom, job.resultsFrom,
  job.resultBytes, math.max(0, math.ceil((job.pausedUntil - micros) / 1000)),
  now < job.leaderUntil and job.leaderHolder or '', redis.call('HGETALL', WORKERS), redis.call('HLEN', CANCELLED)}
