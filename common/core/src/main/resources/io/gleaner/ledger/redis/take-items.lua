-- Chooses the items of the backlog that a worker should claim next (LedgerRequest.TakeItems; model: Packing).
--
-- The worker gets the items that fit into its free room, in the order of their ranks. Once an item is kept out by
-- nothing but items that have overtaken it, one worker makes room for it: later items then get only what it does not
-- need.
--
-- KEYS  see lib/keys.lua and lib/backlog.lua
-- ARGV  uid; worker; its capacity; its smallest item; its free slots; the milliseconds that it has left, or -1;
--       the number of items that it has reserved room for, and for each: index, rank, size;
--       the number of items that it has let go of, their indexes; items to add (see backlog.lua);
--       the number of items of which it has only a delivery, their indexes
-- Returns: the time, 'assigned', an array with the index, body, rank and size of each chosen item, two arrays of
--          indexes of deliveries (those that are ready to be settled, and those that the worker should add), and the
--          number of registered workers
local Args = include('args')
local Backlog = include('backlog')
local Bulk = include('bulk')
local Cancellations = include('cancellations')
local Clock = include('clock')
local EndedItems = include('ended-items')
local Hosts = include('hosts')
local Job = include('job')
local Keys = include('keys')
local Placements = include('placements')
local ReadyItems = include('ready-items')
local Request = include('request')
local Sizes = include('sizes')
local WorkerSizes = include('worker-sizes')

local refused = Request.refusal()
if refused then
  return refused
end

local MAX_BYTES = 4194304 -- the last item may exceed this
local MAX_SKIPPED = 200 -- in each class
local MAX_AWAITED = 8 -- a worker makes no room if others are making room for this many earlier items
local fits, canHold = Sizes.fits, Backlog.canHold

local worker = Args.text()
local me = {capacity = Sizes.read(), least = Sizes.read()}
local slots, millisLeft = Args.number(), Args.number()
local host = Hosts.of(worker)
WorkerSizes.put(worker, me)

local reserved, reservedIndexes, isReserved = {}, {}, {}
for i = 1, Args.number() do
  reserved[i] = {index = Args.text(), rank = Args.number(), size = Sizes.read()}
  reservedIndexes[i], isReserved[reserved[i].index] = reserved[i].index, true
end
for i, lease in ipairs(Bulk.hmget(Keys.LEASES, reservedIndexes)) do
  if not lease then
    Backlog.hold(reserved[i].index)
  end
end
local abandoned = Args.texts()
for _, index in ipairs(abandoned) do
  Backlog.review(index)
end
Backlog.addFromArguments(worker)
Backlog.reviewDue()

local isOpen = not Job.hasEnded() and not Clock.isSettling() and Job.suspended == 0 and Job.draining == 0
local over, unknown = {}, {}
local delivered = Args.texts()
local hasEnded, isWanted = EndedItems.among(delivered), Backlog.wantsFrom(worker, delivered)
for i, index in ipairs(delivered) do
  if hasEnded[i] or isOpen and Cancellations.has(index) then
    over[#over + 1] = tonumber(index)
  elseif isWanted[i] then
    unknown[#unknown + 1] = tonumber(index)
  end
end

local function hasTimeFor(millis)
  return millisLeft < 0 or millis <= millisLeft
end

-- Returns false if no item of a member's class is for this worker and fits a room. A class is named after its lowest
-- amounts, which its sizes exceed by at most a quarter (Needs.sizeClass), unless the items have run out of memory.
local function mayHoldSome(member, room)
  local cpus, memory, gpus, millis, grown = string.match(member, '^(%d+)/(%d+)/(%d+)/(%d+)(%+?)')
  return tonumber(cpus) <= room[1] and tonumber(memory) <= room[2] and tonumber(gpus) <= room[3]
    and hasTimeFor(tonumber(millis))
    and fits(me.least, {cpus * 1.25, grown == '+' and math.huge or memory * 1.25, gpus * 1.25})
end

-- Returns true if another host that passes the test can hold an item with this much memory or has yet to report its
-- size, or if more hosts are starting.
local function hasOtherHost(entry, memory, test)
  local function isOther(other)
    return other ~= host and test(other)
  end
  if WorkerSizes.mostMemoryAbove(memory - 1, function(range) return canHold(range, entry) end, isOther) then
    return true
  end
  local hasSize = {}
  for _, other in ipairs(WorkerSizes.all()) do
    hasSize[other.hostName] = true
  end
  if Hosts.anyUp(function(other) return not hasSize[other.name] and isOther(other) end) then
    return true
  end
  Placements.beginWaitForHosts()
  return Hosts.moreExpected()
end

-- Returns true if an item may be assigned although this host is held back. A new item may serve as a probe, which its
-- claim decides. An item that no other host can hold runs here, but first waits for one if this host is left out.
local function suitsHeldBackHost(entry, place)
  if hasOtherHost(entry, entry.size[2], host.leftOut and Hosts.isUsable or Hosts.isHealthy) then
    return not place
  end
  place = place or Placements.new()
  Placements.beginWait(entry.index, place)
  if host.leftOut and Clock.now < place.waitUntil then
    return false
  elseif not Placements.hasNoOtherHost(place) then
    place.waitUntil = Placements.NO_OTHER_HOST
    Placements.put(entry.index, place)
  end
  return true
end

-- Returns false if an item should wait for another host. If no other can hold it, that wait ends.
local function suitsHost(entry, size)
  local place = Placements.of(entry.index)
  if Hosts.isHeldBack(host) then
    return suitsHeldBackHost(entry, place)
  elseif not place or not Placements.belongsElsewhere(entry.index, place, host) then
    return true
  end
  local hasFailedHere = place.failedOn[host.name]
  local isFit = Hosts.isHealthy(host) and Hosts.isHealthy or Hosts.isUsable
  local function isBetter(other)
    return isFit(other) and (other.name == place.home or hasFailedHere and not place.failedOn[other.name])
  end
  if (place.home ~= '' or entry.skipped < Placements.MAX_OFFERS) and hasOtherHost(entry, size[2], isBetter) then
    Placements.beginWait(entry.index, place)
    return false
  elseif hasFailedHere then
    place.waitUntil = Clock.now
  else
    -- The item has outgrown its home, but still avoids the hosts on which it has failed.
    place.home, place.homeSince = '', 0
  end
  Placements.put(entry.index, place)
  return true
end

-- Returns the room to reserve for an item, or nil if it is not for this worker.
local function sizeHere(entry)
  if isReserved[entry.index] or not canHold(me, entry) or not hasTimeFor(entry.millis) then
    return nil
  end
  local size = Backlog.sizeOf(entry, me.capacity[2])
  return fits(size, me.capacity) and (not host or suitsHost(entry, size)) and size or nil
end

local function subtract(room, size)
  for i = 1, 3 do
    room[i] = math.max(0, room[i] - size[i])
  end
  return room
end

-- Returns what the reservations with ranks in a range leave of the worker's capacity.
local function roomBeside(from, to)
  local room = {unpack(me.capacity)}
  for _, it in ipairs(reserved) do
    if from <= it.rank and it.rank <= to then
      subtract(room, it.size)
    end
  end
  return room
end

local function isLater(one, other)
  return one.rank > other.rank or one.rank == other.rank and tonumber(one.index) > tonumber(other.index)
end

local free, isOvertaking = roomBeside(0, math.huge), false

-- The next entry of each class that has been looked at, with the first in rank at the end.
local candidates = {}

-- Makes the next entry of a class a candidate, unless too many of that class were skipped.
local function advance(entry, skipped)
  local following = skipped < MAX_SKIPPED and Backlog.after(entry, 1 + 4 * skipped)
  if following then
    following.skipped = skipped
    local position = #candidates + 1
    while position > 1 and isLater(following, candidates[position - 1]) do
      position = position - 1
    end
    table.insert(candidates, position, following)
  end
end

-- Returns true if a member's class can still matter. Once an item is being overtaken, only the free room counts.
local function matters(member)
  return mayHoldSome(member, isOvertaking and free or me.capacity)
end

local firsts, nextFirst = isOpen and ReadyItems.firstsByRank() or {}, 1

-- Returns the entry that is next in rank among the classes that matter, or nil. The other classes cost no command.
local function nextEntry()
  while true do
    while firsts[nextFirst] and not matters(firsts[nextFirst]) do
      nextFirst = nextFirst + 1
    end
    local first = firsts[nextFirst] and ReadyItems.parse(firsts[nextFirst])
    if first and (#candidates == 0 or isLater(candidates[#candidates], first)) then
      first.skipped, nextFirst = 0, nextFirst + 1
      if not Backlog.removeIfEnded(first) then
        return first
      end
      advance(first, 0)
    else
      local entry = table.remove(candidates)
      if not entry or matters(entry.member) then
        return entry
      end
    end
  end
end

local assigned, bytes, awaited = {}, 0, 0
while bytes < MAX_BYTES do
  local entry = nextEntry()
  if not entry then
    break
  end
  local size, skipped = sizeHere(entry), entry.skipped
  if not size then
    advance(entry, skipped + 1)
  elseif fits(size, free) then
    if slots == 0 then
      break
    end
    local body = Backlog.bodyOf(entry.index)
    assigned[#assigned + 1] = {tonumber(entry.index), body, entry.rank, unpack(size)}
    reserved[#reserved + 1], isReserved[entry.index] = {rank = entry.rank, size = size}, true
    slots, bytes = slots - 1, bytes + #body
    subtract(free, size)
    Backlog.hold(entry.index)
    advance(entry, skipped)
  elseif isOvertaking or awaited == MAX_AWAITED or not fits(size, roomBeside(0, entry.rank)) then
    isOvertaking = true
  elseif not Backlog.await(entry.index, worker) then
    awaited = awaited + 1
    advance(entry, skipped + 1)
  elseif Backlog.holdIfRunning(entry.index) then
    advance(entry, skipped)
  else
    isOvertaking = true
    for i, spare in ipairs(subtract(roomBeside(entry.rank + 1, math.huge), size)) do
      free[i] = math.min(free[i], spare)
    end
  end
end
return Request.reply('assigned', assigned, over, unknown, redis.call('HLEN', Keys.WORKERS))
