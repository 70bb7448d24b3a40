-- Gives the lead back.
-- KEYS[2] meta
-- ARGV[1] the leader's token
-- Returns {}
if redis.call('HGET', KEYS[2], 'token') == ARGV[1] then
  redis.call('HDEL', KEYS[2], 'holder', 'ends')
end
return {}
