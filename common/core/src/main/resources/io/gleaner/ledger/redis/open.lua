-- Creates the Job, or opens it if it exists with the same spec (LedgerRequest.Open; model: Filling.create and
-- Filling.reopen). It never creates a submitted Job.
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; the uid to give to a new Job; the spec (see LedgerBlobs)
-- Returns: the time, 'opened', uid, generation, 1 if the Job was created, mark, digest, total, the view; or the time,
--          'taken' and the different spec of the existing Job
local Args = include('args')
local Hints = include('hints')
local Job = include('job')
local Keys = include('keys')
local Lifecycle = include('lifecycle')
local Request = include('request')
local Spec = include('spec')

local function opened(created, digest)
  return Request.reply('opened', Job.uid, Job.generation, created, Job.mark, digest, Job.total, Lifecycle.view())
end

local uid, spec = Args.text(), Args.text()
if not Job.uid and not Spec.isSubmitted(spec) then
  Spec.createJob(uid, spec, Request.runId)
  Hints.changed = true
  return opened(1, '')
end
local refused = Request.refusal({mayNotKnowUid = true})
if refused then
  return refused
end
local there, digest = unpack(redis.call('HMGET', Keys.JOB, 'spec', 'digest'))
if there ~= spec then
  return Request.reply('taken', there)
end
return opened(0, digest)
