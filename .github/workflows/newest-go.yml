name: Newest Go and new random cases

# This is apart from CI, so that neither a new Go nor an unlucky seed blocks an unrelated change.
on:
  schedule:
    - cron: '17 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    if: github.event_name != 'schedule' || !github.event.repository.fork
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - make test
          - make properties
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # As in ci.yml. The image's own Go only fetches the newest one.
    container:
      image: golang:1.27-bookworm
      options: --privileged --init --shm-size 2g --sysctl net.ipv6.conf.all.disable_ipv6=0
      volumes:
        - /tmp
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Let root use the runner's clone
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - name: Choose the newest Go, or its release candidate
        run: |
          newest=$(.ci/newest-go)
          echo "GOTOOLCHAIN=$newest" >>"$GITHUB_ENV"
          GOTOOLCHAIN=$newest go version
      - run: ${{ matrix.command }}
