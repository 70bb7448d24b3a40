-- Decides whether a worker may run an item (model: Claiming). exchange.lua lists the fields of a claim.
local Backups = include('backups')
local Cancellations = include('cancellations')
local ChunkClaims = include('chunk-claims')
local Chunks = include('chunks')
local Clock = include('clock')
local DeadLetters = include('dead-letters')
local EarlyRetries = include('early-retries')
local FoundItems = include('found-items')
local Granting = include('granting')
local Hints = include('hints')
local Histories = include('histories')
local Hosts = include('hosts')
local Items = include('items')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Losses = include('losses')
local Placements = include('placements')
local Workers = include('workers')

local Claims = {}

-- Prolongs another worker's expired lease once, if that worker may only have been paused together with this one (model:
-- Claiming.reprieve).
local function reprieve(claim, lease)
  if lease and lease.pausable and lease.worker ~= claim.worker and Clock.now >= lease.expiresAt then
    lease.expiresAt = Clock.now + math.floor(Job.shortLease() / 3)
    lease.extended, lease.pausable = false, false
    Leases.put(Keys.LEASES, claim.index, lease)
    Hints.changed = true -- makes the holder send a heartbeat now
  end
end

-- Handles the claim of an item that another worker holds (model: Speculating.claim). Repeats the grant if this worker
-- already runs the backup attempt, starts a backup attempt if one was requested, and otherwise returns nil.
local function claimBackup(claim, lease)
  local index, worker, batch = claim.index, claim.worker, claim.batch
  local backup = Leases.backupOf(index)
  if backup and Clock.now >= backup.expiresAt then
    Backups.loseOne(index, lease, backup, true, backup.expiresAt)
  elseif backup and backup.worker == worker then
    return Granting.grant(Keys.BACKUPS, claim, backup.token, backup.attempt, backup.batch)
  elseif redis.call('HGET', Keys.BACKUPS, index) == 'wanted' and Job.suspended == 0 and Job.draining == 0
    and not Clock.isSettling() and not Cancellations.has(index) and redis.call('HEXISTS', Keys.WORKERS, worker) == 1
    and not (Hosts.of(worker) and Hosts.isHeldBack(Hosts.of(worker))) then
    return batch and {'suspect'} or Granting.start(Keys.BACKUPS, claim, lease.attempt + 1, false)
  end
  return nil
end

-- Answers the claim of an item that has no lease.
local function claimFree(claim)
  local index, worker, batch, body = claim.index, claim.worker, claim.batch, claim.body
  local wait = ChunkClaims.leave(index)
  if wait then
    return {'held', wait}
  end
  local history = Histories.of(index)
  local cancelled = Cancellations.has(index)
  if cancelled or history.attempts >= Job.maxAttempts or history.suspicion == Histories.CONVICTED then
    if not body then
      return {'bodyWanted'}
    end
    DeadLetters.buryIdle(index, body, worker)
    return {'outOfAttempts', cancelled and 1 or 0}
  end
  if Clock.now < history.notBefore and not EarlyRetries.allow(claim) then
    return {'notYet', history.notBefore - Clock.now}
  end
  return Granting.refusalIfFull()
    or Placements.steer(index, worker, batch, body)
    or history.suspicion == Histories.ISOLATED and not claim.isolated and Workers.hasSeveralSlots(worker)
      and {'isolate'}
    or history.suspicion ~= Histories.UNSUSPECTED and batch and {'suspect'}
    or Granting.start(Keys.LEASES, claim, history.attempts + 1, batch, history)
end

-- Answers one claim of an item or chunk.
function Claims.answer(claim)
  local index, number, worker = claim.index, tonumber(claim.index), claim.worker
  local lease = Leases.of(index)
  reprieve(claim, lease)
  if Job.hasEnded() then
    return {'ended'}
  elseif Chunks.isChunk(index) then
    return ChunkClaims.answer(claim)
  elseif number >= Job.MAX_ITEMS then
    return {'notAnItem'}
  elseif Items.isTerminal(index) then
    return FoundItems.claimTerminal(index)
  elseif Job.total >= 0 and number >= Job.total then
    return {'notAnItem'}
  end
  local backup = Leases.backupOf(index)
  if lease and backup and Clock.now >= lease.expiresAt then
    lease = Backups.loseOne(index, lease, backup, false, lease.expiresAt)
  end
  if lease and Clock.now < lease.expiresAt then
    if lease.worker == worker then
      return Granting.grant(Keys.LEASES, claim, lease.token, lease.attempt, lease.batch and claim.batch)
    end
    return Job.speculate == 1 and claimBackup(claim, lease) or {'held', lease.expiresAt - Clock.now}
  end
  local refusing = Granting.refusalIfClosed()
  if refusing then
    return refusing
  end
  if lease then
    Losses.lose(index, lease, lease.expiresAt, claim.jitter)
  end
  local outcome = claimFree(claim)
  if lease and outcome[1] ~= 'granted' then
    Hints.free(index)
  end
  return outcome
end

return Claims
