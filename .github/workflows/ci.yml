name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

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
