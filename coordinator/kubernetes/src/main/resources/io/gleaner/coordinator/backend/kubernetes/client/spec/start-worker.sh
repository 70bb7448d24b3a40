#!/bin/sh
# Gives the user of any image a writable home and working folder, and then becomes the worker.
# Arguments: a writable folder, "command" or "handler", and the worker's command line.
gleaner_scratch=$1 gleaner_kind=$2
shift 2

# Java spells paths and arguments as the locale does, and the usual variables for Java options are
# meant for the user's own programs. CallerEnvironment gives commands the saved values back.
if [ "$(locale charmap 2>&1)" != UTF-8 ]; then
  export GLEANER_SAVED_LC_ALL="${LC_ALL+=$LC_ALL}" LC_ALL=C.UTF-8
fi
if [ "$gleaner_kind" = command ]; then
  export GLEANER_SAVED_JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS+=$JAVA_TOOL_OPTIONS}"
  export GLEANER_SAVED_JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS+=$JDK_JAVA_OPTIONS}"
  export GLEANER_SAVED__JAVA_OPTIONS="${_JAVA_OPTIONS+=$_JAVA_OPTIONS}"
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
fi

if ! gleaner_problem=$("$1" -version 2>&1); then
  echo "gleaner: Java does not start in this image. Use an image with a newer glibc, or with Java 25 or newer on its PATH. $gleaner_problem" >&2
  exit 2
fi

if [ "${HOME:-/}" = / ] || [ ! -w "$HOME" ]; then
  export HOME="$gleaner_scratch/home"
  mkdir -p "$HOME" || exit 2
fi
# Many programs fail for a user without a name, unless these variables give one.
id -un >/dev/null 2>&1 || export USER="${USER:-gleaner}" LOGNAME="${LOGNAME:-gleaner}"

# Under compose, the working folder is the user's own, and files written elsewhere would be lost.
if [ -z "${GLEANER_COMPOSE_WORKERS-}" ] && { [ "$PWD" = / ] || [ ! -w . ]; }; then
  mkdir -p "$gleaner_scratch/work" || exit 2
  # Links keep relative paths to the files in the image's working folder valid.
  if [ "$PWD" != / ]; then
    for gleaner_file in "$PWD"/* "$PWD"/.[!.]*; do
      [ ! -e "$gleaner_file" ] || ln -s "$gleaner_file" "$gleaner_scratch/work/"
    done
  fi
  cd "$gleaner_scratch/work" || exit 2
fi
exec "$@"
