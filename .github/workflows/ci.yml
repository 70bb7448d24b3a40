name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

env:
  # The weekly run, and a run that is started by hand, include the tests tagged soak.
  SOAK: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--soak' || '' }}

jobs:
  test:
    runs-on: ubuntu-latest
    # .ci/run installs what it needs from Debian's packages, which requires root.
    container:
      image: debian:12
      # The tests kill processes, so something must reap the orphans.
      options: --init
    timeout-minutes: 60
    steps:
      - name: Install Git and the process tools
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git procps python3
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: .ci/run

  hosts:
    name: ${{ matrix.backend }}
    strategy:
      fail-fast: false
      matrix:
        backend: [ssh, slurm]
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # The test hosts are Linux namespaces, which only a privileged container may create.
      options: --init --privileged
    timeout-minutes: 90
    steps:
      - name: Install Git and the process tools
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git procps python3
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: testing/backends ${SOAK:+"$SOAK"} ${{ matrix.backend }}

  docker:
    name: ${{ matrix.backend }}
    strategy:
      fail-fast: false
      matrix:
        backend: [kubernetes, compose]
    # The runner's image has Docker, compose, kind, kubectl and Maven.
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: sudo .ci/install redis-server
      - run: testing/backends ${SOAK:+"$SOAK"} ${{ matrix.backend }}

  soak:
    name: soak (${{ matrix.name }})
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: servers
            command: testing/soak --minutes 60 --seed "$GITHUB_RUN_NUMBER" --report soak.md --keep evidence
          - name: ssh
            command: testing/soak --ssh --minutes 60 --seed "$GITHUB_RUN_NUMBER" --report soak.md --keep evidence
          - name: long-items
            command: testing/soak --long-items --minutes 60 --seed "$GITHUB_RUN_NUMBER" --report soak.md --keep evidence
          - name: ssh-long-items
            command: testing/soak --ssh --long-items --minutes 60 --seed "$GITHUB_RUN_NUMBER" --report soak.md --keep evidence
          - name: person
            command: testing/soak --person --minutes 60 --seed "$GITHUB_RUN_NUMBER" --report soak.md --keep evidence
          - name: tests
            command: |
              GLEANER_TEST_PYTHON=$(.ci/python)
              started=$(.ci/servers start)
              eval "$started"
              export GLEANER_TEST_PYTHON GLEANER_TEST_BACKENDS="$GLEANER_TEST_BACKENDS,python"
              mvn -B -ntp verify -Pdeep -Dgroups=soak -DexcludedGroups=ssh,slurm,kubernetes
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - name: Install Git and the process tools
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git procps python3
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: .ci/install
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: soak-${{ matrix.name }}
          path: |
            soak.md
            evidence
          if-no-files-found: ignore
