-- Reads the Job's state and counters without changing anything (LedgerReading.summary).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid (ignored)
-- Returns: the time and 'none' if there is no Job. Otherwise the time, 'summary', uid, generation, spec, the view, 1 if
--          the --on-end notification was delivered, openedAt, mark, total, done, failed, leased, retries, the number of
--          uncollected results, the position of the first one, their bytes, the milliseconds left of a pause, the
--          leader, an array with each worker's id, record, number of extended leases, their end and number of chunks,
--          the number of cancelled dead letters, that of continuations, the hosts that are paused or left out, the
--          leader's estimate of the time left, the number of items that wait by themselves, their lowest indexes, the
--          number of stuck items, createdAt, endedAt and the submission (see JobSnapshot).
local Bulk = include('bulk')
local Clock = include('clock')
local EndedItems = include('ended-items')
local Grants = include('grants')
local Hosts = include('hosts')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Lifecycle = include('lifecycle')
local Submission = include('submission')
local Waits = include('waits')

local MAX_INDEXES = 1000 -- SoloWaiters.MAX_INDEXES

-- Returns the indexes, as numbers, of those items that have neither ended nor been cancelled.
local function unfinishedAmong(indexes)
  local hasEnded, isCancelling = #indexes > 0 and EndedItems.among(indexes), Bulk.hmget(Keys.CANCELLING, indexes)
  local unfinished = {}
  for i, index in ipairs(indexes) do
    if not hasEnded[i] and not isCancelling[i] then
      unfinished[#unfinished + 1] = tonumber(index)
    end
  end
  return unfinished
end

if not Job.uid then
  return {Clock.micros, 'none'}
end
local records, workers = redis.call('HGETALL', Keys.WORKERS), {}
for i = 1, #records, 2 do
  -- Leases are read only for a worker whose heartbeat is overdue, because there may be many thousands.
  local seen = tonumber((string.match(records[i + 1], '^%d+ (%d+) '))) or Clock.now
  local count, last = 0, 0
  if Clock.now > seen + math.floor(Job.shortLease() / 3) then
    count, last = Grants.extendedLeases(records[i])
  end
  local chunks = Job.chunk > 0 and Grants.countChunks(records[i]) or 0
  for _, field in ipairs({records[i], records[i + 1], count, last, chunks}) do
    workers[#workers + 1] = field
  end
end
local failing = {}
Hosts.each(function(host)
  if host.leftOut or Hosts.isHeldBack(host) then
    failing[#failing + 1] = {host.name, host.leftOut and 1 or 0, Hosts.isOnTrial(host) and 1 or 0, host.error}
  end
end)
local solo, stuck = unfinishedAmong(Waits.soloIndexes()), unfinishedAmong(Waits.stuckIndexes())
table.sort(solo)
local hasLeader = Clock.now < Job.leaderUntil
local spec = redis.call('HGET', Keys.JOB, 'spec')
local told = Job.told == Job.generation and 1 or 0
local leased, cancelled = redis.call('HLEN', Keys.LEASES), redis.call('HLEN', Keys.CANCELLED)
local uncollected = Job.resultsAdded - Job.resultsFrom
local pauseMillis = math.max(0, math.ceil((Job.pausedUntil - Clock.micros) / 1000))
local leader = hasLeader and Job.leaderHolder or ''
local estimate = hasLeader and tonumber(redis.call('HGET', Keys.JOB, 'estimate')) or -1
return {
  Clock.micros, 'summary', Job.uid, Job.generation, spec, Lifecycle.view(), told, Job.openedAt, Job.mark, Job.total,
  Job.doneCount, Items.deadCount(), leased, Job.retries, uncollected, Job.resultsFrom, Job.resultBytes, pauseMillis,
  leader, workers, cancelled, Job.continuations, failing, estimate, #solo,
  {unpack(solo, 1, math.min(#solo, MAX_INDEXES))}, #stuck, Lifecycle.createdAt(), Lifecycle.endedAt(),
  Submission.describe()}
