-- Upgrades a Job of release 0.7.0 or earlier from layout 8 to layout 11. Keys, arguments and result: see
-- lib/upgrade.lua.
--
-- Only the number changes, which makes the workers and coordinators of those releases refuse the Job. It is not changed
-- under a connected one, whose running items would be lost. Leases need not expire first, because they stay valid.
local Upgrade = include('upgrade')

local refused = Upgrade.refusal()
if refused and refused[1] ~= 'heard' then
  return refused
end

-- After a deletion, Redis allows writes even at its maxmemory, where the Job must still be opened to be deleted.
redis.call('DEL', Upgrade.PENDING)
redis.call('HSET', Upgrade.JOB, 'layout', 11)
return {'done'}
