-- Begins a durability barrier by making a write. Once this write is durable, so are all earlier ones (see
-- docs/internals/protocol.md). The Job's barriers are counted, so that a client can detect that Redis has lost writes.
--
-- KEYS  1 a dummy counter, written and deleted if there is no Job; 2 the Job's hash
-- ARGV  'dry' to return the same reply without writing, which also works while Redis refuses writes; otherwise none
-- Returns: the server's run_id, the Job's uid (empty if there is no Job), the number of barriers begun for the Job, how
--          many of those were begun before this Redis process started, and the number of replicas online
local runId = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')
local _, replicas = string.gsub(redis.call('INFO', 'replication'), 'state=online', '')
local uid, countedBy, count, inherited =
  unpack(redis.call('HMGET', KEYS[2], 'uid', 'barriersRun', 'barriers', 'barriersInherited'))
if ARGV[1] == 'dry' then
  count = tonumber(count or 0)
  return {runId, uid or '', count + 1, countedBy == runId and tonumber(inherited) or count, replicas}
end
-- A deletion comes first, so that Redis allows the other writes even at its maxmemory.
redis.call('DEL', KEYS[1])
if uid then
  if countedBy ~= runId then
    inherited = count or 0
    redis.call('HSET', KEYS[2], 'barriersRun', runId, 'barriersInherited', inherited)
  end
  return {runId, uid, redis.call('HINCRBY', KEYS[2], 'barriers', 1), tonumber(inherited), replicas}
end
redis.call('INCR', KEYS[1])
redis.call('DEL', KEYS[1])
return {runId, '', 0, 0, replicas}
