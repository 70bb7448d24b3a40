-- Records a worker's heartbeat and renews its leases (LedgerRequest.Renew; model: Workers.renew).
--
-- KEYS  see lib/keys.lua
-- ARGV  uid; epoch (see Request.refusal); worker; its description (see LedgerBlobs); 1 if it holds no grants besides
--       the listed ones; the number of grants, and the fields of each (see below)
-- Returns: the time, 'renewed', an array with 1 for each grant that is still held and 0 for each that is not, the
--          indexes of the held items and chunks that are to be cancelled, the view, the spec
local Args = include('args')
local Cancellations = include('cancellations')
local Chunks = include('chunks')
local Clock = include('clock')
local DroppedWork = include('dropped-work')
local Grants = include('grants')
local Histories = include('histories')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Lifecycle = include('lifecycle')
local Request = include('request')
local Restarts = include('restarts')
local Workers = include('workers')

local epoch = Args.number()
local refused = Request.refusal({epoch = epoch})
if refused then
  return refused
end

local worker, description = Args.text(), Args.text()
local complete = Args.flag()

-- Renews or restores one lease. Returns 1 if the worker holds it now, and otherwise 0.
local function renew(grant)
  local index, token, live, pausable = grant.index, grant.token, grant.live, grant.pausable
  if not live and not pausable then
    return 0
  end
  local extended = grant.extendMillis > 0 and Job.speculate == 0 and not Chunks.isChunk(index)
  local expiresAt = Clock.now + math.max(Job.leaseMillis, extended and grant.extendMillis or 0)
  local lease = Leases.of(index)
  local first = lease and lease.token == token
  local own = first and lease or Leases.backupOf(index)
  if own and own.token == token then
    own.expiresAt = math.max(expiresAt, own.expiresAt)
    own.extended, own.pausable = extended or own.extended, first and pausable
    Leases.put(first and Keys.LEASES or Keys.BACKUPS, index, own)
    return 1
  end
  -- The holder of a lease that a restart dropped may regain it during the settling period, when nothing is granted to
  -- others. Only the item's newest token qualifies: an older one was superseded, even if its holder has not noticed.
  local newer = not lease or tonumber(lease.token) < tonumber(token)
  if live and Clock.isSettling() and epoch == Job.epoch and newer
    and tonumber(token) >= tonumber(Histories.of(index).token) and not Items.isTerminal(index) then
    Leases.put(Keys.LEASES, index, {
      token = token, attempt = grant.attempt, expiresAt = expiresAt, worker = worker, batch = grant.batch,
      extended = extended, pausable = pausable})
    if Histories.of(index).token == token then
      DroppedWork.subtract(index, Leases.of(index))
    end
    if Job.chunk > 0 and not Chunks.isChunk(index) then
      -- The restart may have lost the write that made this item's chunk loose. If the worker has regained the chunk
      -- as well, it is about to commit the chunk.
      local ofChunk = Leases.of(Chunks.of(index))
      if not (ofChunk and ofChunk.token == token) then
        Chunks.loosen(Chunks.of(index))
      end
    end
    Job.put('lastToken', math.max(Job.lastToken, tonumber(token)))
    return 1
  end
  return 0
end

Workers.heartbeat(worker, description)
local answers, listed, cancelling = {}, {}, {}
for i = 1, Args.number() do
  local grant = {
    index = Args.text(),
    token = Args.text(),
    attempt = Args.number(),
    batch = Args.flag(), -- the item was granted in a batch
    live = Args.flag(), -- the lease is still valid by the worker's clock
    pausable = Args.flag(), -- the handler is paused when its lease expires
    extendMillis = Args.number(), -- the length of the extended lease to ask for, or 0
  }
  -- Even if the grant was superseded, its handler may still be running, so it is listed until it is released.
  local member = Grants.add(worker, grant.index, grant.token)
  listed[member] = true
  answers[i] = renew(grant)
  if answers[i] == 1 and Cancellations.has(grant.index) then
    cancelling[#cancelling + 1] = tonumber(grant.index)
  end
end
if complete or Clock.isSettling() then
  for _, member in ipairs(Grants.of(worker)) do
    if not listed[member] then
      Restarts.disown(member)
      if complete then
        redis.call('ZREM', Keys.GRANTS, member)
        Grants.anyRemoved = true
      end
    end
  end
end
return Request.reply('renewed', answers, cancelling, Lifecycle.view(), redis.call('HGET', Keys.JOB, 'spec'))
