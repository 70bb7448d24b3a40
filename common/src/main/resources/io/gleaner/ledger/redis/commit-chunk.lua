-- Commits the finished items of a chunk and ends the chunk's lease (LedgerRequest.CommitChunk; model: Chunks.commit).
--
-- KEYS  see prelude.lua
-- ARGV  uid; epoch (see holder.lua); worker; the chunk's index; its token; a bitmap of its items that are done; their number; their results
--       (see ResultBlob); the number of items that continue under their own lease; their indexes
-- Returns: the same reply as exchange.lua, with one commit outcome and no claim outcomes
local worker, chunk, token = text(), text(), text()
local done, count, results = text(), number(), text()
local lease = leaseOf(chunk)
local mine = not ended() and lease and lease.token == token
if mine and count > 0 then
  redis.call('SETRANGE', DONE, firstOf(chunk) / 8, done)
  addResult(results)
  HostOutcomes.goodChunk(token, worker, count == job.chunk)
  put('doneCount', job.doneCount + count)
  for index = firstOf(chunk), mayBeCancelling() and firstOf(chunk) + job.chunk - 1 or -1 do
    if redis.call('GETBIT', DONE, digits(index)) == 1 then
      forgetCancelling(digits(index))
    end
  end
end
for _, index in ipairs(texts()) do
  -- Even if the commit is refused, the item's handler may still be running, so its grant is listed until it is
  -- released.
  redis.call('ZADD', GRANTS, 0, worker .. ' ' .. index .. ' ' .. token)
  if mine then
    putLease(LEASES, index, token, 1, now + job.leaseMillis, false, worker, false, lease.pausable)
  end
end
giveBack(worker, chunk, token)
if mine then
  giveBack(lease.worker, chunk, token)
  loosen(chunk)
  endIfOver()
end
return reply('exchanged', {{mine and 'committed' or 'refused'}}, {}, view())
