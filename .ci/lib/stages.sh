# The stages of .ci/run, in the order in which they run. Each has a function, and gets a job on GitHub.
# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with .ci/run
. .ci/lib/backends.sh
. .ci/lib/tools.sh

default_stages=(lint unit integration servers python)
other_stages=(faults examples site runs python-versions joblib ssh slurm software release containers compose kubernetes soak)

# These stages check the sentences, tables or links of Markdown pages. See inputs_of in release.sh.
stages_that_read_text=(lint unit integration python examples site)

# A JUnit test that is tagged with one of these stages belongs to it. Any other test belongs to a stage by the name of its class.
tagged_stages=examples,ssh,slurm,software,release,compose,kubernetes

stage_lint() {
  .ci/install
  start_beside .ci/lint-scripts
  check maven -q --fail-at-end spotless:check
  ((failed)) || build_program -Pstrict -Dspotless.check.skip
  check finish_beside
}

stage_unit() {
  use_python
  use_fetched_server
  command -v promtool >/dev/null || .ci/install prometheus
  require rabbitmq,prometheus
  check junit
}

stage_integration() {
  command -v strace >/dev/null || .ci/install strace
  use_fetched_server
  check junit_named '*IT' quick -Dfailsafe.excludes='*ServersIT,*FaultIT,*ContainersIT' "${in_one_jvm[@]}" \
    -Dgleaner.unit.skip=false -Dgleaner.unit.tags=slow
}

stage_servers() {
  # The stage integration opens the stored Jobs of every release. This one repeats that for the oldest and the two latest.
  local not_repeated=queue-independent releases='0.1.0-2026-11-28|0.7.0|0.8.0'
  [[ -z $soak ]] || not_repeated='' releases='.*'
  # These runs damage their ledger, so they get servers of their own.
  start_servers
  start_beside .ci/e2e
  start_servers
  check junit_named '*ServersIT' "$not_repeated" -Dgleaner.releases="$releases"
  check finish_beside
}

stage_faults() {
  .ci/install haproxy postgresql
  require haproxy,postgres,namespaces
  use_gradle
  [[ -z $soak ]] || use_previous_release
  start_servers
  check junit_named '*FaultIT' ''
  use_python
  check pytest 'faults and not hosts' --numprocesses=0
  check pytest_on_rabbitmq 'faults and not hosts' --numprocesses=0
}

stage_examples() {
  command -v gnuplot >/dev/null || .ci/install gnuplot-nox
  check junit_tagged "${in_one_jvm[@]}"
  [[ -z ${GLEANER_TEST_PAGES:-} ]] || return 0
  start_servers
  GLEANER_BROKER=$GLEANER_TEST_BROKER GLEANER_LEDGER=$GLEANER_TEST_LEDGER check testing/java-example -Pprebuilt
  command -v curl >/dev/null || .ci/install curl
  check testing/spring-boot/run -Pprebuilt
  use_python
  check pytest examples
  check pytest_on_rabbitmq examples
}

stage_site() {
  # The hooks' types are checked here, because the Python of the stage lint has no MkDocs.
  check "$(.ci/python site)" -m mypy --strict packaging/site/hooks.py
  check packaging/site/build
}

stage_runs() {
  command -v chromium >/dev/null || .ci/install chromium
  command -v strace >/dev/null || .ci/install strace
  command -v Rscript >/dev/null || .ci/install r-base-core
  command -v node >/dev/null || .ci/install nodejs
  command -v sqlite3 >/dev/null || .ci/install sqlite3
  command -v make >/dev/null || .ci/install make
  command -v jq >/dev/null || .ci/install jq
  command -v prometheus >/dev/null || .ci/install prometheus
  PATH=$PATH:/usr/sbin command -v nginx >/dev/null || .ci/install nginx-light
  require browser,prometheus,nginx
  [[ -z $soak ]] || use_previous_release
  check testing/smoke "$GLEANER_PROGRAM"
  start_servers
  check junit_named '*E2E' ''
}

stage_python() {
  local excluded='quick or wheel or joblib or software or examples or faults'
  [[ -n $soak ]] || excluded+=' or servers or soak'
  use_python
  check pytest "not ($excluded)"
  check pytest_on_rabbitmq 'not (wheel or joblib or software or examples or faults)'
}

stage_python_versions() {
  local age
  for age in oldest newest; do
    use_python "$age"
    check pytest versions
  done
}

stage_joblib() {
  use_python
  use_hosts
  # joblib's own tests give their scripts only seconds, so nothing runs beside them.
  check env PYTHONPATH="$PWD/python/src" "$GLEANER_TEST_PYTHON" python/tests/joblib_suite.py -q
  check pytest 'joblib and not quick' --numprocesses=2
  check pytest_on_rabbitmq 'joblib and not hosts' --numprocesses=0
}

stage_ssh() {
  use_hosts
  use_python
  check pytest 'faults and hosts' --numprocesses=0
  start_servers
  check junit_tagged -DforkCount=1
}

stage_slurm() {
  start_slurm
  start_servers
  check junit_tagged -DforkCount=1
}

stage_software() {
  use_docker
  use_python
  use_hosts
  GLEANER_TEST_CONDA_PYTHON=$(.ci/python sent)
  export GLEANER_TEST_CONDA_PYTHON
  # Its folder also has conda-pack and uv.
  PATH=$PATH:${GLEANER_TEST_CONDA_PYTHON%/*}
  # These tests start and remove the SSH hosts, so they run one at a time.
  check pytest software --numprocesses=0
  start_slurm
  start_engines
  start_servers
  check junit_tagged -DforkCount=1
}

stage_release() {
  use_python
  use_docker
  require micromamba
  if [[ -n $soak ]] && "$rigs/hosts" check; then
    use_hosts
    .ci/install python3-venv python3-cloudpickle
  fi
  # The launcher makes a build of its own, which no other stage uses.
  start_beside ./gleaner run -- echo ::: built
  check junit_tagged
  check finish_beside
}

stage_containers() {
  use_docker
  check junit_named '*ContainersIT' ''
}

stage_compose() {
  use_docker
  require compose
  check junit_tagged
}

stage_kubernetes() {
  use_docker
  use_rclone
  .ci/install amqp-tools python3-pika iproute2
  start_kubernetes
  check junit_tagged
}

stage_soak() {
  # Each commit gets its own faults, and the same ones every time.
  local seed=$((16#$(git rev-parse HEAD | cut -c1-7)))
  check testing/soak --minutes 30 --seed "$seed" --report "$logs/soak.md" --keep "$logs/soak-evidence"
}
