# Part of bin/gleaner, which has set gleaner_java, GLEANER_JAVA_FLAGS and GLEANER_HOME: makes lib/worker.jsa and lib/coordinator.jsa, the classes
# that a run loads as the Java machine wants them in memory. A program that finds its archive starts in about half the time and weighs less.
#
# An archive is valid for one Java and for jars of one path, size and time; where it does not fit, the Java machine starts without it.

lib=$GLEANER_HOME/lib
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
[ -w "$lib" ] || fail "cannot write to '$lib'. Whoever may change this distribution must run this once."

# Of real runs on the embedded servers, a list for each process: one that works itself, and one with a worker beside it.
train() (
  unset GLEANER_BROKER GLEANER_BROKER_FILE GLEANER_LEDGER GLEANER_LEDGER_FILE GLEANER_JAVA_OPTS
  export XDG_STATE_HOME="$work" GLEANER_JAVA_OPTS="-Xshare:auto -XX:DumpLoadedClassList=$work/classes.%p"
  seq 200 | "$GLEANER_HOME/bin/gleaner" run -p 2 -- echo || return
  # The second refresh finds a stored Job, whose description needs further classes.
  for item in 1 2; do
    "$GLEANER_HOME/bin/gleaner" run --job again --refresh -- echo ::: "$item" || return
  done
  # Servers of one's own, as far as it gets without them.
  "$GLEANER_HOME/bin/gleaner" run --broker amqp://127.0.0.1:1 --ledger redis://127.0.0.1:1 -- echo ::: 1
  seq 200 | "$GLEANER_HOME/bin/gleaner" run -p 1 -c 1 --job beside --results "$work/beside" -- true
)

# There is no RabbitMQ to train with. A jar has the names of its classes as plain text.
amqp() {
  LC_ALL=C grep -aoh -e 'com/rabbitmq/\(client\|utility\)/[A-Za-z0-9$/]*\.class' -e 'io/gleaner/queue/amqp/[A-Za-z0-9$/]*\.class' \
    "$lib"/amqp-client-*.jar "$lib"/gleaner-common-*.jar | sed -e 's/\.class$//' -e '/Micrometer\|OpenTelemetry\|recovery\|client\/[A-Za-z]*Rpc/d'
}

archive() { # name, main class
  # From JDK 24 on a name is followed by more.
  list=$(grep -l "^$(echo "$2" | tr . /)\( \|\$\)" "$work"/classes.*) || return 1
  # In an order that does not depend on which thread came first, and without the numbers, which are those of one process. With a lambda that
  # implements one of its interfaces, a library that is compiled for Java 5 would lose that interface and all that implements it.
  # shellcheck disable=SC2086 # a list of files
  { sed -e '/^#/d' -e '/ source: /d' -e '/^@lambda-proxy.*picocli/d' -e '/^[^@]/s/ .*//' $list; amqp; } | LC_ALL=C sort -u >"$work/$1.classes"
  # shellcheck disable=SC2086 # flags are meant to be split
  "$gleaner_java" $GLEANER_JAVA_FLAGS -Xlog:disable -Xshare:dump "-XX:SharedClassListFile=$work/$1.classes" "-XX:SharedArchiveFile=$work/$1.jsa" \
    -cp "$(echo "$lib/gleaner-$1"-[0-9]*.jar)" >"$work/$1.log" 2>&1 || { cat "$work/$1.log"; return 1; }
  mv -f "$work/$1.jsa" "$lib/$1.jsa"
}

rm -f "$lib/worker.jsa" "$lib/coordinator.jsa"
train >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "the run that shows which classes are needed failed; see above."; }
archive worker io.gleaner.worker.cli.WorkerMain >&2 &
archive coordinator io.gleaner.coordinator.cli.GleanerMain >&2 || fail "the coordinator's archive of classes could not be made; see above."
wait $! || fail "the worker's archive of classes could not be made; see above."
