# Kills what a worker has started when the worker is gone. Kills or pauses it when a deadline passes.
# Arguments: the worker's id, the worker's pid, two folders that go with the worker. Two pipes that only the worker writes:
#   standard input:      N SECONDS  deadline N is so far away; its end is the worker's end
#                        (empty)    read the second pipe now
#   descriptor 2, read:  + GROUP    a process group runs          - GROUP    it is gone
#                        d N        deadline N is set, whatever it was before
#                        p          from now on, a passed deadline pauses the processes until the next one is set
#                        e          the worker is ending in an orderly way, and starts nothing more
# Descriptor 1 is the second pipe's other end, for what the timers say.
# Groups come and go thousands of times a second, so their lines stay in the pipe until the guard is
# woken through a third one, whose ends are descriptors 3 (read) and 4 (write).
# Needs sleep; with grep, tr and /proc it also finds processes that left their group or were never
# told of, by GLEANER_WORKER in their environment.
trap '' HUP INT QUIT TERM TSTP TTIN TTOU USR1 USR2 ALRM
cd /
id=$1
worker=$2
folder=$3
fixed_folder=$4
if sleep 0.01 2>/dev/null; then fractions=yes; else fractions=; fi

# Makes the guard read all waiting lines, and then the line $1. A dot marks the end of that batch.
# The guard is woken first, because the second pipe may be full.
wake() {
  echo >&4
  printf '%s\n.\n' "$1"
}

# Says "t N" when deadline N is over, and "q" when the worker is gone. A timer is never stopped; it
# is out of date when a later deadline has come.
time_out() {
  while IFS= read -r line; do
    if [ -z "$line" ]; then
      wake ''
      continue
    fi
    number=${line%% *}
    seconds=${line#* }
    if [ -z "$fractions" ]; then seconds=${seconds%.*}; fi
    { sleep "$seconds"; wake "t $number"; } </dev/null &
  done
  wake q
}

forget() {
  case $groups in
    *" $1 "*) groups="${groups%%" $1 "*} ${groups#*" $1 "}" ;;
  esac
}

# Passes a signal or REMOVE to the script that a worker with containers has written.
containers() {
  # shellcheck disable=SC3067 # dash, bash and BusyBox all have -O
  if [ -f "$folder/containers/control" ] && [ -O "$folder" ] && [ ! -h "$folder" ]; then
    /bin/sh "$folder/containers/control" "$1" </dev/null
  fi
}

# Sends the signal $1 to all processes of the worker's commands.
strike() {
  for group in $groups; do kill "-$1" "-$group"; done 2>/dev/null
  containers "$1"
  search "$1"
}

# Sends the signal $1 to the processes that have the worker's id in their environment.
search() {
  round=0
  struck=' '
  # A process may start another between being found and being signalled: look until no new one is found.
  while [ "$round" -lt 50 ]; do
    round=$((round + 1))
    found=
    for file in $(grep -lsF "GLEANER_WORKER=$id" /proc/[0-9]*/environ 2>/dev/null); do
      pid=${file#/proc/}
      pid=${pid%/environ}
      case " $worker$struck" in *" $pid "*) continue ;; esac
      if tr '\0' '\n' <"$file" 2>/dev/null | grep -qxF "GLEANER_WORKER=$id"; then
        kill "-$1" "$pid" 2>/dev/null && found=yes
        if [ "$1" != KILL ]; then struck="$struck$pid "; fi
      fi
    done
    if [ -z "$found" ]; then break; fi
  done
}

# Handles the lines up to the next dot. Fails if the worker is gone.
read_batch() {
  while IFS= read -r line; do
    word=${line#??}
    case $line in
      +*)
        forget "$word"
        groups="$groups$word "
        # Started by a worker that has just thawed and does not know yet that it is late.
        if [ -n "$late" ]; then kill "-$signal" "-$word" 2>/dev/null; fi
        ;;
      -*) forget "$word" ;;
      d*)
        timer=$word
        if [ -n "$late" ] && [ "$signal" = STOP ]; then strike CONT; elif [ -n "$late" ]; then containers CONT; fi
        late=
        ;;
      t*)
        if [ "$word" = "$timer" ]; then
          late=yes
          strike "$signal"
        fi
        ;;
      p) signal=STOP ;;
      e) orderly=yes ;;
      .) return 0 ;;
      q) break ;;
    esac
  done
  return 1
}

keep() {
  groups=' '
  timer=0
  signal=KILL
  late=
  orderly=
  while :; do
    if [ -z "$late" ]; then
      read -r _ <&3
      read_batch || break
    else
      # After a deadline has passed, no line may wait.
      read_batch || break
      read -r _ <&3
    fi
  done
  strike KILL
  if containers REMOVE && { [ -d "$folder" ] || [ -d "$fixed_folder" ]; }; then rm -rf "$folder" "$fixed_folder"; fi
  # The worker may have died while it was starting a command, whose environment shows only once its exec is complete.
  if [ -z "$orderly" ]; then
    for pause in 0.1 0.3 1 2; do
      sleep "$pause"
      search KILL
    done
  fi
  # The last act: this guard's own process group, with the timers that are left. Named by number, so that it is never the caller's.
  kill -9 "-$$"
}

# What runs in the background reads /dev/null instead of standard input: hence the detour.
exec 5<&0 6<&2 2>/dev/null
time_out <&5 3<&- 5<&- 6<&- &
exec 0<&6 1>/dev/null 4>&- 5<&- 6<&-
keep
