# Prepares a host and runs the agent there. It follows greeting.sh, and Bootstrap.java is at the other end.
#
# Some lines that the script sends are questions, and nothing arrives on standard input except the answer to the
# last one, so no program here can read too far. The caller sets these variables and then calls main:
#
#   _program     the name of the folder with the jars
#   _entries     the class path, as names in that folder, separated by spaces
#   _min_java    the oldest usable version of Java
#   _remote_dir  where to keep the files, or empty to choose a place
#   _session     a unique name for the agent and its folder
#   _agent       the agent's JVM options and main class, separated by spaces
#   _needs       the agent's first argument
#   _expected    what the command uses on the machine of the run, separated by spaces
#
# The arguments of main are the paths under which this host may see the run's folder.
# shellcheck shell=sh disable=SC2154

fail() {
  say "error $*"
  exit 1
}

# Runs a command that reads from the connection. After a cut, sshd may keep the connection open for hours.
with_timeout() {
  if [ -n "$_has_timeout" ]; then timeout 120 "$@"; else "$@"; fi
}

# Exits with 9 if the connection has ended.
ask() {
  say "$@"
  _answer=$(with_timeout head -n 1) && [ -n "$_answer" ] || exit 9
}

# Copies an archive from the connection to standard output. Each piece follows its length in nine digits.
receive() {
  while say more && _length=$(with_timeout dd bs=1 count=9 2>/dev/null) && [ "$_length" -gt 0 ]; do
    with_timeout head -c "$_length" || return
  done
}

# Prints the major version of the Java program $1. Reading its file `release` is quicker than starting it.
java_version() {
  _real=$(readlink -f "$1") || _real=$1
  { sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "${_real%/bin/java}/release" | grep . ||
    "$1" -version 2>&1 </dev/null | sed -n 's/.* version "\([0-9]*\).*/\1/p'; }
} 2>/dev/null

# Sets _java to the host's Java, or else _runtime to the name of the one that the coordinator offers.
find_java() {
  _runtime=
  for _java in "${JAVA_HOME:-/nonexistent}/bin/java" "$(command -v java)"; do
    [ -x "$_java" ] && [ "$(java_version "$_java")" -ge "$_min_java" ] 2>/dev/null && return
  done
  _library=$(getconf GNU_LIBC_VERSION 2>/dev/null || ldd --version 2>&1 | sed -n '1s/^musl.*/musl/p')
  ask runtime "$(uname -s) $(uname -m) $_library"
  _runtime=$_answer
}

# Programs that clean temporary folders may have removed some of the files.
is_installed() {
  [ -f "$_base/$1/.count" ] && [ "$(find "$_base/$1" -type f | wc -l)" -eq "$(cat "$_base/$1/.count")" ] 2>/dev/null
}

# Installs bundle $1 by renaming a complete folder. If another host that shares the folder is quicker, its copy stays.
install() {
  until is_installed "$1"; do
    ask install "$1"
    [ "$_answer" = now ] || continue
    _new=$_folder/$1
    mkdir "$_new" && : >"$_new/.count" || return
    receive | { (cd "$_new" && tar -xmzf -) >&2 || rm -f "$_new/.count"; cat >/dev/null; }
    [ -f "$_new/.count" ] && find "$_new" -type f | wc -l >"$_new/.count" || return
    find "$_new" -type f -exec sync {} + 2>/dev/null
    if [ -d "$_base/$1" ] && ! is_installed "$1"; then mv "$_base/$1" "$_folder/incomplete-$1"; fi
    mv "$_new" "$_base/" 2>/dev/null
    rm -rf "$_new" "$_folder/incomplete-$1"
    is_installed "$1" || return
  done
  touch "$_base/$1"
}

# Anybody can make a folder in /tmp, under any name.
is_private() {
  # shellcheck disable=SC3067 # every sh in use has -O
  [ -d "$_base" ] && [ ! -L "$_base" ] && [ -O "$_base" ] && chmod 700 "$_base"
}

# True if folder $1 has what only Gleaner puts into a folder of that name: a marker, its whole known content, or a Job's uid.
is_own() {
  _x='[0-9a-f][0-9a-f][0-9a-f][0-9a-f]'
  # shellcheck disable=SC2254 # a pattern
  case ${1##*/} in
    program-* | java-*) [ -f "$1/.count" ] ;;
    session-*) [ "$(cat "$1/probe")" = '#!/bin/sh' ] ;;
    classes-*[!0-9]*) false ;;
    classes-*) [ -d "$1" ] && [ -z "$(find "$1/." ! -name . ! \( -type f \( -name list -o -name archive \) \))" ] ;;
    .gleaner-checkpoints-*-$_x$_x-$_x-$_x-$_x-$_x$_x$_x) ;;
    *) false ;;
  esac
}

# Removes whatever no run has used for a day. An agent touches what it uses.
remove_old_files() {
  for _old in "$_base"/program-* "$_base"/java-* "$_base"/classes-* "$_base"/session-*; do
    case ${_old##*/} in "$_program" | "$_runtime") continue ;; esac
    [ -z "$(find "$_old" -prune -mmin +1440)" ] || ! is_own "$_old" || rm -rf "$_old"
  done
  # Checkpoints stay until nothing in their Job's folder has changed for 30 days.
  for _old in "$_base"/.gleaner-checkpoints-*; do
    [ -z "$(find "$_old" -prune -mtime +29)" ] || [ -n "$(find "$_old" -mtime -30)" ] || ! is_own "$_old" || rm -rf "$_old"
  done
} 2>/dev/null

# Makes the agent's folder in $_base and installs what is missing. If that fails, the last line on standard error says why.
use_base() {
  case $_base in *:*) echo "a class path cannot contain ':'" >&2 && return 1 ;; esac
  (umask 077 && mkdir -p "$_base") || return
  is_private || { echo "it is not a folder that belongs to you" >&2 && return 1; }
  remove_old_files
  mkdir "$_folder" "$_folder/work" && echo '#!/bin/sh' >"$_folder/probe" && chmod +x "$_folder/probe" || return
  "$_folder/probe" 2>/dev/null || { echo "programs cannot run there (noexec)" >&2 && return 1; }
  install "$_program" && { [ -z "$_runtime" ] || install "$_runtime"; }
}

try_base() {
  _folder=$_base/$_session
  _problem=$(use_base 2>&1) && return
  [ $? != 9 ] || exit 1
  rm -rf "$_folder"
  _problems="$_problems $_base ($(echo "${_problem:-the installation is incomplete}" | sed -e '/^tar: .*previous errors/d' | sed -n '$s/.*: //;$p'))"
  return 1
}

choose_base() {
  _own=gleaner-$(id -u)
  case $_remote_dir in
    '') set -- "${XDG_CACHE_HOME:-$HOME/.cache}/gleaner" ${TMPDIR:+"$TMPDIR/$_own"} "/var/tmp/$_own" "/tmp/$_own" ;;
    /*) set -- "$_remote_dir/$_own" ;;
    *) set -- "$HOME/${_remote_dir#\~/}/$_own" ;;
  esac
  # A place that has everything comes first, so that a home that is nearly full is not tried at every start.
  for _base; do
    [ -d "$_base/$_program" ] && [ -d "$_base/$_runtime" ] && try_base && return
  done
  _problems=
  for _base; do
    try_base && return
  done
  fail "Gleaner's files cannot be put in any of these folders:$_problems. Name another with --remote-dir"
}

# Changes to the run's folder if this host shares it, and to an empty one otherwise.
choose_working_folder() {
  for _path; do
    [ -d "$_path" ] || continue
    ask probe "$(stat -c '%i %Z' "$_path/." 2>/dev/null)"
    if [ -e "$_path/$_answer" ] && cd "$_path"; then
      say shared
      _is_shared=yes
      return
    fi
  done
  cd "$_folder/work" || exit
}

# Says which of the variables ($NAME) and files in _expected this host lacks. One that shares the folder has the user's files.
report_missing() {
  _missing=
  for _name in $_expected; do
    case $_name in
      \$*) printenv "${_name#?}" >/dev/null ;;
      \~/*) [ -n "${_is_shared:-}" ] || [ -e "$HOME${_name#?}" ] ;;
      *) [ -n "${_is_shared:-}" ] || [ -e "$_name" ] ;;
    esac || _missing="$_missing $_name"
  done
  [ -z "$_missing" ] || say "missing$_missing"
}

# Saves variable $1 for the commands, as bin/gleaner does, then sets it to $2, or unsets it if there is no $2.
override() {
  eval "export GLEANER_SAVED_$1=\"\${$1+=\$$1}\""
  if [ $# = 2 ]; then export "$1=$2"; else unset "$1"; fi
}

prepare_environment() {
  for _name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    override "$_name"
  done
  # Without a UTF-8 locale, Java cannot open files whose names are not ASCII.
  [ "$(locale charmap 2>&1)" = UTF-8 ] || override LC_ALL C.UTF-8
  # shellcheck disable=SC3045 # every sh in use has this option
  GLEANER_CALLER_OPEN_FILES=$(ulimit -Sn)
  export GLEANER_CALLER_OPEN_FILES
}

# Java starts much faster from an archive of the classes that it needs, which fits only one Java and one copy of the jars.
# The first run lists the classes and the second archives them, so a host that is used once pays nothing.
# Sets _classes to the folder for the list and the archive, and _archive to the archive if there is one.
find_class_archive() {
  set -- "$_java" "$_base/$_program/.count"
  _classes=$({ stat -L -c '%n %s %Y' "$@" || stat -L -f '%N %z %m' "$@"; } | cksum)
  _classes=$_base/classes-${_classes%% *}
  _archive=$_classes/archive
  # Of the hosts that share the folder, only one gets the list.
  if [ ! -e "$_archive" ] && mv "$_classes/list" "$_folder/list"; then
    archive_classes
  fi
  touch -c "$_classes"
  [ -s "$_archive" ] || _archive=
} 2>/dev/null

# A failure leaves an empty archive, so that later runs do not try again.
archive_classes() {
  ${_has_timeout:+timeout 60} "$_java" -XX:+UseSerialGC -XX:-UsePerfData -Xmx512m -Xshare:dump "-XX:SharedClassListFile=$_folder/list" \
    "-XX:SharedArchiveFile=$_folder/archive" -cp "$_class_path" </dev/null >&2 &&
    sync "$_folder/archive" && mv -f "$_folder/archive" "$_archive" && return
  rm -f "$_folder/archive"
  touch "$_archive"
}

# Merges the lists of the agent and of a worker (see ClassArchive.java), and filters them as lib/archive-functions.sh does.
keep_class_list() {
  [ -f "$_folder/worker.classes" ] && [ ! -e "$_classes/archive" ] && mkdir -p "$_classes" || return 0
  sed -e '/^#/d' -e '/ source: /d' -e '/^@lambda-proxy.*picocli/d' -e '/^[^@]/s/ .*//' "$_folder/agent.classes" "$_folder/worker.classes" |
    LC_ALL=C sort -u >"$_folder/list" && mv -f "$_folder/list" "$_classes/list"
} 2>/dev/null

run_agent() {
  if [ -n "$_archive" ]; then
    set -- "-XX:SharedArchiveFile=$_archive" "-Dgleaner.classArchive=$_archive"
  else
    set -- "-XX:DumpLoadedClassList=$_folder/agent.classes"
  fi
  # shellcheck disable=SC2086 # a list of words
  "$_java" "$@" -cp "$_class_path" "-Dgleaner.session=$_session" $_agent "$_needs" \
    "$_folder" "$_base/$_program" "$_base/${_runtime:-$_program}" "$_classes" <&4 >&3 3>&- 4<&-
}

remove_folder() {
  [ -z "$_folder" ] || { cd / && chmod -R u+rwX "$_folder"; rm -rf "$_folder"; }
} 2>/dev/null

# Runs the agent, cleans up after it, and prints its exit code. All of that outlives the connection and the shell that called it.
keep_agent() {
  trap '' HUP PIPE
  trap : TERM
  run_agent
  _code=$?
  keep_class_list
  remove_folder
  echo "$_code"
}

# Exits with the agent's exit code $1, unless the reason is that the copied Java does not run here.
agent_failed() {
  [ -z "$_runtime" ] || _problem=$("$_java" -Xshare:off -version 2>&1 </dev/null) ||
    fail "it has no Java $_min_java or newer, and the Java of this machine does not run there ($(echo "$_problem" | tail -n 1)). Install Java there, or load it with --setup"
  exit "$1"
}

main() {
  exec 4<&0
  _folder=
  trap remove_folder EXIT
  trap 'exit 1' HUP INT TERM PIPE
  _has_timeout=$(timeout 60 echo yes 2>/dev/null)
  prepare_environment
  find_java
  choose_base
  [ -z "$_runtime" ] || _java=$_base/$_runtime/bin/java
  choose_working_folder "$@"
  report_missing
  say program "$_base/$_program"
  say folder "$_folder"
  say java "$_java"
  _class_path=
  for _name in $_entries; do
    _class_path=${_class_path:+$_class_path:}$_base/$_program/$_name
  done
  find_class_archive
  trap - EXIT HUP INT TERM PIPE
  # In the background, the agent is no descendant of this shell, which only waits for its output.
  _code=$(keep_agent &)
  [ "$_code" = 0 ] || agent_failed "${_code:-1}"
  exit 0
}
