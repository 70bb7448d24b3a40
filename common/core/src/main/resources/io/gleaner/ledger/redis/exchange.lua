-- Commits outcomes and then claims items (LedgerRequest.Exchange; model: Exchanging).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; epoch (see Request.refusal); worker; 1 if the items that it is granted are to prefer its host;
--       the number of commits, and the fields of each; the number of claims, and the fields of each (see below)
-- Returns: the time, 'exchanged', the commit outcomes, the claim outcomes, the view. Each outcome is an array of its
--          name and its fields (see CommitOutcome and ClaimOutcome).
local Args = include('args')
local Claims = include('claims')
local Commits = include('commits')
local Grants = include('grants')
local Job = include('job')
local Keys = include('keys')
local Lifecycle = include('lifecycle')
local Request = include('request')
local Workers = include('workers')

local epoch = Args.number()
local refused = Request.refusal({epoch = epoch})
if refused then
  return refused
end

local worker, keepsItems = Args.text(), Args.flag()

-- These tables are reused for all items of the request, which is quicker than making new ones.
local commit, claim = {worker = worker}, {worker = worker, keepsItems = keepsItems}
local committed, claimed, granted = {}, {}, false
for i = 1, Args.number() do
  commit.index = Args.text()
  commit.token = Args.text()
  commit.kind = Args.text() -- see AttemptOutcome.Kind
  commit.result = Args.text() -- see ResultBlob
  commit.attempt = Args.number()
  commit.jitter = Args.number() -- scales the retry delay, in thousandths
  commit.pauseMillis = Args.number() -- for how long the item asks to wait (see waits.lua)
  commit.errorTail = Args.text() -- the end of standard error
  commit.found = Args.texts() -- the bodies of the items that the handler found
  committed[i] = Commits.apply(commit)
  Grants.remove(worker, commit.index, commit.token)
end
for i = 1, Args.number() do
  claim.index = Args.text()
  claim.jitter = Args.number() -- scales the retry delay if an earlier attempt was lost, in thousandths
  claim.batch = Args.flag() -- the item is claimed in a batch, so it may not start at once
  claim.isolated = Args.flag() -- no other item will run at the same time
  claim.pausable = Args.flag() -- the handler is paused when its lease expires
  claim.earlyBelow = Args.number() -- see early-retries.lua
  claim.body = Args.flag() and Args.text() or nil
  claimed[i] = Claims.answer(claim)
  granted = granted or claimed[i][1] == 'granted'
end
-- With backup attempts, a worker that gets a grant may lose the race and still be running when the Job ends. The end
-- waits only for live workers, so refresh this worker's registration (model: Speculating.granted).
local record = Job.speculate == 1 and granted and redis.call('HGET', Keys.WORKERS, worker)
if record then
  Workers.heartbeat(worker, string.match(record, '^%d+ %d+ (.*)$'))
end
return Request.reply('exchanged', committed, claimed, Lifecycle.view())
