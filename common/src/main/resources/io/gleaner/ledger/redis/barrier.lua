-- Writes, always: what is answered behind this write is answered behind all that was written before (docs/internals/protocol.md).
-- Stands alone, without the prelude.
-- KEYS  1 a counter for when there is no Job, 2 the Job's hash
-- Returns the server's run_id, the Job's uid (empty if there is none), and how many barriers of it were begun, and how many of
--         these before this run of the server; then how many replicas are online
local SECONDS = 60 -- this counter means nothing, and nobody would delete it

local runId = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')
local _, replicas = string.gsub(redis.call('INFO', 'replication'), 'state=online', '')
local uid, countedBy, count, inherited = unpack(redis.call('HMGET', KEYS[2], 'uid', 'barriersRun', 'barriers', 'barriersInherited'))
if uid then
  if countedBy ~= runId then
    inherited = count or 0
    redis.call('HSET', KEYS[2], 'barriersRun', runId, 'barriersInherited', inherited)
  end
  return {runId, uid, redis.call('HINCRBY', KEYS[2], 'barriers', 1), tonumber(inherited), replicas}
end
redis.call('INCR', KEYS[1])
redis.call('EXPIRE', KEYS[1], SECONDS)
return {runId, '', 0, 0, replicas}
