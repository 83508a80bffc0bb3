name: Ensembl's sites

# This is apart from CI, so that an outage at Ensembl blocks no change.
on:
  schedule:
    - cron: '23 4 * * 2'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: check-live

jobs:
  check:
    if: github.event_name != 'schedule' || !github.event.repository.fork
    runs-on: ubuntu-24.04
    timeout-minutes: 25
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the version in the report counts the commits
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - run: make check-live
