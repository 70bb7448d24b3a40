-- Refuses the request if the Job is missing or has another uid, or if Redis has restarted. This file follows
-- prelude.lua in the scripts whose callers already know the Job's uid, and reads no further arguments.
local refused = refusal(0, false)
if refused then
  return refused
end
