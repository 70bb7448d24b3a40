-- Lists the grants whose handlers each worker may still be running. A grant can stay listed after its lease has ended.
local Clock = include('clock')
local Keys = include('keys')
local Leases = include('leases')

local Grants = {}

Grants.anyRemoved = false -- true if this script has removed a grant, which may have made the Job quiescent

-- Lists a grant, and returns its member of GRANTS.
function Grants.add(worker, index, token)
  local member = worker .. ' ' .. index .. ' ' .. token
  redis.call('ZADD', Keys.GRANTS, '0', member) -- Redis would have to format a number
  return member
end

-- Removes one grant from the worker's list.
function Grants.remove(worker, index, token)
  if redis.call('ZREM', Keys.GRANTS, worker .. ' ' .. index .. ' ' .. token) == 1 then
    Grants.anyRemoved = true
  end
end

-- Returns a worker's members of GRANTS.
function Grants.of(worker)
  return redis.call('ZRANGEBYLEX', Keys.GRANTS, '[' .. worker .. ' ', '(' .. worker .. '!')
end

-- Returns how many chunks a worker holds the lease of. Their indexes are negative, and '.' sorts just after '-'.
function Grants.countChunks(worker)
  local count = 0
  for _, member in ipairs(redis.call('ZRANGEBYLEX', Keys.GRANTS, '[' .. worker .. ' -', '(' .. worker .. ' .')) do
    count = count + redis.call('HEXISTS', Keys.LEASES, string.match(member, ' (%S+) %d+$'))
  end
  return count
end

-- Returns the lease and the index of a member of GRANTS, or nil unless that grant has an extended lease.
function Grants.extendedLeaseOf(member)
  local index, token = string.match(member, ' (%S+) (%d+)$')
  local lease = Leases.of(index)
  return lease and lease.extended and lease.token == token and lease or nil, index
end

-- Returns how many extended leases of a worker have not expired, and when the last one does (model:
-- ExtendedLeases.of).
function Grants.extendedLeases(worker)
  local count, last = 0, 0
  for _, member in ipairs(Grants.of(worker)) do
    local lease = Grants.extendedLeaseOf(member)
    if lease and Clock.now < lease.expiresAt then
      count, last = count + 1, math.max(last, lease.expiresAt)
    end
  end
  return count, last
end

return Grants
