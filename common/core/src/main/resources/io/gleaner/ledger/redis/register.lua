-- Registers a worker (LedgerRequest.Register; model: Workers.register).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; worker; the worker's description (see LedgerBlobs)
-- Returns: the time, 'registered', the Job's uid, its spec (see LedgerBlobs), the view. A submitted Job is 'absent'
--          until it is sealed, so that no item of an incomplete list runs.
local Args = include('args')
local Hosts = include('hosts')
local Job = include('job')
local Keys = include('keys')
local Lifecycle = include('lifecycle')
local Request = include('request')
local Submission = include('submission')
local Workers = include('workers')

local refused = Request.refusal({mayNotKnowUid = true})
if refused then
  return refused
elseif Submission.isHidden() then
  return Request.reply('absent')
end
local worker, description = Args.text(), Args.text()
Hosts.arrive(Workers.parseDescription(description, 1).host)
Workers.heartbeat(worker, description)
return Request.reply('registered', Job.uid, redis.call('HGET', Keys.JOB, 'spec'), Lifecycle.view())
