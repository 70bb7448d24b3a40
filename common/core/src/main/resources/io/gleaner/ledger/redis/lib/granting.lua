-- The steps that the claims of items and of chunks share. exchange.lua lists the fields of a claim.
local Chunks = include('chunks')
local Clock = include('clock')
local Decimal = include('decimal')
local Failures = include('failures')
local Grants = include('grants')
local Histories = include('histories')
local Job = include('job')
local Keys = include('keys')
local Leases = include('leases')
local Pace = include('pace')
local Placements = include('placements')

local Granting = {}

-- Returns the claim outcome that says why nothing can be granted now, or nil if grants are possible.
function Granting.refusalIfClosed()
  if Job.suspended == 1 or Job.draining == 1 then
    return {'suspended'}
  elseif Clock.isSettling() then
    return {'tooSoon', Job.settlingUntil - Clock.now}
  end
  return nil
end

-- Returns the claim outcome 'resultsFull' if too many results are uncollected, and otherwise nil.
function Granting.refusalIfFull()
  return Job.maxResultBytes >= 0 and Job.resultBytes >= Job.maxResultBytes and {'resultsFull', Job.resultBytes} or nil
end

-- Stores a lease in the hash `key`, lists the grant under the worker, and returns the 'granted' outcome. `history` is
-- the item's history, if the caller has read it already.
function Granting.grant(key, claim, token, attempt, batch, history)
  Leases.put(key, claim.index, {
    token = token, attempt = attempt, expiresAt = Clock.now + Job.leaseMillis, worker = claim.worker, batch = batch,
    pausable = key == Keys.LEASES and claim.pausable})
  Grants.add(claim.worker, claim.index, token)
  local failures = (history or Histories.of(claim.index)).failures
  return {'granted', tonumber(token), attempt, Failures.timesOutOfMemory(failures)}
end

-- Makes a grant under a new token, unless the rate limit or a pause forbids a start now.
function Granting.start(key, claim, attempt, batch, history)
  local tooSoon = Pace.start()
  if tooSoon then
    return tooSoon
  elseif key == Keys.LEASES then
    Placements.placed(claim.index, claim.worker, claim.keepsItems and not Chunks.isChunk(claim.index))
  end
  local token = Decimal.of(Clock.newToken())
  return Granting.grant(key, claim, token, attempt, batch, history)
end

return Granting
