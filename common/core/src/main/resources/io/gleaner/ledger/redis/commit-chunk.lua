-- Commits finished items of a chunk, and ends its lease unless this is a part (LedgerRequest.CommitChunk; model:
-- Chunks.commit).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; epoch (see Request.refusal); worker; the chunk's index; its token; a bitmap of its items that are newly
--       done; their number; their results (see ResultBlob); the number of items in earlier parts, or -1 if this is a
--       part; the number of items that continue under their own lease; their indexes
-- Returns: the same reply as exchange.lua, with one commit outcome and no claim outcomes
local Args = include('args')
local Cancellations = include('cancellations')
local Chunks = include('chunks')
local Clock = include('clock')
local Decimal = include('decimal')
local Grants = include('grants')
local HostOutcomes = include('host-outcomes')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Request = include('request')
local ResultList = include('result-list')
local Waits = include('waits')

local epoch = Args.number()
local refused = Request.refusal({epoch = epoch})
if refused then
  return refused
end

local worker, chunk, token = Args.text(), Args.text(), Args.text()
local done, count, results = Args.text(), Args.number(), Args.text()
local doneInParts, kept = Args.number(), Args.texts()
local lease = Leases.of(chunk)
local mine = not Job.hasEnded() and lease and lease.token == token
local first = Chunks.firstItem(chunk)
local doneBefore = mine and Chunks.countDone(chunk) or 0

-- Marks the new items as done. Returns false, and marks none, if one of them is done already.
local function markDone()
  if doneBefore == 0 then
    redis.call('SETRANGE', Keys.DONE, first / 8, done)
    return true
  end
  local indexes = {}
  for position = 0, Job.chunk - 1 do
    local byte = string.byte(done, math.floor(position / 8) + 1)
    if math.floor(byte / 2 ^ (7 - position % 8)) % 2 == 1 then
      indexes[#indexes + 1] = Decimal.of(first + position)
      if redis.call('GETBIT', Keys.DONE, indexes[#indexes]) == 1 then
        return false
      end
    end
  end
  for _, index in ipairs(indexes) do
    redis.call('SETBIT', Keys.DONE, index, 1)
  end
  return true
end

local function reply(outcome)
  return Request.reply('exchanged', {{outcome}}, {}, Lifecycle.view())
end

-- A part whose reply was lost is sent again, and then changes nothing.
if mine and count > 0 and markDone() then
  ResultList.add(results)
  HostOutcomes.goodChunk(token, worker, count == Job.chunk)
  Job.put('doneCount', Job.doneCount + count)
  Waits.endGivingWay()
  for index = first, Cancellations.any() and first + Job.chunk - 1 or -1 do
    if redis.call('GETBIT', Keys.DONE, Decimal.of(index)) == 1 then
      Cancellations.forget(Decimal.of(index))
    end
  end
end

if doneInParts < 0 then
  if not mine then
    return reply('refused')
  end
  Lifecycle.endIfOver()
  local left = Job.chunk - Chunks.countDone(chunk)
  local unfinished = math.max(Job.mark, Job.total) - Job.doneCount - Items.deadCount()
  local workers = redis.call('HLEN', Keys.WORKERS)
  return reply(workers > 1 and left * workers > unfinished and 'handOver' or 'committed')
end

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
if not mine then
  return reply('refused')
end
Grants.remove(lease.worker, chunk, token)
Chunks.loosen(chunk)
Lifecycle.endIfOver()
-- A restart may have lost a part, and the worker may have regained its lease since.
return reply(doneBefore == doneInParts and 'committed' or 'partMissing')
