-- Settings for the scripts that run in Redis (see docs/internals/architecture.md). No library is a global, so luacheck
-- reports both a library that is used without an include and an include that is not used.
std = 'lua51'
read_globals = {
  'ARGV',
  'KEYS',
  'include',
  redis = {fields = {'call', 'error_reply', 'pcall'}},
  struct = {fields = {'pack', 'unpack'}},
}
not_globals = {'debug', 'dofile', 'io', 'loadfile', 'module', 'os', 'package', 'print', 'require'}
