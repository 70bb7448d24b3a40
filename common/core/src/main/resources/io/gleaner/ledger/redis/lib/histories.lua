-- What the ledger remembers about the earlier attempts of an unfinished item (model: ItemHistory).
local Decimal = include('decimal')
local Keys = include('keys')

local Histories = {}

-- The levels of suspicion that an item kills workers (model: ItemHistory.Suspicion). A SUSPECT item is never granted in
-- a batch, and an ISOLATED item is granted only to a worker that runs nothing else. Versions that do not know ISOLATED
-- read it as UNSUSPECTED. A CONVICTED item is not granted again, even if it has attempts left.
Histories.UNSUSPECTED = 0
Histories.SUSPECT = 1
Histories.ISOLATED = 2
Histories.CONVICTED = 3

Histories.NONE = {
  attempts = 0, notBefore = 0, releases = 0, suspicion = Histories.UNSUSPECTED, error = '', token = '0', failures = ''}

function Histories.of(index)
  local value = redis.call('HGET', Keys.HISTORIES, index)
  if not value then
    return Histories.NONE
  end
  local attempts, notBefore, releases, suspicion, token, length, rest =
    string.match(value, '^(%d+) (%d+) (%d+) (%d) (%d+) (%d+) (.*)$')
  return {
    attempts = tonumber(attempts), notBefore = tonumber(notBefore), releases = tonumber(releases),
    suspicion = tonumber(suspicion), error = string.sub(rest, 1, tonumber(length)), token = token,
    failures = string.sub(rest, tonumber(length) + 1)}
end

-- Writes an item's history, taking each field from `given` if it is set there and otherwise from `before`.
function Histories.put(index, before, given)
  local it = setmetatable(given, {__index = before})
  redis.call(
    'HSET', Keys.HISTORIES, index,
    Decimal.of(it.attempts) .. ' ' .. Decimal.of(it.notBefore) .. ' ' .. Decimal.of(it.releases) .. ' '
      .. Decimal.of(it.suspicion) .. ' ' .. it.token .. ' ' .. #it.error .. ' ' .. it.error .. it.failures)
end

-- Deletes what is remembered about an item that has become terminal.
function Histories.forget(index)
  redis.call('HDEL', Keys.HISTORIES, index)
  redis.call('HDEL', Keys.REFUNDS, index, 'continued ' .. index, 'waited ' .. index)
  redis.call('ZREM', Keys.WAITERS, 'solo ' .. index, 'away ' .. index, 'stuck ' .. index)
end

return Histories
