-- Lets a worker without room for more waiting retries run some of them early, unless the failures look like an outage
-- (model: EarlyRetries).
--
-- Each item whose first attempt fails adds one to the Job's debt, and each success pays one off, down to zero. The debt
-- is stored as the doneCount at which it will be paid, so a success writes nothing.
local Job = include('job')
local Keys = include('keys')

local EarlyRetries = {}

function EarlyRetries.firstAttemptFailed()
  if Job.layout == Job.SUBMITTED_LAYOUT then
    Job.put('debtPaidAt', math.max(Job.debtPaidAt, Job.doneCount) + 1)
  end
end

-- Returns true if a claim may skip its item's retry delay. An item that has asked to wait keeps its delay.
function EarlyRetries.allow(claim)
  return Job.layout == Job.SUBMITTED_LAYOUT and math.max(0, Job.debtPaidAt - Job.doneCount) < claim.earlyBelow
    and redis.call('HEXISTS', Keys.REFUNDS, 'waited ' .. claim.index) == 0
end

return EarlyRetries
