# The first process of a container. It runs the command, reaps orphans, and waits for background processes, which would die with it.
# StartScript.java puts these definitions before it. Times are in ticks of 50 ms.
#
#   _folder           the folder that the container shares with Container.java
#   _command          a function that executes the command
#   _pid              the process id that the command is to get
#   _linger, _grace   the values of --linger and --grace
#   _warning, _lead   the two parts of --warn-signal
#   _output           the temporary path of the output file, or an empty text
#   _stream           not empty if the command is a stream handler, which serves many items
#   _list_private     a function that calls _list for each folder that is removed with the container
#   _is_mounted       a function that says whether a path in such a folder comes from elsewhere
# shellcheck shell=sh disable=SC2154

# Only in a namespace of its own does "kill -1" mean the container's processes and no others.
if [ $$ != 1 ]; then
  echo "gleaner: the engine must give the container its own process ids, and no init process" >&2
  exit 125
fi
unset GLEANER_CONTAINER
_stopped=
trap : HUP INT QUIT
trap '_stopped=yes' TERM
if [ -n "$_warning" ]; then trap '_linger=$((_linger + _lead))' "$_warning"; fi

# Waits for the other processes for $1 ticks, and fails if any is left.
_await_others() {
  _ticks=$1
  while kill -0 -1; do
    [ "$_ticks" -gt 0 ] || return 1
    if sleep 0.05; then _ticks=$((_ticks - 1)); else sleep 1; _ticks=$((_ticks - 20)); fi
  done
}

# Succeeds if another process could still write to the result or an output file, by the rules of BackgroundWriters.java.
# shellcheck disable=SC3013 # every sh in use has -ef
_has_writer() {
  for _process in /proc/[0-9]*; do
    [ "$_process" != /proc/1 ] || continue
    for _open in "$_process"/fd/*; do
      if [ "$_open" -ef /proc/1/fd/1 ]; then return 0; fi
      [ -n "$_output" ] || continue
      for _file in "${_output%/*}"/* "$_output"/*; do
        if [ "${_file%.log}" = "$_file" ] && [ "$_open" -ef "$_file" ]; then return 0; fi
      done
    done
    if [ -n "$_output" ] && grep -qF -e "$_output" -e GLEANER_OUTPUT "$_process/cmdline"; then return 0; fi
  done
  return 1
}

# Prints the visible files below folder $1. Those that were modified since the start also go to descriptor 8.
# shellcheck disable=SC2317,SC2329,SC3013 # _list_private calls it, and every sh in use has -nt
_list() {
  for _file in "$1"/*; do
    if [ -L "$_file" ] || _is_mounted "$_file"; then
      continue
    elif [ -d "$_file" ]; then
      _list "$_file"
    elif [ -f "$_file" ]; then
      printf '%s\0' "$_file"
      [ "$_folder/started" -nt "$_file" ] || printf '%s\0' "$_file" >&8
    fi
  done
}

# Each container counts its process ids from 1, so a name such as sorted.$$ would be the same in all of them.
while : & wait; [ $! -lt $((_pid - 1)) ]; do :; done

: >"$_folder/started"
while [ -e "$_folder/../paused" ] && [ -e "$_folder/allowed" ]; do sleep 1; done
[ -e "$_folder/allowed" ] || exit 143

_list_private >"$_folder/at-start" 8>/dev/null

# The shell's own reports, such as "Killed", are not the command's output.
exec 9>&2 2>/dev/null
(
  exec 2>&9 9>&-
  _command
)
_code=$?

if kill -0 -1; then
  if ! _await_others "$_linger"; then
    if [ -z "$_stream" ] && _has_writer; then
      echo "gleaner: --linger has killed a background process that could still write to the result or an output file; end the command with wait" >&9
      _stopped=yes
    else
      echo "gleaner: the command left processes running in the background, and they were killed when the --linger time limit expired." >&9
    fi
    kill -TERM -1
    _await_others "$_grace" || kill -KILL -1
  fi
  # The files of background processes that were stopped may be incomplete.
  if [ -n "$_stopped" ] && [ "$_code" = 0 ]; then _code=143; fi
fi
# Hidden files are settings and caches, and links lead to the image's home, but any other file may be a result.
for _file in "$_folder"/home/*; do
  if [ -e "$_file" ] && [ ! -L "$_file" ] && [ "$_code" = 0 ] && [ -z "$_stream" ]; then
    echo "gleaner: the command wrote ~/${_file##*/}, which is removed with its container. Add --env HOME to give it your home folder." >&9
    _code=1
  fi
done
if [ "$_code" = 0 ] || [ -n "$_stream" ]; then _list_private >"$_folder/at-end" 8>"$_folder/modified"; fi
# Unlike a plain "times", this does not end the shell if the file cannot be written.
command times >"$_folder/times"
exit "$_code"
