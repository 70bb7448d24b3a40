-- What the ledger knows about hosts, and which of them get no items (model: Hosts). No host has a record while
-- Job.failureLimit is 0, as it is in a Job with one host.
local Clock = include('clock')
local Hints = include('hints')
local Job = include('job')
local Keys = include('keys')
local Workers = include('workers')

local Hosts = {}

Hosts.FIRST_FAILURE_LIMIT = 5
local HOST_UNIT = math.min(Job.leaseMillis or 0, Job.MAX_SHORT_LEASE)
Hosts.PAUSE = math.floor(HOST_UNIT / 3) -- a host's first pause, and the time after which a refused worker asks again
Hosts.WAIT = 8 * HOST_UNIT -- how long an item or a host waits for another host

-- Turns the rules about hosts on.
function Hosts.watch()
  if Job.failureLimit == 0 then
    Job.put('failureLimit', Hosts.FIRST_FAILURE_LIMIT)
  end
end

local HOST = '>i4i4i4BBi8i8I4c0'
local NEW_HOST = struct.pack(HOST, 0, 0, 0, 0, 0, 0, 0, 0, '')
-- This follows the record of an accused host. Records that releases before 0.3.0 have written lack it.
local ACCUSATION = '>i8i8'
local hostRecords = {}

-- Returns a host's record, whose fields HostRecord describes. Hosts.put stores the changes made to it.
function Hosts.get(name)
  if not hostRecords[name] then
    local value = redis.call('HGET', Keys.HOSTS, name) or NEW_HOST
    local failures, streak, probes, probing, leftOut, resumeAt, goodChunk, error, rest = struct.unpack(HOST, value)
    local accusedAt, trialAt = 0, 0
    if rest <= #value then
      accusedAt, trialAt = struct.unpack(ACCUSATION, value, rest)
    end
    hostRecords[name] = {
      name = name, failures = failures, streak = streak, probes = probes, probing = probing == 1,
      leftOut = leftOut == 1, resumeAt = resumeAt, goodChunk = goodChunk, error = error, accusedAt = accusedAt,
      trialAt = trialAt}
  end
  return hostRecords[name]
end

function Hosts.put(host)
  local accusation = host.accusedAt + host.trialAt > 0 and struct.pack(ACCUSATION, host.accusedAt, host.trialAt) or ''
  redis.call('HSET', Keys.HOSTS, host.name, struct.pack(
    HOST, host.failures, host.streak, host.probes, host.probing and 1 or 0, host.leftOut and 1 or 0, host.resumeAt,
    host.goodChunk, #host.error, host.error) .. accusation)
end

function Hosts.each(act)
  for _, name in ipairs(Job.failureLimit > 0 and redis.call('HKEYS', Keys.HOSTS) or {}) do
    act(Hosts.get(name))
  end
end

-- Returns the record of a worker's host, or nil if the worker is not registered or the rules are off.
function Hosts.of(worker)
  local name = Job.failureLimit > 0 and Workers.describe(worker).host
  return name and Hosts.get(name) or nil
end

function Hosts.isUsable(host)
  return not host.leftOut
end

function Hosts.isHealthy(host)
  return not host.leftOut and host.failures < Job.failureLimit
end

-- Returns true if the outcome of a host's next attempt decides whether it is left out. A host that is left out already
-- is tried again after a pause, provided that items may be retried.
function Hosts.isOnTrial(host)
  if host.leftOut then
    return Job.maxAttempts > 1 and (host.probing or Clock.now >= host.trialAt)
  end
  return host.accusedAt > 0
end

-- Wakes the workers, because items may now go to other hosts than before.
function Hosts.announce()
  Hints.changed, Hints.offered = true, true
end

-- Forgets a host's failures, and lets it work again if it was left out.
function Hosts.clear(host)
  if not Hosts.isHealthy(host) then
    Hosts.announce()
  end
  host.failures, host.streak, host.leftOut = 0, host.streak + 1, false
  host.probes, host.probing, host.resumeAt, host.accusedAt, host.trialAt = 0, false, 0, 0, 0
  Hosts.put(host)
end

-- Returns true if a worker answers and takes items.
function Hosts.takesItems(id)
  local it = Workers.describe(id)
  return it.slots > 0 and it.state ~= 'stopping' and Clock.now < it.seenAt + Job.shortLease()
end

local BUSY_SAMPLE = 16
local hostsUp, sampled, sampleFrom, unreadWorkers = {}, 0, '-', nil

-- Returns the id of another worker, or nil after the last. A few workers with grants come first, because they can be
-- found without reading all, and nearly always answer the question.
local function nextWorker()
  if not unreadWorkers then
    local grant = sampled < BUSY_SAMPLE and redis.call('ZRANGEBYLEX', Keys.GRANTS, sampleFrom, '+', 'LIMIT', 0, 1)[1]
    if grant then
      local id = string.match(grant, '^%S+')
      sampled, sampleFrom = sampled + 1, '(' .. id .. '!'
      return id
    end
    unreadWorkers = Workers.readAll()
  end
  return table.remove(unreadWorkers)
end

-- Returns true if a host that passes the test is up, which means that it has such a worker.
function Hosts.anyUp(test)
  for _, host in pairs(hostsUp) do
    if test(host) then
      return true
    end
  end
  for id in nextWorker do
    local it = Workers.describe(id)
    if it.host and not hostsUp[it.host] and Hosts.takesItems(id) then
      hostsUp[it.host] = Hosts.get(it.host)
      if test(hostsUp[it.host]) then
        return true
      end
    end
  end
  return false
end

-- Returns true if more hosts are starting, and the Job has not waited too long for them. Job.expectedUntil is -1 until
-- that wait begins.
function Hosts.moreExpected()
  return Job.expectedUntil < 0 or Clock.now < Job.expectedUntil
end

-- Returns true if a host is paused or left out, and another host can do its work.
function Hosts.isHeldBack(host)
  if host.leftOut then
    return Clock.now < host.resumeAt or Hosts.moreExpected() or Hosts.anyUp(Hosts.isUsable)
  end
  return not Hosts.isHealthy(host) and (Hosts.moreExpected() or Hosts.anyUp(Hosts.isHealthy))
end

-- Takes note of the host of a worker that is about to register. A host that was left out is trusted again when its
-- workers are started anew, unless they come for its trial (model: Hosts.arrive).
function Hosts.arrive(name)
  if Job.failureLimit == 0 then
    if Hosts.anyUp(function(host) return host.name ~= name end) then
      Hosts.watch()
    end
  elseif Hosts.get(name).leftOut and not Hosts.anyUp(function(host) return host.name == name end) then
    local host = Hosts.get(name)
    if Hosts.isOnTrial(host) then
      -- The host gets only probes at first, even if its worker has replaced the last one on the other hosts.
      host.resumeAt = Clock.now + Hosts.WAIT
      Hosts.put(host)
    else
      Hosts.clear(host)
    end
  end
end

return Hosts
