# "make help" prints the targets that have a ## comment, also those of the two files that are included at the end.
SHELL := /bin/bash
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory
VERSION ?= $(shell deploy/package/version.sh)

# All targets use these flags, and so do tests that build the programs. Each package is therefore compiled once.
# Debugging information would take an eighth of the build time. Your own GOFLAGS come last and take precedence.
COMPILER_FLAGS = -trimpath -gcflags=all=-dwarf=false
export GOFLAGS := $(COMPILER_FLAGS) $(filter-out $(COMPILER_FLAGS),$(shell cd / && go env GOFLAGS 2>/dev/null))
export CGO_ENABLED := 0

# An older Go fetches a mended version of our series. Before make 4.4, $(shell) gets no exported variable, so a command
# there that runs go in this module begins with $(WITH_TOOLCHAIN).
MENDED_GO := $(shell .ci/go-toolchain)
ifneq ($(MENDED_GO),)
export GOTOOLCHAIN := $(MENDED_GO)
WITH_TOOLCHAIN = export GOTOOLCHAIN='$(GOTOOLCHAIN)';
endif

# $(call option,FLAG,VARIABLE) passes a variable of make's command line. The environment does not count, because
# names such as GENOME and SITE are often set there for other programs.
option = $(if $(filter command,$(origin $2)),-$1 '$(subst ','\'',$($2))')

.PHONY: help go-version build bin/demo run edge check-live package install uninstall clean
.PHONY: release-data module-copy prove-install release-build release-check release-publish vulncheck

help:
	@grep -hE '^([a-z0-9-]+:.*)?## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '/^## / { print "\n" substr($$0, 4); next } { printf "  make %-16s %s\n", $$1, $$2 }'

## Run and install

go-version:
	@.ci/go-version

build: go-version ## bin/edge and bin/origin
	@test -e bin/edge || echo "Building bin/edge and bin/origin. The first time, this downloads and compiles all libraries: up to 5 minutes."
	@mkdir -p bin
	go build -ldflags "-X main.version=$(VERSION)" -o bin/ ./cmd/edge ./cmd/origin
	@deploy/package/licenses.sh ./cmd/edge ./cmd/origin >bin/copyright || { rm bin/copyright; exit 1; }

bin/demo: build
	@go build -o bin/demo ./pkg/edge/demo

OFFSET_OPTION = $(if $(OFFSET),-offset $(OFFSET))
DATA_OPTIONS = $(if $(UPSTREAM),-upstream '$(UPSTREAM)') $(if $(DB),-db '$(DB)') $(call option,pinned,PINNED) \
	$(call option,annotation,ANNOTATION) $(call option,fasta,FASTA) $(call option,genome,GENOME) $(call option,site,SITE) \
	$(call option,species,SPECIES) $(call option,assembly,ASSEMBLY) $(call option,variants,VARIANTS)

run: bin/demo ## a network on this machine (real data: DB=DIR, UPSTREAM=URL, GENOME=NAME or ANNOTATION=FILE FASTA=FILE; a second dataset: PINNED=DIR; other ports: OFFSET=N; no made-up traffic: NO_TRAFFIC=1)
	@exec bin/demo $(OFFSET_OPTION) $(DATA_OPTIONS) $(if $(filter-out 0 no false,$(NO_TRAFFIC)),-no-traffic)

edge: bin/demo ## start one region's edge in that network (REGION=asia)
	@test -n "$(REGION)" || { echo 'name a region: make edge REGION=africa'; exit 2; }
	@exec bin/demo $(OFFSET_OPTION) edge '$(REGION)'

# Ensembl's addresses apply only if the command line has none, so a check of a stand-in never reaches a real site. That
# also holds if the name of a variable is misspelt.
ENSEMBL_SITES = -rest https://rest.ensembl.org -genomes https://ftp.ebi.ac.uk/pub/ensemblorganisms/ \
	-dumps https://ftp.ensembl.org/pub/ -plants https://ftp.ebi.ac.uk/ensemblgenomes/pub/plants/ \
	-grch37 https://ftp.ensembl.org/pub/grch37/
GIVEN_SITES = $(strip $(call option,rest,REST) $(call option,genomes,GENOMES) $(call option,dumps,DUMPS) \
	$(call option,plants,PLANTS) $(call option,grch37,GRCH37) $(call option,archives,ARCHIVES))
CHECKED_SITES = $(if $(GIVEN_SITES)$(findstring ://,$(MAKEOVERRIDES)),$(GIVEN_SITES),$(ENSEMBL_SITES))

check-live: go-version ## test our assumptions about Ensembl's sites, in at most 100 requests (only other sites: REST=URL GENOMES=URL DUMPS=URL PLANTS=URL GRCH37=URL; RELEASE=N; releases 75 to 116: ARCHIVES=URL)
	@go build -ldflags "-X main.version=$(VERSION)" -o bin/checklive ./pkg/test/checklive
	@exec bin/checklive $(CHECKED_SITES) $(call option,release,RELEASE)

package: go-version ## a .deb, a tar archive and checksums in dist/ (GOARCH=arm64; an archive for macOS: GOOS=darwin)
	@deploy/package/build.sh

# sudo usually removes Go from PATH. The programs of an earlier make build are then installed.
PROGRAMS = bin
install: $(shell test -x bin/edge && ! command -v go >/dev/null || echo build) ## programs, man pages, settings and units (PREFIX=/usr/local, DESTDIR)
	@stage=$$(mktemp -d) && trap 'rm -rf "$$stage"' EXIT && deploy/package/stage.sh '$(PROGRAMS)' "$$stage" && sh "$$stage/install.sh"

uninstall: ## remove what make install wrote, except the settings
	@deploy/package/install.sh uninstall

clean: ## remove what make run, make build and make package wrote
	rm -rf bin dist run

## Release

release-data: go-version tools ## write the listings and stored files of a version in pkg/util/cli/releases.txt (VERSION=0.6.0)
	go test -count=1 -timeout 40m ./pkg/test/compat -run TestWriteRelease -release '$(VERSION)'

module-copy: go-version ## the commit that a release tags for go install: HEAD under a real module path (MODULE=example.org/mirrornet)
	@go run ./deploy/internal/modulecopy '$(subst ','\'',$(MODULE))'

prove-install: go-version ## install both programs from such a copy with go install, and run them; needs Linux
	@deploy/package/prove-install.sh

release-build: go-version ## in a checkout of a release's tag: the packages of all platforms and their checksums in dist/ (TAG=v0.7.0)
	@deploy/package/release.sh build

release-check: ## verify those files, and try this machine's archive in a temporary folder (TAG=v0.7.0)
	@deploy/package/release.sh check

release-publish: ## attach those files to the release on GitHub, and publish it; needs gh (TAG=v0.7.0)
	@deploy/package/release.sh publish

vulncheck: go-version ## known vulnerabilities that the programs can reach, on Linux and macOS (another database: VULNDB=URL)
	@go build -C deploy/package -o '$(CURDIR)/bin/' golang.org/x/vuln/cmd/govulncheck
	GOOS=linux bin/govulncheck $(call option,db,VULNDB) ./cmd/edge ./cmd/origin
	GOOS=darwin bin/govulncheck $(call option,db,VULNDB) ./cmd/edge ./cmd/origin

include .ci/tests.mk .ci/bench.mk
