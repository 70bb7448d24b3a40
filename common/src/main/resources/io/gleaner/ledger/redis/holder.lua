-- Refuses the request of a worker that has not regained its leases since Redis restarted, so that it does so first
-- (LedgerRequest.OfHolder; model: Recovery.isBehind). This file follows request.lua, and reads the argument after the
-- uid: the worker's epoch, or 0 for no check.
local epoch = number()
if epoch ~= 0 and epoch ~= job.epoch and settling() then
  return reply('restarted')
end
