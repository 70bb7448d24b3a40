# Part of bin/gleaner, which has set gleaner_java, GLEANER_JAVA_FLAGS and GLEANER_HOME. It makes lib/worker.jsa and
# lib/coordinator.jsa, which hold the classes that a run loads. A program that finds its archive starts in about half the time.
# These files are AOT caches, in which the classes are also linked. If create_aot_cache fails, they are plain class archives.
#
# An archive is valid for one Java and for jars of one path, size and modification time. If it does not fit, Java starts without it.

lib=$GLEANER_HOME/lib
. "$lib/archive-functions.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
[ -w "$lib" ] || fail "cannot write to '$lib'. Whoever may change this distribution must run this once."
unset GLEANER_BROKER GLEANER_BROKER_FILE GLEANER_LEDGER GLEANER_LEDGER_FILE
export XDG_STATE_HOME="$work" GLEANER_JAVA_OPTS

run() { # number of items, options
  seq "$1" | { shift && "$GLEANER_HOME/bin/gleaner" run "$@" -- echo; }
}

# Lists the classes of some real runs on the embedded server, in one file for each process.
train() {
  GLEANER_JAVA_OPTS=-XX:DumpLoadedClassList=$work/classes.%p
  # This run fails, but only after it has loaded the clients of both servers.
  run 1 --broker amqp://127.0.0.1:1 --ledger redis://127.0.0.1:1
  # The second refresh finds a stored Job, whose description needs further classes. Only the last run starts a separate worker.
  run 200 -p 2 && run 1 --job again --refresh && run 2 --job again --refresh && run 200 -p 1 -c 1 --job beside --results "$work/beside"
}

# Records program $1 in $1.recording. An AOT cache comes from a single process, so that process also loads the classes of the other runs.
record() {
  GLEANER_JAVA_OPTS="-Dgleaner.preload=$work/$1.classes -XX:AOTMode=record -XX:AOTConfiguration=$work/$1.recording"
  if [ "$1" = coordinator ]; then
    run 20 -p 2 --job again --refresh
  else
    # Both processes write a recording. The worker's is the one without the coordinator's main class.
    GLEANER_JAVA_OPTS=$GLEANER_JAVA_OPTS.%p
    run 20 -p 1 -c 1 && mv "$(grep -L io/gleaner/coordinator/cli/GleanerMain "$work/$1.recording".*)" "$work/$1.recording"
  fi
}

# shellcheck disable=SC2086 # flags are meant to be split
archive() { # program, main class
  jar=$(echo "$lib/gleaner-$1"-[0-9]*.jar)
  class_list "$2" "$work" "$lib" >"$work/$1.classes" || return
  {
    { record "$1" &&
      create_aot_cache "$work/$1.recording" "$work/$1.jsa" "$jar" "$gleaner_java" $GLEANER_JAVA_FLAGS; } ||
      "$gleaner_java" $GLEANER_JAVA_FLAGS -Xlog:disable -Xshare:dump "-XX:SharedClassListFile=$work/$1.classes" \
        "-XX:SharedArchiveFile=$work/$1.jsa" -cp "$jar"
  } >"$work/$1.log" 2>&1 || { cat "$work/$1.log"; return 1; }
}

rm -f "$lib/worker.jsa" "$lib/coordinator.jsa"
train >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "the run that shows which classes are needed failed; see above."; }
archive worker io/gleaner/worker/cli/WorkerMain >&2 &
archive coordinator io/gleaner/coordinator/cli/GleanerMain >&2 || fail "the coordinator's archive of classes could not be made; see above."
wait $! || fail "the worker's archive of classes could not be made; see above."
# Java refuses to record a run that is given an archive, so the archives are installed only after both recordings.
# The first move may copy between file systems. The second is atomic, so no run reads a partial archive.
for program in worker coordinator; do
  mv -f "$work/$program.jsa" "$lib/$program.$$.new" && mv -f "$lib/$program.$$.new" "$lib/$program.jsa" && continue
  rm -f "$lib/$program.$$.new"
  fail "cannot write to '$lib'; see above."
done
