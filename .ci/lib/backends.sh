# Provides what the stages of .ci/run test against, and stops it when the stage ends.
# shellcheck shell=bash

rigs=$PWD/testing/rigs
stop_commands=()
export GLEANER_TEST_BACKENDS=embedded
unset GLEANER_BROKER GLEANER_BROKER_FILE GLEANER_LEDGER GLEANER_LEDGER_FILE

# Makes the tests fail if a backend is missing. Otherwise they would be skipped.
require() {
  GLEANER_TEST_BACKENDS+=,$1
}

on_stop() {
  stop_commands=("$(printf '%q ' "$@")" "${stop_commands[@]}")
}

stop_backends() {
  local command
  for command in "${stop_commands[@]}"; do
    eval "$command" || true
  done
}

use_python() {
  GLEANER_TEST_PYTHON=$(.ci/python "$@")
  export GLEANER_TEST_PYTHON
  require python
}

# Selects the server that a new user gets. The other stages use the installed one, because Debian's Redis 7.0 has another barrier.
use_fetched_server() {
  packaging/fetch-server --even-if-installed
  PATH=$PWD/.gleaner/server/bin:$PATH
  redis-server --version
}

start_servers() {
  local variables required=$GLEANER_TEST_BACKENDS
  variables=$(.ci/servers start) || return
  eval "$variables"
  on_stop .ci/servers stop "$GLEANER_TEST_SERVERS"
  GLEANER_TEST_BACKENDS=$required,servers
}

# The tests start and remove the SSH hosts themselves.
use_hosts() {
  "$rigs/hosts" check
  require ssh
}

start_slurm() {
  "$rigs/hosts" check
  on_stop "$rigs/slurm" down
  "$rigs/slurm" up
  require slurm
}

use_docker() {
  docker info >/dev/null || { echo "run: this stage needs a running Docker engine." >&2 && return 1; }
  # The tests remove their containers, whose ports are on this machine, so Testcontainers needs no images of its own.
  export TESTCONTAINERS_RYUK_DISABLED=${TESTCONTAINERS_RYUK_DISABLED:-true}
  export TESTCONTAINERS_HOST_OVERRIDE=${TESTCONTAINERS_HOST_OVERRIDE:-localhost}
  require containers
}

start_engines() {
  on_stop "$rigs/engines" down
  "$rigs/engines" up
  require software
}

# Builds the previous release, whose workers and replicas some tests use. Without its commit, as in a shallow clone, they do without it.
use_previous_release() {
  local version=0.7.0 commit=3048c3af sources
  local folder=$PWD/.gleaner/previous-$version
  [[ -z ${GLEANER_TEST_OLD_PROGRAM:-} ]] && git cat-file -e "$commit" 2>/dev/null || return 0
  if [[ ! -d $folder ]]; then
    sources=$(mktemp -d)
    on_stop rm -rf "$sources"
    git archive "$commit" | tar -x -C "$sources"
    (cd "$sources" && maven -q package -DskipTests -Dspotless.check.skip -pl packaging/distribution -am)
    mv "$sources/packaging/distribution/target/gleaner" "$folder"
  fi
  export GLEANER_TEST_OLD_PROGRAM=$folder/bin/gleaner
}

# The bucket example needs rclone. Without micromamba, its test is skipped.
use_rclone() {
  local folder=$PWD/.gleaner/rclone
  command -v micromamba >/dev/null || return 0
  [[ -x $folder/bin/rclone ]] || micromamba create -qy -p "$folder" -c conda-forge rclone
  export GLEANER_TEST_RCLONE=$folder/bin/rclone
  require rclone
}

# The Spring Boot example is also built with Gradle, on the installed Java. Without micromamba, that test is skipped.
use_gradle() {
  local folder=$PWD/.gleaner/gradle
  command -v micromamba >/dev/null || return 0
  [[ -x $folder/bin/gradle ]] || micromamba create -qy --no-deps -p "$folder" -c conda-forge gradle
  export GLEANER_TEST_GRADLE=$folder/bin/gradle
  require gradle
}

start_kubernetes() {
  require kubernetes
  [[ -z ${KUBECONFIG:-} ]] || return 0
  if command -v kind >/dev/null; then start_kind; else start_cluster_rig; fi
}

start_kind() {
  KUBECONFIG=$(mktemp)
  on_stop rm -f "$KUBECONFIG"
  export KUBECONFIG GLEANER_TEST_LOAD_IMAGES="kind load docker-image --name gleaner-test"
  kind create cluster --name gleaner-test --wait 3m
  on_stop kind delete cluster --name gleaner-test
}

# The rig's node cannot pull images, so it gets them from Docker.
start_cluster_rig() {
  local image images=(busybox:latest perl:latest redis:8 rabbitmq:4.3-management)
  for image in "${images[@]}"; do
    docker image inspect "$image" >/dev/null 2>&1 || docker pull "$image"
  done
  on_stop "$rigs/cluster" down
  "$rigs/cluster" up
  eval "$("$rigs/cluster" env)"
  "$rigs/cluster" load "${images[@]}"
  export GLEANER_TEST_LOAD_IMAGES="'$rigs/cluster' load"
}
