name: CI

on:
  push:
    branches: [main] # a release's tag is a copy of such a commit, with a module path that some tests do not expect
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - .ci/run
          - make test-all
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # .ci/tools installs Debian's packages as root, and Ubuntu has Chromium only as a snap.
    container:
      image: golang:1.27-bookworm
      # Tests create namespaces, mounts and cgroups, listen on ::1, and leave killed processes for init to reap.
      options: --privileged --init --shm-size 2g --sysctl net.ipv6.conf.all.disable_ipv6=0
      volumes:
        - /tmp # a real file system for the tests of the disk cache
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make compat builds the released commits
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Let root use the runner's clone
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}

  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - name: Build, install and run on arm64
        run: |
          make install PREFIX="$RUNNER_TEMP/prefix"
          "$RUNNER_TEMP/prefix/bin/edge" version
          "$RUNNER_TEMP/prefix/bin/origin" version
      - name: Build for amd64
        run: make build GOARCH=amd64

  linux-arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the package's version counts the commits
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27' # as in release.yml, so that an nfpm that needs a later Go fails here first
          check-latest: true
      - name: Build, install and run the Debian package
        run: |
          make package
          sudo apt-get install --yes --no-install-recommends ./dist/mirrornet_*_arm64.deb
          curl --fail --retry 10 --retry-all-errors http://127.0.0.1:8080/lookup/id/ENSG00000157764
