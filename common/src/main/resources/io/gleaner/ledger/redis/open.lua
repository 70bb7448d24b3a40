-- Creates the Job, or opens it if it exists with the same spec (LedgerRequest.Open; model: Filling.create and
-- Filling.reopen).
--
-- KEYS  see prelude.lua
-- ARGV  uid; the uid to give to a new Job; the spec (see LedgerBlobs)
-- Returns: the time, 'opened', uid, generation, 1 if the Job was created, mark, digest, total, the view; or the time,
--          'taken' and the different spec of the existing Job
local function opened(created, digest)
  return reply('opened', job.uid, job.generation, created, job.mark, digest, job.total, view())
end

local uid, spec = text(), text()
if not job.uid then
  redis.call('DEL', unpack(KEYS))
  redis.call('HSET', JOB, 'digest', '')
  for i, field in ipairs(FIELDS) do
    put(field, i > TEXTS and 0 or '')
  end
  putSpec(spec, numbersIn(spec))
  putAll({
    layout = LAYOUT, uid = uid, generation = 1, runId = runId, epoch = 1, openedAt = now, total = -1, phase = 'ACTIVE'})
  keepTime()
  changed = true
  return opened(1, '')
end
local refused = refusal(0, true)
if refused then
  return refused
end
local there, digest = unpack(redis.call('HMGET', JOB, 'spec', 'digest'))
if there ~= spec then
  return reply('taken', there)
end
return opened(0, digest)
