-- Reads all of a hash, or one field of it, and the store's version.
-- KEYS[1] objects, workers or events, KEYS[2] meta
-- ARGV[1] the field; empty for all
-- Returns {version, value...}
local value = redis.call('HGET', KEYS[1], ARGV[1])
local found = ARGV[1] == '' and redis.call('HVALS', KEYS[1]) or value and {value} or {}
table.insert(found, 1, redis.call('HGET', KEYS[2], 'version') or '0')
return found
