# Runs Redis and sees to it that it does not outlive the coordinator, however that one ends.
#   $1 the program, $2 its configuration file, $3 the file for its pid, $4 its log,
#   $5 a path that disappears when the coordinator loses the state folder, even while it is paused
# Standard input is the reading end of a pipe of which only the coordinator holds the writing end:
# when the coordinator is gone, killed or not, the pipe ends. Standard output gets Redis' pid.
trap '' INT QUIT HUP TERM TSTP PIPE USR1 USR2 XCPU
exec 3<&0
"$1" "$2" </dev/null >>"$4" 2>&1 3<&- &
redis=$!
echo "$redis" >"$3"
(
  while read -r _; do :; done
  kill -TERM "$redis"
  sleep 5
  kill -KILL "$redis"
) <&3 3<&- >/dev/null 2>&1 &
watcher=$!
(
  trap 'kill -KILL "$!"; wait; exit' ALRM
  while [ -e "$5" ]; do
    sleep 2 &
    wait "$!"
    kill -0 "$redis" || exit
  done
  kill -KILL "$redis"
) </dev/null 3<&- >/dev/null 2>&1 &
fence=$!
echo "$redis"
exec </dev/null >/dev/null 2>&1 3<&-
wait "$redis"
status=$?
# Redis is gone and its pid may be given to another process: nobody must be killed for it.
kill -KILL "$watcher"
kill -ALRM "$fence"
exit "$status"
