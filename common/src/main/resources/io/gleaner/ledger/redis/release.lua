-- Takes back grants that have no outcome (LedgerRequest.Release; model: Workers.release).
--
-- KEYS  see prelude.lua
-- ARGV  uid; epoch (see holder.lua); worker; 1 if the handlers were started; the excuse, or an empty text; the number of grants, and for each: index, token
-- Returns: the time, 'released', the view
local FREE_RELEASES = 2 -- after this many consecutive releases of an item, each further one counts as an attempt

local STOPPED = 'stopped again and again before it could finish'
local worker, ran = text(), text() == '1'
-- An attempt that the Job's end has stopped never counts, so that the item starts afresh if the Job is reopened.
local started = ran and not ended()
local excuse = text()
givenCause = excuse ~= '' and {reason = excuse, refund = true} or nil
for _ = 1, number() do
  local index, token = text(), text()
  giveBack(worker, index, token)
  local lease, backup = leaseOf(index), backupOf(index)
  local second = backup and backup.token == token
  local mine = second and backup or lease and lease.token == token and lease
  if mine and isChunk(index) then
    loosen(index)
    freed[#freed + 1] = index
  elseif mine then
    if mine.worker ~= worker then
      giveBack(mine.worker, index, token)
    end
    local before = historyOf(index)
    local reason, excused = causeOf(mine.worker)
    local releases, counts = before.releases, false
    if started and excused then
      counts = not refund(index)
    elseif started then
      releases = releases + 1
      counts = releases > FREE_RELEASES
    end
    local given = {attempts = counts and lease.attempt or nil, releases = releases, token = newest(lease.token, before.token)}
    if backup then
      goOn(index, lease, backup, second, counts, before, given)
    else
      if counts then
        -- The item itself may be what stops its workers, by sending them SIGTERM.
        given.attempts, given.suspicion = blame(before, mine)
        given.error = reason or before.error == '' and STOPPED or before.error
      end
      if ran then
        local why = ended() and 'the Job has ended' or job.suspended == 1 and 'the Job was suspended'
        announceDiscard(index, mine, now, why or givenCause and reason or 'its worker was stopped')
      end
      unlease(index)
      putHistory(index, before, given)
      freed[#freed + 1] = index
    end
  end
end
return reply('released', view())
