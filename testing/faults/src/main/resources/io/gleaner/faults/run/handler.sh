#!/bin/sh
# The handler of a Job under faults. Arguments: the run's folder; the item, "SECONDS FLAVOUR".
# It tells the journal what it does, one appended line an event (see JournalEvent.java), and has a child with a child of its own.
folder=$1
# shellcheck disable=SC2086 # the item is meant to be split
set -- $2
seconds=$1
flavour=$2
index=$GLEANER_ITEM_INDEX
token=$GLEANER_FENCING_TOKEN

tell() {
  read -r now _ </proc/uptime
  echo "$now $1 $GLEANER_WORKER $index $GLEANER_ATTEMPT $token $$ ${2:--}" >>"$folder/journal"
}

# Whatever lives of this item's earlier attempts. The number of a process may be another's by now, so its environment decides.
known=$folder/pids/$index
if [ -f "$known" ]; then
  while read -r pid old; do
    # A process that waits for its stopped child to exec has SIGSTOP pending instead.
    if grep -qsE '^(State:.T|ShdPnd:.*[4-7c-f]....$)' "/proc/$pid/status"; then state=PAUSED; else state=LEFT; fi
    if { tr '\0' '\n' <"/proc/$pid/environ" | grep -qx "GLEANER_FENCING_TOKEN=$old"; } 2>/dev/null; then
      tell "$state" "$old"
    fi
  done <"$known"
fi
step=0
checkpoint=${GLEANER_CHECKPOINT:+$GLEANER_CHECKPOINT/step}
if [ -f "$checkpoint" ]; then
  read -r step <"$checkpoint"
fi
tell START "$step"
if [ -f "$folder/broken-${GLEANER_WORKER%%-*}" ]; then
  tell END 127
  exit 127
fi
echo "$$ $token" >>"$known"
# Half of the file that it is to write. Of a superseded attempt the place may be gone by now.
echo "$token" 2>/dev/null >"$GLEANER_OUTPUT"

# Ends early, with a result and a file that look whole.
# shellcheck disable=SC2317,SC2329 # the trap calls it
quit() {
  echo "$token" 2>/dev/null >>"$GLEANER_OUTPUT"
  tell QUIT
  echo "$token"
  exit 0
}
case $flavour in
  graceful | brief | long) trap quit TERM ;;
esac

if [ "$flavour" = brief ]; then
  echo "$token" 2>/dev/null >>"$GLEANER_OUTPUT"
  tell END 0
  echo "$token"
  exit 0
fi
if [ "$flavour" = stubborn ]; then
  trap '' TERM
fi
{ while :; do tell TICK; sleep 0.1; done; } >/dev/null 2>&1 &
child=$!
echo "$child $token" >>"$known"

code=0
if ! [ -f "$folder/mended" ]; then
  case $flavour in
    deadly)
      tell SUICIDE
      kill -9 "$PPID"
      ;;
    failing) code=7 ;;
    hopeless) code=42 ;;
  esac
fi
if [ "$GLEANER_ATTEMPT" = 1 ]; then
  case $flavour in
    suicide)
      tell SUICIDE
      kill -9 "$PPID"
      ;;
    flaky | finder) code=7 ;;
  esac
fi
if [ "$flavour" = finder ]; then
  # What an attempt finds that fails is found again.
  printf '0.100 plain\n0.100 flaky\n' >"$GLEANER_MORE"
fi
# Prints half of an output that is too large to travel inside a result (see RunFiles.java).
print_half() {
  if [ "$flavour" = wordy ]; then
    yes "$token" | head -n 50000
  fi
}
print_half
if [ "$flavour" = long ]; then
  # Unlike one long sleep, these steps make no progress while the handler is paused.
  while [ "$step" -lt "${seconds%.*}" ]; do
    sleep 1
    step=$((step + 1))
    if [ -n "$checkpoint" ]; then
      echo "$step" >"$checkpoint.new" && mv "$checkpoint.new" "$checkpoint" && tell SAVED "$step"
    fi
  done
else
  sleep "$seconds"
fi
print_half
{ kill -9 "$child"; wait "$child"; } 2>/dev/null
echo "$token" 2>/dev/null >>"$GLEANER_OUTPUT"
tell END "$code"
echo "$token"
exit "$code"
