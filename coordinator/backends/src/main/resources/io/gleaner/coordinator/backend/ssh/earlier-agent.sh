# Finds, joins or removes the agent of an earlier connection. It follows greeting.sh, and EarlierAgent.java is at the other end.
# An agent of another version of Gleaner must be found and removed too. The caller sets these variables and then calls one function:
#
#   _session  the agent's unique name, which it and its workers have among their arguments
#   _pid      its process id
#   _folder   its folder
# shellcheck shell=sh disable=SC2154

# The brackets keep grep from finding its own arguments.
_pattern="gleaner[.]session=$_session"

agent_runs() {
  if [ -e /proc/self/cmdline ]; then
    grep -qs "$_pattern" "/proc/$_pid/cmdline"
  else
    # shellcheck disable=SC2009 # pgrep is not in POSIX
    ps -ww -o args= -p "$_pid" | grep -q "$_pattern"
  fi
}

find_agent() {
  if agent_runs; then say yes; else say no; fi
}

# Prints the pids of the agent, its workers, and the commands of the workers whose ids are the arguments.
list_processes() {
  if agent_runs; then echo "$_pid"; fi
  {
    grep -ls "$_pattern" /proc/[0-9]*/cmdline
    [ $# = 0 ] || grep -lsF "$(printf 'GLEANER_WORKER=%s\n' "$@")" /proc/[0-9]*/environ
  } | cut -d / -f 3
}

# Ends those processes, and says whether all are gone. The agent and its workers get some seconds to stop their commands themselves.
remove_agent() {
  if agent_runs; then kill "$_pid"; fi
  _round=0
  while _left=$(list_processes "$@") && [ -n "$_left" ]; do
    _round=$((_round + 1))
    [ "$_round" -le 40 ] || { say no && return; }
    # shellcheck disable=SC2086 # a list of numbers
    [ "$_round" -le 24 ] || kill -9 $_left
    sleep 0.25 || sleep 1
  done
  chmod -R u+rwX "$_folder"
  rm -rf "$_folder"
  say yes
} 2>/dev/null

# Runs AgentLink.java, whose command is in the arguments. The shell goes on only if the agent does not listen any more.
join_agent() {
  (
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    [ "$(locale charmap 2>&1)" = UTF-8 ] || export LC_ALL=C.UTF-8
    exec "$@" 3>&-
  )
  _code=$?
  [ "$_code" = 9 ] || exit "$_code"
  say no
}
