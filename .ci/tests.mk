# "go test -short" runs the tests that a submission waits for. Without -short, all tests run at their full size.

# Property tests draw the same cases in each run. "make properties" draws others.
export RAPID_SEED ?= 1

# Compilers and linkers use less CPU time with one thread each and without garbage collection. GOFLAGS passes that on
# to the builds that tests start.
THRIFTY_GO = env GOFLAGS="$$GOFLAGS '-toolexec=env GOMAXPROCS=1 GOGC=off GOMEMLIMIT=1GiB'" go

GO_TEST = $(THRIFTY_GO) test -vet=off

# Many short tests wait for a process, so more of them run at once than a small machine has cores.
SHORT = -short -timeout 30m -p 4 -parallel 8
FULL_SIZE = -count 1 -timeout 2h -p 1

# By default, the race detector makes every process sleep for a second when it exits. It can crash if timers of one
# synctest bubble fire on two threads at once (go.dev/issue/78156), so the tests run on one thread.
#
# In an UNWATCHED package, Go would allocate small objects without telling the detector. That would then report a race
# with the memory's previous owner. The programs that tests build keep the usual allocator, and so their build cache.
RACE_TEST = CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 GOEXPERIMENT=nosizespecializedmalloc $(GO_TEST) -race -cpu 1 \
	-exec 'env -u GOEXPERIMENT' \
	$(foreach packages,$(UNWATCHED),-gcflags '$(packages)=-dwarf=false -race=false -d=checkptr=0')

# The detector would make SQLite and zstd many times slower. It still sees the locks that they take. List no package that
# instantiates a generic type of sync/atomic: the linker may use that copy for all, and the detector then reports false races.
UNWATCHED = modernc.org/sqlite/lib modernc.org/libc/... modernc.org/memory $(addprefix github.com/klauspost/compress/,zstd/... huff0)

# Sets of packages. $(call folders,ARGUMENTS) gives those of our packages that "go list" finds.
folders = $(shell $(WITH_TOOLCHAIN) go list $1 | sed -n "s|^$$(go list -m)/|./|p")

REAL_PACKAGES = ./pkg/test/e2e/... ./pkg/test/compat ./pkg/test/sourcetree
PROGRAM_PACKAGES = ./pkg/test/bench/loadbench \
	$(filter-out ./pkg/test/bench% ./pkg/test/conformance $(REAL_PACKAGES:/...=%),$(call folders,-find ./...))
NETWORK_SIDE = $(call folders,-deps ./cmd/edge ./pkg/origin/upstream)

# The detector watches the network's side, and each package that starts a goroutine. registrytest holds the tests of
# genomedb, and EDGE_TESTS those of the edge. At full size, a goroutine of a test counts too.
GOROUTINE = ^[[:space:]]*go [^[:space:]]|\.Go\(|time\.AfterFunc\(
with_goroutine = $(shell grep -rlE --include '*.go' $1 '$(GOROUTINE)' ./cmd ./pkg | sed 's|/[^/]*$$||')

EDGE_TESTS = ./pkg/edge/tests/%
WATCHED = $(shell $(WITH_TOOLCHAIN) .ci/concurrent $(filter $(NETWORK_SIDE) $(EDGE_TESTS) \
	$(call with_goroutine,--exclude '*_test.go') %/registrytest,$(PROGRAM_PACKAGES)))
WATCHED_AT_FULL_SIZE = $(filter $(NETWORK_SIDE) $(EDGE_TESTS) $(call with_goroutine),$(PROGRAM_PACKAGES))

## Test

.PHONY: test check deadcode test-race test-real test-untested-go test-all long-tests long-race
.PHONY: compiled tools real-tools long-tools formatted lint lint-scripts vet staticcheck

# With -short, a property test draws a fifth of RAPID_CHECKS. No heap profile is written, so none is sampled.
test: go-version tools ## the short tests of every package of the two programs; as root on Debian it installs what is missing
	@GOGC=300 GODEBUG=memprofilerate=0 RAPID_CHECKS=500 $(GO_TEST) $(SHORT) $(PROGRAM_PACKAGES)

check: go-version formatted lint lint-scripts ## gofmt, vet and staticcheck; ESLint and ShellCheck on new scripts

deadcode: go-version ## fail on functions that no program calls, and on unused helpers of tests
	@.ci/deadcode

test-race: go-version tools
	@GOGC=300 $(RACE_TEST) $(SHORT) $(WATCHED)

# Go's cache of results cannot see the programs that these tests build.
test-real: go-version real-tools
	@GOGC=300 $(GO_TEST) $(SHORT) -count 1 $(REAL_PACKAGES)

# A later series of Go gets no fast path. The tag makes this series count as such.
test-untested-go: go-version
	@GOGC=300 $(GO_TEST) $(SHORT) -tags untestedgo ./pkg/transport/fastpath/...

test-all: ## all tests at their full size, one suite at a time: also soaks, distances, further databases and the released programs
	@$(MAKE) -j1 --keep-going long-tests long-race compat

long-tests: go-version long-tools
	@$(GO_TEST) $(FULL_SIZE) $(filter-out %/compat,$(call folders,-find ./...)) ./.ci/lint
	cd pkg/test/e2e/mysql8 && $(THRIFTY_GO) vet . && $(GO_TEST) $(FULL_SIZE) .

long-race: go-version long-tools
	@$(RACE_TEST) $(FULL_SIZE) $(WATCHED_AT_FULL_SIZE)

compiled: # what "make build" compiles, in less CPU time
	@$(THRIFTY_GO) list -export -deps ./cmd/edge ./cmd/origin >/dev/null

tools:
	@.ci/tools

real-tools:
	@.ci/tools real

long-tools:
	@.ci/tools all

formatted:
	@unformatted=$$(gofmt -l cmd deploy pkg .ci); test -z "$$unformatted" || { echo "gofmt wants: $$unformatted"; exit 1; }

lint: # vet and staticcheck in one process; without garbage collection it is a fifth faster
	@GOGC=off GOMEMLIMIT=2GiB $(THRIFTY_GO) run ./.ci/lint -go $(shell sed -n 's/^go //p' go.mod) $(or $(PACKAGES),./... ./.ci/fuzz ./.ci/lint)

lint-scripts:
	@.ci/tools lint
	@.ci/scripts/lint

vet:
	go vet ./...

staticcheck:
	go tool staticcheck ./...

## Test at length; "make test-all" runs these shortened, or not at all

.PHONY: compat conformance properties keys oracle fuzz restarts soak e2e-world prove-package cover

compat: go-version real-tools ## this version beside the latest release: answers, pages, a mixed network, an upgrade and a rollback
	go test -count=1 -timeout 1h ./pkg/test/compat

pkg/test/conformance/node_modules: pkg/test/conformance/package-lock.json
	npm ci --prefix pkg/test/conformance --no-audit --no-fund
	@touch $@

conformance: build pkg/test/conformance/node_modules ## the public HTTP cache tests (WRITE=1: save the results; SUITE=DIR: a newer copy of the tests)
	go run ./pkg/test/conformance -v $(if $(call option,write,WRITE),-write) $(if $(SUITE),-suite '$(SUITE)')

properties: ## each property test with new random cases (CHECKS=2000, SEED=N)
	@RAPID_CHECKS=$(or $(CHECKS),2000) RAPID_SEED=$(or $(SEED),0) .ci/properties

keys: ## equal and unequal requests through an edge, with the origin as oracle (PAIRS=1000000)
	go test ./pkg/test/e2e/cachekeys -run TestKeys -timeout 4h -v -pairs $(or $(PAIRS),1000000)

oracle: ## random alleles beside an independent oracle (CASES=1000000, SEED=N; SAMPLE=1: all spellings of each allele)
	go test ./pkg/test/e2e/oracle -run TestProperties -count 1 -timeout 4h -v -cases $(or $(CASES),1000000) \
		-sample $(or $(SAMPLE),10) $(call option,seed,SEED)

fuzz: ## each fuzz target for a minute (FUZZ=pkg/cache/store, FUZZTIME=10s, JOBS=1)
	@go build -o bin/fuzz ./.ci/fuzz
	@exec bin/fuzz $(call option,match,FUZZ) $(call option,jobs,JOBS) $(if $(FUZZTIME),-time $(FUZZTIME))

restarts: ## 20 restarts of a node under 1,000 requests a second
	go test ./cmd/edge -run TestRestartUnderLoad -count 1 -v -restarts 20

soak: ## five edges under load and faults, each answer checked; needs root or user namespaces (MINUTES=60, SEED=N, RATE=30, KEEP=DIR)
	go test ./pkg/test/e2e/soak -run '^TestSoak$$' -count=1 -timeout 0 -v -strict -minutes 60 $(call option,minutes,MINUTES) \
		$(call option,seed,SEED) $(call option,rate,RATE) $(if $(call option,keep,KEEP),-keep '$(abspath $(KEEP))')

e2e-world: real-tools ## five regions in network namespaces, with injected failures; an hour, as root (SCENARIOS='GeoIP.*', ROUNDS=1, RESOLVER=bind)
	go test ./pkg/test/e2e/world -run TestWorld -count=1 -timeout 2h -v -strict -scenarios '$(or $(SCENARIOS),.*)' -rounds $(or $(ROUNDS),0) \
		$(call option,resolver,RESOLVER)

prove-package: ## install, restart, upgrade and remove the packages on a minimal Debian; as root
	@deploy/package/prove.sh

# Most tests of pkg/edge stand in other packages, so its figure needs a profile of them all.
cover: ## statement coverage, by package
	@go test -cover $(filter-out ./pkg/edge $(EDGE_TESTS),$(call folders,-find ./...))
	@mkdir -p bin
	@go test -coverpkg ./pkg/edge -coverprofile bin/edge.cover ./pkg/edge ./pkg/edge/tests/...
	@go tool cover -func bin/edge.cover | awk 'END { print "pkg/edge in all:", $$NF, "of statements" }'

## Look at the pages

.PHONY: screenshots readme-picture

screenshots: ## each page and state, light and dark, wide and narrow, in run/screenshots
	@rm -rf run/screenshots
	go test ./pkg/test/e2e/browser -run 'TestScreenshots|TestResearch|TestPrefetchedPage' -count=1 -timeout 30m -screenshots $(CURDIR)/run/screenshots

readme-picture: ## the pictures in docs/; the gene's needs ../shared/genomes/demo
	go test ./pkg/test/e2e/browser -run TestDocsPictures -count=1 -v -docs-pictures $(CURDIR)/docs
