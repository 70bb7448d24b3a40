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
-- Returns: the time, 'assigned', an array with the index, body, rank and size of each chosen item, and two arrays of
--          indexes of deliveries: those that are ready to be settled, and those that the backlog lacks
local Args = include('args')
local Backlog = include('backlog')
local Cancellations = include('cancellations')
local Clock = include('clock')
local Hosts = include('hosts')
local Job = include('job')
local Leases = include('leases')
local Placements = include('placements')
local Request = include('request')

local refused = Request.refusal()
if refused then
  return refused
end

local MAX_BYTES = 4194304 -- the last item may exceed this
local MAX_SKIPPED = 200 -- in each class
local fits, canHold = Backlog.fits, Backlog.canHold

local worker = Args.text()
local me = {capacity = Backlog.readSize(), least = Backlog.readSize()}
local slots, millisLeft = Args.number(), Args.number()
local host = Hosts.of(worker)
Backlog.putWorker(worker, me.capacity, me.least)

local reserved, isReserved = {}, {}
for i = 1, Args.number() do
  reserved[i] = {index = Args.text(), rank = Args.number(), size = Backlog.readSize()}
  isReserved[reserved[i].index] = true
  if not Leases.of(reserved[i].index) then
    Backlog.hold(reserved[i].index)
  end
end
local abandoned = Args.texts()
for _, index in ipairs(abandoned) do
  Backlog.review(index)
end
Backlog.addFromArguments()
Backlog.reviewDue()

local isOpen = not Job.hasEnded() and not Clock.isSettling() and Job.suspended == 0 and Job.draining == 0
local over, unknown = {}, {}
local delivered = Args.texts()
for _, index in ipairs(delivered) do
  if Backlog.isOver(index) or isOpen and Cancellations.has(index) then
    over[#over + 1] = tonumber(index)
  elseif not Backlog.has(index) then
    unknown[#unknown + 1] = tonumber(index)
  end
end

local function hasTimeFor(millis)
  return millisLeft < 0 or millis <= millisLeft
end

-- Returns false if no item of a class can be for this worker. A class is named after its lowest amounts, which its
-- sizes exceed by at most a quarter (Needs.sizeClass), unless the items have run out of memory.
local function mayHoldSome(class)
  local cpus, memory, gpus, millis, grown = string.match(class, '^(%d+)/(%d+)/(%d+)/(%d+)(%+?)$')
  return fits({tonumber(cpus), tonumber(memory), tonumber(gpus)}, me.capacity) and hasTimeFor(tonumber(millis))
    and fits(me.least, {cpus * 1.25, grown == '+' and math.huge or memory * 1.25, gpus * 1.25})
end

-- Returns true if another host that passes the test can hold an item or has yet to report its size, or if more hosts
-- are starting.
local function hasOtherHost(entry, test)
  local holds = {}
  for _, other in ipairs(Backlog.workers()) do
    holds[other.host] = holds[other.host] or canHold(other, entry)
  end
  if Hosts.anyUp(function(other) return other ~= host and holds[other] ~= false and test(other) end) then
    return true
  end
  Placements.beginWaitForHosts()
  return Hosts.moreExpected()
end

-- Returns true if an item may be assigned although this host is held back. A new item may serve as a probe, which its
-- claim decides. An item that no other host can hold runs here, but first waits for one if this host is left out.
local function suitsHeldBackHost(entry, place)
  if hasOtherHost(entry, host.leftOut and Hosts.isUsable or Hosts.isHealthy) then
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
local function suitsHost(entry)
  local place = Placements.of(entry.index)
  if Hosts.isHeldBack(host) then
    return suitsHeldBackHost(entry, place)
  elseif not place or not Placements.belongsElsewhere(entry.index, place, host) then
    return true
  end
  local function isBetter(other)
    return Hosts.isUsable(other) and (other.name == place.home or not place.failedOn[other.name])
  end
  if (place.home ~= '' or entry.skipped < Placements.MAX_OFFERS) and hasOtherHost(entry, isBetter) then
    Placements.beginWait(entry.index, place)
    return false
  end
  place.waitUntil = Clock.now
  Placements.put(entry.index, place)
  return true
end

-- Returns the room to reserve for an item, or nil if it is not for this worker.
local function sizeHere(entry)
  if isReserved[entry.index] or not canHold(me, entry) or not hasTimeFor(entry.millis)
    or host and not suitsHost(entry) then
    return nil
  end
  local size = Backlog.sizeOf(entry, me.capacity[2])
  return fits(size, me.capacity) and size or nil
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

-- The next entry of each class, with the first in rank at the end.
local candidates = {}
for _, head in ipairs(isOpen and Backlog.heads() or {}) do
  if mayHoldSome(head.class) then
    head.skipped = 0
    candidates[#candidates + 1] = head
  end
end
table.sort(candidates, isLater)

-- Makes the next entry of a class a candidate, unless too many of that class were skipped.
local function advance(entry, skipped)
  local following = skipped < MAX_SKIPPED and Backlog.after(entry)
  if following then
    following.skipped = skipped
    local position = #candidates + 1
    while position > 1 and isLater(following, candidates[position - 1]) do
      position = position - 1
    end
    table.insert(candidates, position, following)
  end
end

local assigned, bytes = {}, 0
local free, isOvertaking = roomBeside(0, math.huge), false
while #candidates > 0 and bytes < MAX_BYTES do
  local entry = table.remove(candidates)
  local size, skipped = sizeHere(entry), entry.skipped
  if not size then
    advance(entry, skipped + 1)
  elseif fits(size, free) then
    if slots == 0 then
      break
    end
    local body = Backlog.bodyOf(entry.index)
    assigned[#assigned + 1] = {tonumber(entry.index), body, entry.rank, unpack(size)}
    reserved[#reserved + 1] = {rank = entry.rank, size = size}
    slots, bytes = slots - 1, bytes + #body
    subtract(free, size)
    Backlog.hold(entry.index)
    advance(entry, skipped)
  elseif isOvertaking or not fits(size, roomBeside(0, entry.rank)) then
    isOvertaking = true
  elseif Backlog.await(entry.index, worker) then
    isOvertaking = true
    for i, spare in ipairs(subtract(roomBeside(entry.rank + 1, math.huge), size)) do
      free[i] = math.min(free[i], spare)
    end
  else
    advance(entry, skipped + 1)
  end
end
return Request.reply('assigned', assigned, over, unknown)
