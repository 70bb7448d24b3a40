# How the stages of .ci/run call Maven, pytest and the linters.
# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with .ci/run

export GLEANER_PROGRAM=$PWD/packaging/distribution/target/gleaner/bin/gleaner
in_one_jvm=(-DforkCount=1 -Dgleaner.test.concurrent=true)

# Tests wait much of the time, so three processes run at once. Under --release, they are limited by the cores and nothing
# runs beside them, because a busy machine lets their short leases expire.
alone=${GLEANER_TEST_ALONE:-}
forks=3
[[ -z $alone ]] || forks=$(($(nproc) < forks ? $(nproc) : forks))

# Runs a command whose failure fails the stage but does not end it.
check() {
  "$@" || { failed=1 && printf '\nFAILED command: %s\n' "$*"; }
}

# Starts a command in the background, in a process group of its own. finish_beside prints its output and returns its exit code.
start_beside() {
  setsid env --default-signal=INT "$@" >"$logs/$stage-beside.log" 2>&1 &
  beside=$!
  on_stop stop_beside
  [[ -z $alone ]] || wait "$beside" || true # finish_beside gets the exit code again
}

finish_beside() {
  local code=0
  wait "$beside" || code=$?
  beside=
  cat "$logs/$stage-beside.log"
  return "$code"
}

stop_beside() {
  [[ -z $beside ]] || kill -- "-$beside"
}

maven() {
  mvn -B -ntp ${alone:+-T1} "$@"
}

# Without clean, classes of an earlier build would escape the compiler's checks.
build_program() {
  .ci/install
  maven clean verify -Dmaven.test.skip.exec -DskipITs "$@"
  "$GLEANER_PROGRAM" archive-classes
}

# Runs JUnit on the finished build. Maven would skip the modules that depend on one with a failed test, so it is told to
# ignore failures, and its output decides. It is also a failure if no test ran.
junit() {
  local output=$logs/$stage-maven.log
  rm -rf {*,*/*}/target/failsafe-reports/"$stage"
  maven verify -Pprebuilt -Dmaven.test.failure.ignore -Dgleaner.stage="$stage" -Dgleaner.test.path="$PATH" \
    -Dgleaner.prebuilt="$GLEANER_PROGRAM" "$@" | tee "$output" &&
    ! grep -aq '^\[ERROR\]' "$output" &&
    grep -aq 'Tests run: [1-9]' "$output"
}

# junit_deep EXCLUDED_TAGS OPTION...
junit_deep() {
  local excluded=$1
  [[ -n $soak ]] || excluded+=${excluded:+,}soak
  junit -Pdeep -DforkCount="$forks" ${excluded:+"-DexcludedGroups=$excluded"} "${@:2}"
}

# junit_named CLASS_PATTERN EXCLUDED_TAGS OPTION...
junit_named() {
  junit_deep "$tagged_stages${2:+,$2}" -Dfailsafe.includes="$1" "${@:3}"
}

# Runs the tests that are tagged with the name of the stage.
junit_tagged() {
  junit_deep '' -Dgroups="$stage" "$@"
}

# pytest MARKERS OPTION...
# Some tests send SIGINT, which Python would ignore if .ci/run was started in the background.
pytest() {
  (cd python && env --default-signal=INT "$GLEANER_TEST_PYTHON" -m pytest -q -ra --tb=short --durations=10 \
    --numprocesses="${GLEANER_TEST_PYTEST_PROCESSES:-$forks}" -m "$@")
}

pytest_on_rabbitmq() {
  local markers=$1
  [[ -n $soak ]] || markers+=' and servers'
  start_servers && GLEANER_BROKER=$GLEANER_TEST_BROKER GLEANER_LEDGER=$GLEANER_TEST_LEDGER pytest "$markers" "${@:2}"
}
