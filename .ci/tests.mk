# The table in .ci/suite says which package runs in which suite.

# Property tests draw the same cases in each run. "make properties" draws others.
export RAPID_SEED ?= 1

# FULL=1 runs the costly tests at their full size; see pkg/internal/testlength.
ifeq ($(FULL),1)
export MIRRORNET_FULL := 1
endif

# $(TIMED) COMMAND prints how long a step took, and how much of that it computed.
TIMED = TIMEFORMAT='$@ took %0lR, with %P%% of a core'; time
suite = $$(.ci/suite $1)

## Test

.PHONY: test check test-all long-tests tools long-tools compiled quick changed formatted lint vet staticcheck

test: go-version quick changed ## quick tests of routing, cache, mirror, loader, API and commands, and of what you changed; as root on Debian it installs what is missing

check: go-version formatted lint ## gofmt, vet and staticcheck

test-all: test ## also the long tests, with the race detector, browsers, databases and the released versions (FULL=1: at full size)
	@$(MAKE) long-tests

long-tests: go-version long-tools
	@$(MAKE) -j4 IN_ORDER=1 long-world long-packages long-compiled
	@$(MAKE) long-memory

tools:
	@.ci/tools

long-tools:
	@.ci/tools all

# Compilers and linkers use less CPU time with one thread each and without garbage collection. GOFLAGS passes that on
# to the builds that tests start.
THRIFTY_GO = env GOFLAGS="$$GOFLAGS '-toolexec=env GOMAXPROCS=1 GOGC=off GOMEMLIMIT=1GiB'" go
COMPILE_TESTS = $(THRIFTY_GO) list -export -test -deps

compiled:
	@$(TIMED) $(COMPILE_TESTS) $(call suite,quick) >/dev/null

QUICK_TEST = $(THRIFTY_GO) test -short -vet=off -timeout 20m -p 4

quick: tools compiled # fewer garbage collections speed up the tests
	@$(TIMED) GOGC=300 $(QUICK_TEST) $(call suite,quick)

changed: tools
	@GOGC=300 .ci/changed $(QUICK_TEST)

formatted:
	@unformatted=$$(gofmt -l cmd deploy pkg .ci); test -z "$$unformatted" || { echo "gofmt wants: $$unformatted"; exit 1; }

lint: # vet and staticcheck in one process; without garbage collection it is a fifth faster
	@$(TIMED) GOGC=off GOMEMLIMIT=2GiB nice $(THRIFTY_GO) run ./.ci/lint -go $(shell sed -n 's/^go //p' go.mod) $(or $(PACKAGES),./... ./.ci/fuzz ./.ci/lint)

vet:
	go vet ./...

staticcheck:
	go tool staticcheck ./...

# The steps of long-tests. Each can also run alone.

.PHONY: race-edge race-packages race-short long-networks long-browser long-soak long-world long-packages long-memory
.PHONY: long-compiled

# Steps that wait for their processes run beside steps that compute. The browser and the soak each need most of a core.
ifdef IN_ORDER
long-networks: race-edge
long-browser race-short: race-packages
long-packages: race-short
long-soak: long-browser long-networks
long-world: long-soak
endif

LONG_TEST = $(THRIFTY_GO) test -vet=off -timeout 40m

# By default, the race detector makes every process sleep for a second when it exits. It can crash if timers of one
# synctest bubble fire on two threads at once (go.dev/issue/78156), so packages that use synctest run on one thread.
RACE = CGO_ENABLED=1 GORACE=atexit_sleep_ms=0
RACE_IMPORTS = go list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' $(call suite,race)

# The detector would make SQLite and zstd many times slower. It still sees the locks that they take. List no package that
# instantiates a generic type of sync/atomic: the linker may use that copy for all, and the detector then reports false races.
UNWATCHED = modernc.org/sqlite/lib modernc.org/libc/... modernc.org/memory $(addprefix github.com/klauspost/compress/,zstd/... huff0)
RACE_TEST = $(LONG_TEST) -race $(foreach packages,$(UNWATCHED),-gcflags '$(packages)=-dwarf=false -race=false -d=checkptr=0')

# The tests of cmd/edge start hundreds of processes. At the usual size, the detector watches those tests that change a
# running node or use one of its further protocols.
WATCHED_EDGE_TESTS = Reload|Handover|Restart|Drains|Apply|TestJoin$$|KeyRotates|ACMENetwork|EventStream|HTTP3|ServeDNS

long-compiled: # uses the moments in which the first steps wait; a test might time out with so little CPU time
	@nice -n 19 $(COMPILE_TESTS) $(call suite,networks) $(call suite,browser) $(call suite,plain) >/dev/null
	@cd pkg/mirrortest/mysql8 && nice -n 19 $(COMPILE_TESTS) . >/dev/null

race-edge:
	@$(TIMED) $(RACE) $(RACE_TEST) -run '$(if $(MIRRORNET_FULL),.,$(WATCHED_EDGE_TESTS))' $(call suite,race-edge)
	@$(TIMED) $(LONG_TEST) -skip 'Memory|$(WATCHED_EDGE_TESTS)' $(call suite,race-edge)

race-packages:
	@$(TIMED) $(LONG_TEST) $(call suite,race-part)
	@$(TIMED) $(RACE) $(RACE_TEST) -cpu 1 $(if $(MIRRORNET_FULL),,-short) $(call suite,race-part)
	@$(TIMED) $(RACE) $(RACE_TEST) -cpu 1 $$($(RACE_IMPORTS) | grep testing/synctest | cut -d' ' -f1)
	@$(TIMED) $(RACE) $(RACE_TEST) $$($(RACE_IMPORTS) | grep -v testing/synctest | cut -d' ' -f1)

race-short:
	@$(TIMED) $(RACE) nice -n 19 $(RACE_TEST) -cpu 1 -short $(call suite,race-short)

long-networks:
	@$(TIMED) $(LONG_TEST) ./pkg/mirrortest $(call suite,networks)

long-browser:
	@$(TIMED) $(LONG_TEST) $(call suite,browser)

long-soak:
	@$(TIMED) $(LONG_TEST) $(call suite,soak) -seed 1

long-world:
	@$(TIMED) $(LONG_TEST) $(call suite,world)

long-packages: # with the CPU time that the other steps leave
	@$(TIMED) GOGC=300 nice -n 19 $(LONG_TEST) $(call suite,plain) ./.ci/lint
	cd pkg/mirrortest/mysql8 && nice -n 19 $(THRIFTY_GO) vet . && nice -n 19 $(LONG_TEST) .

long-memory: # alone, because CPU load and the race detector distort memory use
	@$(TIMED) $(LONG_TEST) -run 'Alloc|Memory' ./pkg/lane ./cmd/edge

## Test at length; CI runs these shortened, or not at all

.PHONY: compat conformance properties keys oracle fuzz restarts soak e2e-world prove-package deadcode cover

compat: ## this version against each released one: Go names, commands, flags, settings, fields, stored data
	MIRRORNET_FULL=1 go test -count=1 -timeout 40m ./pkg/mirrortest/compat

pkg/conformance/node_modules: pkg/conformance/package-lock.json
	npm ci --prefix pkg/conformance --no-audit --no-fund
	@touch $@

conformance: build pkg/conformance/node_modules ## the public HTTP cache tests (WRITE=1: save the results; SUITE=DIR: a newer copy of the tests)
	go run ./pkg/conformance -v $(if $(call option,write,WRITE),-write) $(if $(SUITE),-suite '$(SUITE)')

properties: ## each property test with new random cases (CHECKS=2000, SEED=N)
	@RAPID_CHECKS=$(or $(CHECKS),2000) RAPID_SEED=$(or $(SEED),0) .ci/properties

keys: ## equal and unequal requests through an edge, with the origin as oracle (PAIRS=1000000)
	go test ./pkg/mirrortest/keys -run TestKeys -timeout 4h -v -pairs $(or $(PAIRS),1000000)

oracle: ## random alleles beside an independent oracle (CASES=1000000, SEED=N; SAMPLE=1: all spellings of each allele)
	go test ./pkg/mirrortest/oracle -run TestProperties -count 1 -timeout 4h -v -cases $(or $(CASES),1000000) \
		-sample $(or $(SAMPLE),10) $(call option,seed,SEED)

fuzz: ## each fuzz target for a minute (FUZZ=pkg/store, FUZZTIME=10s, JOBS=1)
	@go build -o bin/fuzz ./.ci/fuzz
	@exec bin/fuzz $(call option,match,FUZZ) $(call option,jobs,JOBS) $(if $(FUZZTIME),-time $(FUZZTIME))

restarts: ## 20 restarts of a node under 1,000 requests a second
	go test ./cmd/edge -run TestRestartUnderLoad -count 1 -v -restarts 20

soak: ## five edges under load and faults, each answer checked; needs root or user namespaces (MINUTES=60, SEED=N, RATE=30, KEEP=DIR)
	go test ./pkg/mirrortest/soak -run '^TestSoak$$' -count=1 -timeout 0 -v -strict -minutes 60 $(call option,minutes,MINUTES) \
		$(call option,seed,SEED) $(call option,rate,RATE) $(if $(call option,keep,KEEP),-keep '$(abspath $(KEEP))')

e2e-world: ## five regions in network namespaces, with injected failures; an hour, as root (SCENARIOS='GeoIP.*', ROUNDS=1)
	go test ./pkg/mirrortest/world -run TestWorld -count=1 -timeout 2h -v -strict -scenarios '$(or $(SCENARIOS),.*)' -rounds $(or $(ROUNDS),0)

prove-package: ## install, restart, upgrade and remove the packages on a minimal Debian; as root
	@deploy/package/prove.sh

deadcode: ## list the functions that no program or test calls
	@.ci/deadcode

cover: ## statement coverage, by package
	go test -cover ./...

## Look at the pages

.PHONY: screenshots readme-picture

screenshots: ## each page and state, light and dark, wide and narrow, in run/screenshots
	@rm -rf run/screenshots
	go test ./pkg/mirrortest/browser -run 'TestScreenshots|TestResearch|TestPrefetchedPage' -count=1 -timeout 30m -screenshots $(CURDIR)/run/screenshots

readme-picture: ## the pictures in docs/; the gene's needs ../shared/genomes/demo
	go test ./pkg/mirrortest/browser -run TestDocsPictures -count=1 -v -docs-pictures $(CURDIR)/docs
