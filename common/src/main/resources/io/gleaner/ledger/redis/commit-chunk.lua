-- Commits the finished items of a chunk and ends the chunk's lease (LedgerRequest.CommitChunk; model: Chunks.commit).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; epoch (see Request.refusal); worker; the chunk's index; its token; a bitmap of its items that are done;
--       their number; their results (see ResultBlob); the number of items that continue under their own lease; their
--       indexes
-- Returns: the same reply as exchange.lua, with one commit outcome and no claim outcomes
local Args = include('args')
local Cancellations = include('cancellations')
local Chunks = include('chunks')
local Clock = include('clock')
local Decimal = include('decimal')
local Grants = include('grants')
local HostOutcomes = include('host-outcomes')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Request = include('request')
local ResultList = include('result-list')

local epoch = Args.number()
local refused = Request.refusal({epoch = epoch})
if refused then
  return refused
end

local worker, chunk, token = Args.text(), Args.text(), Args.text()
local done, count, results = Args.text(), Args.number(), Args.text()
local lease = Leases.of(chunk)
local mine = not Job.hasEnded() and lease and lease.token == token
if mine and count > 0 then
  redis.call('SETRANGE', Keys.DONE, Chunks.firstItem(chunk) / 8, done)
  ResultList.add(results)
  HostOutcomes.goodChunk(token, worker, count == Job.chunk)
  Job.put('doneCount', Job.doneCount + count)
  for index = Chunks.firstItem(chunk), Cancellations.any() and Chunks.firstItem(chunk) + Job.chunk - 1 or -1 do
    if redis.call('GETBIT', Keys.DONE, Decimal.of(index)) == 1 then
      Cancellations.forget(Decimal.of(index))
    end
  end
end
local kept = Args.texts()
for _, index in ipairs(kept) do
  -- Even if the commit is refused, the item's handler may still be running, so its grant is listed until it is
  -- released.
  Grants.add(worker, index, token)
  if mine then
    Leases.put(Keys.LEASES, index, {
      token = token, attempt = 1, expiresAt = Clock.now + Job.leaseMillis, worker = worker, pausable = lease.pausable})
  end
end
Grants.remove(worker, chunk, token)
if mine then
  Grants.remove(lease.worker, chunk, token)
  Chunks.loosen(chunk)
  Lifecycle.endIfOver()
end
return Request.reply('exchanged', {{mine and 'committed' or 'refused'}}, {}, Lifecycle.view())
