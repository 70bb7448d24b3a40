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
  # The stages come from .ci/run, so a new stage gets a job without a change to this file. The soak has its own jobs below.
  stages:
    runs-on: ubuntu-latest
    outputs:
      debian: ${{ steps.list.outputs.debian }}
      docker: ${{ steps.list.outputs.docker }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        env:
          DOCKER: '["release", "containers", "compose", "kubernetes"]'
        run: |
          debian=$(.ci/run --list | jq -cRn --argjson docker "$DOCKER" '[inputs] - $docker - ["soak"]')
          printf 'debian=%s\ndocker=%s\n' "$debian" "$DOCKER" >>"$GITHUB_OUTPUT"

  debian:
    name: ${{ matrix.stage }}
    needs: stages
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.debian) }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # The tests kill processes, so something must reap the orphans.
      # The test hosts are Linux namespaces, which only a privileged container may create.
      options: --init --privileged
      # Container engines cannot keep their layers in another container's file system.
      volumes: [/var/lib/docker, /var/tmp]
    timeout-minutes: 90
    steps:
      - name: Install Git and the process tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git procps python3
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The runner's own Docker would not see the folders that the tests mount.
      - name: Start a Docker engine in this container
        if: matrix.stage == 'software'
        run: |
          .ci/install docker.io
          setsid dockerd >/var/log/dockerd.log 2>&1 &
          timeout 60 sh -c 'until docker info >/dev/null 2>&1; do sleep 1; done'
      - run: .ci/run ${SOAK:+"$SOAK"} ${{ matrix.stage }}

  docker:
    name: ${{ matrix.stage }}
    needs: stages
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.docker) }}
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
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: sudo .ci/install
      - run: .ci/run ${SOAK:+"$SOAK"} ${{ matrix.stage }}

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: brew install valkey
      - run: testing/smoke ./gleaner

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
