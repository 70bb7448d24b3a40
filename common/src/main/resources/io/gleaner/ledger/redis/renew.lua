-- Records a worker's heartbeat and renews its leases (LedgerRequest.Renew; model: Workers.renew).
--
-- KEYS  see prelude.lua
-- ARGV  uid; epoch (see holder.lua); worker; its description (see LedgerBlobs); 1 if it holds no grants besides the
--       listed ones; the number of grants, and for each: index, token, attempt, 1 if in a batch, 1 if the lease is
--       still valid by the worker's clock, 1 if its handler is paused at expiry,
--       the length of the extended lease to ask for or 0
-- Returns: the time, 'renewed', an array with 1 for each grant that is still held and 0 for each that is not, the
--          indexes of the held items and chunks that are to be cancelled, the view
local worker, description = text(), text()
local complete = text() == '1'

-- Renews or restores one lease. Returns 1 if the worker holds it now, and otherwise 0.
local function renew(index, token, attempt, batch, live, pausable, wanted)
  if not live and not pausable then
    return 0
  end
  local extended = wanted > 0 and job.speculate == 0 and not isChunk(index)
  local expiresAt = now + math.max(job.leaseMillis, extended and wanted or 0)
  local lease = leaseOf(index)
  local first = lease and lease.token == token
  local own = first and lease or backupOf(index)
  if own and own.token == token then
    putLease(
      first and LEASES or BACKUPS, index, token, own.attempt, math.max(expiresAt, own.expiresAt), own.batch, own.worker,
      extended or own.extended, first and pausable)
    return 1
  end
  -- The holder of a lease that a restart dropped may regain it during the settling period, when nothing is granted to
  -- others. Only the item's newest token qualifies: an older one was superseded, even if its holder has not noticed.
  local newer = not lease or tonumber(lease.token) < tonumber(token)
  if live and settling() and epoch == job.epoch and newer and tonumber(token) >= tonumber(historyOf(index).token)
    and not terminal(index) then
    putLease(LEASES, index, token, attempt, expiresAt, batch, worker, extended, pausable)
    if historyOf(index).token == token then
      noteRegained(index, leaseOf(index))
    end
    if job.chunk > 0 and not isChunk(index) then
      -- The restart may have lost the write that made this item's chunk loose. If the worker has regained the chunk
      -- as well, it is about to commit the chunk.
      local ofChunk = leaseOf(chunkOf(index))
      if not (ofChunk and ofChunk.token == token) then
        loosen(chunkOf(index))
      end
    end
    put('lastToken', math.max(job.lastToken, tonumber(token)))
    return 1
  end
  return 0
end

seen(worker, description)
local answers, listed, cancelling = {}, {}, {}
for i = 1, number() do
  local index, token, attempt, batch, live = text(), text(), number(), text() == '1', text() == '1'
  local member = worker .. ' ' .. index .. ' ' .. token
  -- Even if the grant was superseded, its handler may still be running, so it is listed until it is released.
  redis.call('ZADD', GRANTS, 0, member)
  listed[member] = true
  answers[i] = renew(index, token, attempt, batch, live, text() == '1', number())
  if answers[i] == 1 and isCancelling(index) then
    cancelling[#cancelling + 1] = tonumber(index)
  end
end
if complete or settling() then
  for _, member in ipairs(grantsOf(worker)) do
    if not listed[member] then
      disown(member)
      if complete then
        redis.call('ZREM', GRANTS, member)
        returned = true
      end
    end
  end
end
return reply('renewed', answers, cancelling, view())
