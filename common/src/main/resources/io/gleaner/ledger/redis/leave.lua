-- Deregisters a worker, unless the Job has ended and is not yet quiescent (LedgerRequest.Leave; model: Workers.leave).
--
-- KEYS  see prelude.lua
-- ARGV  uid; worker
-- Returns: the time, 'left' or 'notQuiescent', the view
if ended() and not quiescent() then
  return reply('notQuiescent', view())
end
local worker = text()
for _, member in ipairs(grantsOf(worker)) do
  disown(member)
end
forget(worker)
return reply('left', view())
