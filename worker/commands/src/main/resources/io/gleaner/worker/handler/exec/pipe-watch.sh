# Makes bash write the exit codes of a command's last pipe to a file, if any of them is not 0.
# PipeWatch.java has the command's shell evaluate this text without its comments, after these definitions:
#
#   _gleaner_file     the file
#   _gleaner_events   DEBUG, which comes before each command, and perhaps EXIT
# shellcheck shell=bash disable=SC2154,SC2086
unset GLEANER_PIPE_WATCH
_gleaner_note() {
  # Once the file exists, a later pipe without a failure must replace its content.
  _gleaner_noted=1
  builtin echo "${@:1:$#-1}" >|"$_gleaner_file" || :
}
# The last argument keeps the value of $_, and the redirection keeps the trap out of the output of "set -x".
trap '{ case ${PIPESTATUS[1]+${_gleaner_noted-}${PIPESTATUS[*]}} in *[1-9]*) _gleaner_note "${PIPESTATUS[@]}" "${_-}"; esac; } 2>/dev/null' $_gleaner_events
