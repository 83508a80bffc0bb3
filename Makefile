# "make help" prints the targets that have a ## comment.
SHELL := /bin/bash
.DEFAULT_GOAL := help
VERSION ?= $(shell git describe --always --dirty 2>/dev/null || echo dev)
GO_NEEDED = $(shell sed -n 's/^go //p' go.mod)

# All targets use these flags, and so do tests that build the programs. Each package is therefore compiled once.
# Debugging information would take an eighth of the build time. Your own GOFLAGS come last and take precedence.
COMPILER_FLAGS = -trimpath -gcflags=all=-dwarf=false
export GOFLAGS := $(COMPILER_FLAGS) $(filter-out $(COMPILER_FLAGS),$(shell cd / && go env GOFLAGS 2>/dev/null))
export CGO_ENABLED := 0

# Property tests draw the same cases in each run. "make properties" draws others.
export RAPID_SEED ?= 1

.PHONY: help go-version build package install uninstall prove-package bin/demo run edge test quick test-all check tools formatted compiled lint vet staticcheck compat conformance keys oracle restarts bench bench-origin bench-genome bench-vep bench-release bench-batch bench-purge bench-pull bench-file bench-warm bench-mirror bench-isolation screenshots e2e-world fuzz cover clean

help: ## print this list
	@grep -E '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/^([a-z0-9-]+):.*## /\1\t/' | awk -F'\t' '{printf "  make %-13s %s\n", $$1, $$2}'

# Go 1.21 and later fetch the version that go.mod names; earlier ones print a confusing syntax error.
go-version:
	@found=$$(cd / && go version 2>/dev/null | sed -nE 's/^go version go([0-9.]+).*/\1/p'); minor=$$(echo "$$found" | cut -d. -f2); \
	if ! command -v go >/dev/null; then echo "This needs Go $(GO_NEEDED) or later, and no go command was found."; \
	elif [ -n "$$minor" ] && [ "$$minor" -lt 21 ]; then echo "This needs Go $(GO_NEEDED) or later, and $$(command -v go) is $$found."; \
	else exit 0; fi; echo "Install it from https://go.dev/dl/ and put its bin folder first in PATH."; exit 1

build: go-version ## bin/edge and bin/origin
	@case $$(go env GOARCH) in 386 | arm | mips | mipsle) echo "This needs a 64-bit system, and GOARCH is $$(go env GOARCH)."; exit 1 ;; esac
	@test -e bin/edge || echo "Building bin/edge and bin/origin. The first time, this downloads and compiles all libraries: up to 5 minutes."
	@mkdir -p bin
	go build -ldflags "-X main.version=$(VERSION)" -o bin/ ./cmd/edge ./cmd/origin
	@deploy/package/licenses.sh ./cmd/edge ./cmd/origin >bin/copyright || { rm bin/copyright; exit 1; }

bin/demo: build
	@go build -o bin/demo ./pkg/demo

# $(call option,FLAG,VARIABLE) passes a variable of make's command line. The environment does not count, because
# names such as GENOME and SITE are often set there for other programs.
option = $(if $(filter command,$(origin $2)),-$1 '$(subst ','\'',$($2))')
GENOME_OPTIONS = $(call option,annotation,ANNOTATION) $(call option,fasta,FASTA) $(call option,genome,GENOME) \
	$(call option,site,SITE) $(call option,species,SPECIES) $(call option,assembly,ASSEMBLY) $(call option,variants,VARIANTS)

run: bin/demo ## a whole network on loopback: an origin, three edges, gossip, memcached (ANNOTATION=FILE FASTA=FILE, GENOME=NAME, DB=DIR or UPSTREAM=URL: serve real data; PINNED=DIR: a second dataset; OFFSET=N: add N to all ports)
	@exec bin/demo $(if $(OFFSET),-offset $(OFFSET)) $(if $(UPSTREAM),-upstream '$(UPSTREAM)') $(if $(DB),-db '$(DB)') $(call option,pinned,PINNED) $(GENOME_OPTIONS)

edge: bin/demo ## join the edge of one more region to make run (REGION=africa, described in run/regions/africa.yaml)
	@test -n "$(REGION)" || { echo 'name a region: make edge REGION=africa'; exit 2; }
	@exec bin/demo $(if $(OFFSET),-offset $(OFFSET)) edge '$(REGION)'

package: go-version ## a .deb, a tar archive and checksums in dist/ (GOARCH=arm64: for another architecture)
	@deploy/package/build.sh

# sudo usually removes Go from PATH. The programs of an earlier make build are then installed.
PROGRAMS = bin
install: $(shell test -x bin/edge && ! command -v go >/dev/null || echo build) ## programs, man pages, completions, settings and units (PREFIX=/usr/local, DESTDIR)
	@stage=$$(mktemp -d) && trap 'rm -rf "$$stage"' EXIT && deploy/package/stage.sh '$(PROGRAMS)' "$$stage" && sh "$$stage/install.sh"

uninstall: ## remove what make install wrote, except the settings
	@deploy/package/install.sh uninstall

prove-package: ## install, restart, upgrade and remove the packages on a minimal Debian with systemd; as root
	@deploy/package/prove.sh

test: go-version ## formatting, vet, staticcheck and a quick case of everything, in about 5 minutes after make build; on Debian and Ubuntu it installs what is missing
	@$(MAKE) --no-print-directory -j3 tools formatted compiled
	@$(MAKE) --no-print-directory -j2 lint quick # the linter uses the CPU while tests wait

tools:
	@./.ci/tools

# Only test-all runs these: the tests of benchmarks, test tools and whole networks, and the API modules, which pkg/ensembl/all covers.
NOT_QUICK = pkg/(bench.*|conformance|mirrortest/[a-z0-9]+|genomedb/load/loadbench|ensembl/[a-z0-9]+)$$
QUICK = ./pkg/ensembl/all $$(go list ./... | grep -vE '$(NOT_QUICK)')

# $(TIMED) COMMAND prints how long a step took, and how much of that it computed.
TIMED = TIMEFORMAT='$@ took %0lR, with %P%% of a core'; time

# Compilers use less CPU time with one thread each and without garbage collection.
compiled: # compiles once what both lint and quick need
	@$(TIMED) GOGC=off GOMEMLIMIT=1GiB go list -toolexec 'env GOMAXPROCS=1' -export -test -deps $(QUICK) ./.ci/lint >/dev/null

quick: # fewer garbage collections speed up the linker and the tests
	@$(TIMED) GOGC=300 go test -short -vet=off -p 4 $(QUICK)

# Tests that wait for their processes run beside tests that compute. long-packages has the lowest priority, so it gets
# the CPU time that is left. CPU load would disturb the last step, so it runs alone.
test-all: go-version ## every test whole, with the race detector, browsers, databases and the released versions; CI runs test and this
	@./.ci/tools all
	@$(MAKE) --no-print-directory -j3 long-world long-packages
	@$(MAKE) --no-print-directory long-memory

.PHONY: race-edge race-packages long-networks long-browser long-soak long-packages long-world long-memory

# The order of the steps. The browser and the soak each need most of a core, and the race detector needs the rest.
long-networks: race-edge
long-browser long-packages: race-packages
long-soak: long-browser long-networks
long-world: long-soak

# These tests mostly run SQL, other programs or one goroutine. The race detector would make them several times slower.
WITHOUT_RACE = cmd/origin|pkg/(mirrortest|ensembl/|genomedb/(load|sample|track|regulation|assembly|variation|phenotype|metadata|scan|xref|archive|annotation/database)|dashboard/internal|route|phylo|conformance|snippet|bench)
NETWORKS = cmd/origin$$|pkg/(conformance|bench/mirror|mirrortest(/(clients|compat|kubernetes))?)$$
BY_NAME = pkg/mirrortest/(browser|world|soak)$$

LONG_TEST = go test -vet=off -timeout 20m
# By default, the race detector makes every process sleep for a second when it exits.
RACE_TEST = CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(LONG_TEST) -race

race-edge:
	@$(TIMED) $(RACE_TEST) ./cmd/edge

# The race detector can crash if timers of one synctest bubble fire on two threads at once (go.dev/issue/78156).
# Packages whose tests import testing/synctest therefore run on one thread.
RACE_IMPORTS = go list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' $$(go list ./... | grep -vE '$(WITHOUT_RACE)|cmd/edge$$')

race-packages: # the longest package starts first
	@$(TIMED) $(RACE_TEST) -cpu 1 ./pkg/edge $$($(RACE_IMPORTS) | grep testing/synctest | cut -d' ' -f1)
	@$(TIMED) $(RACE_TEST) $$($(RACE_IMPORTS) | grep -v testing/synctest | cut -d' ' -f1)

long-networks:
	@$(TIMED) $(LONG_TEST) ./pkg/mirrortest $$(go list ./... | grep -E '$(NETWORKS)')

long-browser:
	@$(TIMED) $(LONG_TEST) ./pkg/mirrortest/browser

long-soak:
	@$(TIMED) $(LONG_TEST) ./pkg/mirrortest/soak -seed 1

long-packages: # ./... skips .ci/lint
	@$(TIMED) GOGC=300 nice -n 19 $(LONG_TEST) $$(go list ./... | grep -E '$(WITHOUT_RACE)' | grep -vE '$(NETWORKS)|$(BY_NAME)') ./.ci/lint
	@$(TIMED) nice -n 19 $(LONG_TEST) -run Million ./cmd/edge # under the race detector it tries fewer cases
	cd pkg/mirrortest/mysql8 && nice -n 19 go vet . && nice -n 19 go test .
	@$(MAKE) --no-print-directory lint PACKAGES=./.ci/lint

long-world:
	@$(TIMED) $(LONG_TEST) ./pkg/mirrortest/world

long-memory: # the race detector distorts memory use
	@$(TIMED) $(LONG_TEST) -run 'Alloc|Memory' ./pkg/lane ./cmd/edge

check: formatted lint ## formatting, vet and staticcheck, by tools that go.mod pins

formatted:
	@unformatted=$$(gofmt -l cmd pkg .ci); test -z "$$unformatted" || { echo "gofmt wants: $$unformatted"; exit 1; }

lint: # vet and staticcheck in one process; without garbage collection it is a fifth faster
	@$(TIMED) GOGC=off GOMEMLIMIT=2GiB nice go run ./.ci/lint -go $(GO_NEEDED) $(or $(PACKAGES),./... ./.ci/fuzz)

vet:
	go vet ./...

staticcheck:
	go tool staticcheck ./...

.PHONY: deadcode
deadcode: ## list functions that no program or test calls, unless they are deprecated; it prints nothing if there are none
	@.ci/deadcode

compat: ## this version against each released one: Go names, commands, flags, settings, fields, stored data
	go test -count=1 ./pkg/mirrortest/compat

pkg/conformance/node_modules: pkg/conformance/package-lock.json
	npm ci --prefix pkg/conformance --no-audit --no-fund
	@touch $@

conformance: build pkg/conformance/node_modules ## the public HTTP cache tests against bin/edge, with memcached and without (SUITE=FOLDER: a newer copy of them)
	go run ./pkg/conformance -write -v $(if $(SUITE),-suite '$(SUITE)')

restarts: ## 20 restarts of a node under 1,000 requests a second, by handover and by socket activation
	go test ./cmd/edge -run TestRestartUnderLoad -count 1 -v -restarts 20

.PHONY: properties
CHECKS ?= 2000
properties: ## each property test with CHECKS (default 2,000) new random cases (SEED=N: the cases of a seed that a failure has printed)
	@RAPID_CHECKS=$(CHECKS) RAPID_SEED=$(or $(SEED),0) .ci/properties

PAIRS ?= 1000000
keys: ## PAIRS (default a million) cases of equal and unequal requests through an edge, with the origin as oracle; a twentieth of them in three datasets
	go test ./pkg/mirrortest/keys -run TestKeys -timeout 4h -v -pairs $(PAIRS)

CASES ?= 1000000
SAMPLE ?= 10
oracle: ## CASES (default a million) random alleles and as many records at borders, on human, yeast and viruses, beside an independent oracle (SEED=N: other cases; SAMPLE=1: all spellings of each allele, not of one in 10)
	go test ./pkg/mirrortest/oracle -run TestProperties -count 1 -timeout 4h -v -cases $(CASES) -sample $(SAMPLE) $(call option,seed,SEED)

bench: build ## the cache on real traffic, beside nginx, HAProxy and Varnish (BENCH='-quick -rows first,miss': a short run; BENCH=-h: all flags)
	@go build -o bin/bench ./pkg/bench
	@exec bin/bench $(BENCH)

bench-origin: build ## the origin over SQLite and MariaDB, on one core (PEER=URL: beside another server; BENCH='-rows lookup -profile': one row with a profile)
	@go build -o bin/bench ./pkg/bench
	@bin/bench api $(if $(PEER),-peer '$(PEER)') $(BENCH)
	@echo; $(if $(BENCH)$(PEER),true,bin/bench load) # beside mariadb-import
	@echo; $(if $(BENCH)$(PEER),true,go run ./pkg/bench/genome) # beside gffread

bench-genome: build ## the last part of bench-origin: loading GFF3 and GTF beside gffread (BENCH='-transcripts 20000': a short run; BENCH=-h: all flags)
	@go build -o bin/bench-genome ./pkg/bench/genome
	@exec bin/bench-genome $(BENCH)

bench-vep: build ## consequences of variants: the engine, through HTTP, bcftools csq and SnpEff (BENCH='-rounds 1 -variants 10000 -terms': list where they disagree)
	@go build -o bin/bench-vep ./pkg/bench/vep
	@exec bin/bench-vep $(BENCH)

bench-release: build ## the origin on generated data of a release's size, each key asked once; needs 25 GB (BENCH='-scale 0.03': a short run; BENCH=-h: all flags)
	@go build -o bin/bench-release ./pkg/bench/release
	@exec bin/bench-release $(BENCH)

bench-pull: build ## origin pull of 2 GB on loopback, beside curl, zstd -d and sha256sum (BENCH='-mb 100': a short run; BENCH=-h: all flags)
	@go build -o bin/bench-pull ./pkg/bench/pull
	@exec bin/bench-pull $(BENCH)

bench-file: build ## CPU time for a stored file of 1 GiB, beside nginx without sendfile (BENCH='-mb 100': a short run; BENCH=-h: all flags)
	@go build -o bin/bench-file ./pkg/bench/file
	@exec bin/bench-file $(BENCH)

bench-warm: build ## hit ratio of a node in its first minute, with and without a warm start (BENCH=-h: all flags)
	@go build -o bin/bench-warm ./pkg/bench/warm
	@exec bin/bench-warm $(BENCH)

bench-mirror: build ## 200 jobs through origin serve --upstream, beside asking directly; then without the server, after SIGKILL (BENCH=-h: all flags)
	@go build -o bin/bench-mirror ./pkg/bench/mirror
	@exec bin/bench-mirror $(BENCH)

bench-isolation: build ## an ordinary client beside 1,000 slow ones and a flood of misses, over HTTP/1.1, 2 and 3 (BENCH=-h: all flags)
	@go build -o bin/bench-isolation ./pkg/bench/isolation
	@exec bin/bench-isolation $(BENCH)

bench-batch: ## 1,000 IDs of which the edge has 950, beside the other 50 alone, with 0, 20 and 80 ms to the origin
	@go test ./pkg/mirrortest/keys -run '^$$' -bench Batch -benchtime 31x

bench-purge: ## a hit after 10,000 unrelated purges, beside a hit without purges
	@go test ./pkg/mirrortest/keys -run '^$$' -bench HitAfterPurges -benchtime 3s

.PHONY: bench-gene-page
bench-gene-page: ## the browser's longest task on the page of a gene, also with ten times its variants (PAGE=URL of that page)
	@go test ./pkg/mirrortest/browser -run GenePageSpeed -count=1 -v -gene-page '$(PAGE)'

screenshots: ## each page and state, light and dark, wide and narrow, as pictures in run/screenshots
	@rm -rf run/screenshots
	go test ./pkg/mirrortest/browser -run 'TestScreenshots|TestResearch|TestPrefetchedPage' -count=1 -timeout 30m -screenshots $(CURDIR)/run/screenshots

.PHONY: readme-picture
readme-picture: ## docs/dashboard.png, from the real genome in ../shared/genomes/demo
	go test ./pkg/mirrortest/browser -run TestReadmePicture -count=1 -v -readme-picture $(CURDIR)/docs/dashboard.png

e2e-world: ## five regions, two origins, six clients in network namespaces, with injected failures; as root, about an hour (SCENARIOS='GeoIP.*' ROUNDS=1: a short run)
	go test ./pkg/mirrortest/world -run TestWorld -count=1 -timeout 2h -v -strict -scenarios '$(or $(SCENARIOS),.*)' -rounds $(or $(ROUNDS),0)

.PHONY: soak
soak: ## five edges under load and mixed faults, each answer checked; as root or with user namespaces (MINUTES=60, SEED=N, RATE=30 requests a second, KEEP=DIR: keep the logs)
	go test ./pkg/mirrortest/soak -run '^TestSoak$$' -count=1 -timeout 0 -v -strict -minutes 60 $(call option,minutes,MINUTES) \
		$(call option,seed,SEED) $(call option,rate,RATE) $(if $(call option,keep,KEEP),-keep '$(abspath $(KEEP))')

fuzz: ## each fuzz target for a minute, one on each core (FUZZ=pkg/store: those whose FOLDER/NAME matches; FUZZTIME=10s; JOBS=1)
	@go build -o bin/fuzz ./.ci/fuzz
	@exec bin/fuzz $(call option,match,FUZZ) $(call option,jobs,JOBS) $(if $(FUZZTIME),-time $(FUZZTIME))

cover: ## statement coverage, by package
	go test -cover ./...

clean: ## remove what make run, make build and make package wrote
	rm -rf bin dist run
