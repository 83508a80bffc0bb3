# Each group becomes one pull request.
version: 2
updates:
  - package-ecosystem: gomod
    directory: /
    schedule: {interval: weekly}
    allow:
      - dependency-type: direct
      # go.mod marks a tool as indirect, so Dependabot skips it unless it is named.
      - {dependency-name: honnef.co/go/tools, dependency-type: all}
    groups:
      libraries: {patterns: ['*']}

  - package-ecosystem: gomod
    directories:
      - /deploy/package
    schedule: {interval: monthly}
    allow:
      - {dependency-name: github.com/goreleaser/nfpm/v2, dependency-type: all}
      - {dependency-name: golang.org/x/vuln, dependency-type: all}
    groups:
      release-tools: {patterns: ['*']}

  - package-ecosystem: gomod
    directories:
      - /pkg/test/e2e/collector
      - /pkg/test/e2e/mysql8
    schedule: {interval: monthly}
    groups:
      test-libraries: {patterns: ['*']}

  - package-ecosystem: npm
    directories:
      - /.ci/scripts
      - /pkg/test/conformance
      - /pkg/test/e2e/browser
      - /pkg/test/e2e/clients
    schedule: {interval: monthly}
    groups:
      test-packages: {patterns: ['*']}

  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    groups:
      actions: {patterns: ['*']}

  # Dependabot does not read an image from an ARG, such as GO_IMAGE. TestWorkflows ties that image to go.mod.
  - package-ecosystem: docker
    directories:
      - /deploy/compose
      - /deploy/kubernetes/region
    schedule: {interval: monthly}
    ignore:
      - dependency-name: mirrornet/* # operators build these images themselves
    groups:
      images: {patterns: ['*']}

  - package-ecosystem: docker-compose
    directory: /deploy/compose
    schedule: {interval: monthly}
    ignore:
      - dependency-name: mirrornet/*
    groups:
      compose-images: {patterns: ['*']}
