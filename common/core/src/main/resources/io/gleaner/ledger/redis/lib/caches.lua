-- Sorted sets that are computed from other keys in order to spare requests a search. All their scores are 0.
--
-- The scripts keep a cache exact, so the model has none. It expires after a few seconds, and is computed again when a
-- request needs it.
local Bulk = include('bulk')

local Caches = {}

local LIFETIME_SECONDS = 5

function Caches.exists(key)
  return redis.call('ZCARD', key) > 0
end

function Caches.create(key, members)
  local scored = {}
  for i, member in ipairs(members) do
    scored[2 * i - 1], scored[2 * i] = '0', member
  end
  Bulk.zadd(key, scored)
  redis.call('EXPIRE', key, LIFETIME_SECONDS)
end

return Caches
