-- Registers a worker (LedgerRequest.Register; model: Workers.register).
--
-- KEYS  see prelude.lua
-- ARGV  uid; worker; the worker's description (see LedgerBlobs)
-- Returns: the time, 'registered', the Job's uid, its spec (see LedgerBlobs), the view
local refused = refusal(0, true)
if refused then
  return refused
end
local worker, description = text(), text()
Hosts.arrive(descriptionIn(description, 1).host)
seen(worker, description)
return reply('registered', job.uid, redis.call('HGET', JOB, 'spec'), view())
