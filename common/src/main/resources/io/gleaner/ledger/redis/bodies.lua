-- Reads dead letters, items that wait to be republished, or found items, without changing anything. The reply's size is
-- limited, because values can be large and Redis disconnects a subscribed client whose output buffer grows too much.
--
-- KEYS  see prelude.lua
-- ARGV  uid (ignored); 'd' for dead letters, 'r' for items to republish or 'f' for found items; the maximum size in
--       bytes, which the first value may exceed; the number of indexes; the indexes
-- Returns: the time, 'bodies', how many of the indexes were processed, and a list with the index and value of each one
--          that exists
local hash, bytes, count = ({d = DEAD, r = REPUBLISH, f = FOUND})[text()], number(), number()
local found, size = {}, 0
for i = 1, count do
  local index = text()
  local value = redis.call('HGET', hash, index)
  size = size + (value and #value or 0)
  if size > bytes and i > 1 then
    return {micros, 'bodies', i - 1, found}
  end
  if value then
    found[#found + 1] = index
    found[#found + 1] = value
  end
end
return {micros, 'bodies', count, found}
