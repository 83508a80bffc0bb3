name: Vulnerabilities

# This is apart from CI, so that a new report about a library blocks no unrelated change.
on:
  schedule:
    - cron: '41 4 * * 3'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  govulncheck:
    if: github.event_name != 'schedule' || !github.event.repository.fork
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27' # as in release.yml, because the standard library is checked too
          check-latest: true
      - run: make vulncheck
