-- Acquires or renews the lead (LedgerRequest.Lead; model: Filling.lead).
--
-- KEYS  see prelude.lua
-- ARGV  uid; the caller's name; how long the lead should last, in milliseconds
-- Returns: the time, and then either 'leading' and the leader token, or 'notLeader', the current leader and the
--          milliseconds until its lead expires
local holder, ttl = text(), number()
local held = job.leaderToken ~= 0 and now < job.leaderUntil
if held and job.leaderHolder ~= holder then
  return notLeader()
end
if not held then
  put('leaderToken', newToken())
  put('leaderHolder', holder)
end
put('leaderUntil', now + ttl)
announceDropped()
return reply('leading', job.leaderToken)
