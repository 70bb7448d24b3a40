-- The keys of a Job, in the order in which JobKeys passes them. All have the hash tag {JOB}.
local Keys = {}

-- Hash: the fields that job.lua loads, plus spec, digest, dropped and estimate, which only some scripts read.
Keys.JOB = KEYS[1]
-- Bitmap: one bit for each item, set when the item is done.
Keys.DONE = KEYS[2]
-- Hash: index -> "token attempt expiresAt flags worker", where flags is the sum of 1 for a grant in a batch, 2 for an
-- extended lease, and 4 if its holder may be paused and has not had a reprieve.
Keys.LEASES = KEYS[3]
-- Hash: index -> "attempts notBefore releases suspicion token errorLength error failures", only for unfinished items
-- that were granted before (see histories.lua).
Keys.HISTORIES = KEYS[4]
-- Hash: index -> dead letter (see LedgerBlobs).
Keys.DEAD = KEYS[5]
-- Hash: index -> body of a retried dead letter that has yet to be published.
Keys.REPUBLISH = KEYS[6]
-- Hash: id -> "registeredAt seenAt " followed by the worker's description (see LedgerBlobs).
Keys.WORKERS = KEYS[7]
-- Sorted set of "worker index token" with all scores 0, so that one worker's grants form a range.
Keys.GRANTS = KEYS[8]
-- List of the values that hold uncollected results (see ResultBlob).
Keys.RESULTS = KEYS[9]
-- Hash: the uid and final state of a deleted Job.
Keys.TOMBSTONE = KEYS[10]
-- Hash: index -> "wanted", "spent" or the lease of a backup attempt; only for leased items, and only if spec.speculate
-- is set.
Keys.BACKUPS = KEYS[11]
-- Bitmap: one bit for each chunk, set once the chunk will not be granted again and its items are handled individually.
Keys.LOOSE = KEYS[12]
-- Hash: index -> "finder body" for each found item that is not done, where finder is the index of the item that found
-- it; and "by finder" -> "first count left", the range of indexes that the finder found and how many are not done.
Keys.FOUND = KEYS[13]
-- List: the first eight bytes of each value in RESULTS.
Keys.RESULT_HEADS = KEYS[14]
-- Hash: index -> 1 for each item that a user has cancelled and that is not a dead letter yet.
Keys.CANCELLING = KEYS[15]
-- Hash: index -> 1 for each dead letter that is one because it was cancelled.
Keys.CANCELLED = KEYS[16]

-- Keys 17 and 18 belong to streams.lua. They are passed so that they are deleted with the Job.
Keys.PIECES = KEYS[18]

-- Hash: index -> how many attempts an unfinished item was given back; "continued INDEX" -> how often it has continued
-- from a checkpoint; "waited INDEX" -> its requests to wait (see waits.lua); and "worker ID" -> the reason with which a
-- worker was excused (see LedgerRequest.Excuse).
Keys.REFUNDS = KEYS[19]
-- Hash: name -> the record of a host on which an attempt has failed (see hosts.lua).
Keys.HOSTS = KEYS[20]
-- Hash: index -> the hosts on which an unfinished item has failed, and the one it prefers.
Keys.PLACEMENTS = KEYS[21]
-- Hash: index -> body of an item that waits for another host (see placements.lua).
Keys.OFFERS = KEYS[22]

-- Keys 23 to 28 belong to backlog.lua, ready-items.lua and worker-sizes.lua.

-- Sorted set with all scores 0: "solo INDEX" for each item that waits by itself, "away INDEX" for each that has given
-- way to others, and "stuck INDEX" for each that has asked to wait twice since the last success (see waits.lua).
-- A Job that a worker up to 0.5.0 has worked on may also list items that have ended.
Keys.WAITERS = KEYS[29]
-- Hash: index -> body of each unfinished item of a Job that keeps its list in the ledger, unless FOUND has it.
Keys.LIST = KEYS[30]
-- Sorted set of unfinished items of a submitted Job, by the time at which they are due (see schedule.lua).
Keys.SCHEDULE = KEYS[31]

return Keys
