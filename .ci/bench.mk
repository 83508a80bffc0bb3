## Measure; BENCH=-h explains a benchmark and its flags

# Each of these is a program in the folder of its name below pkg/test/bench.
BENCHMARKS = $(addprefix bench-,archives dense genome idle mirror release update vep)

.PHONY: bench-distance bench bench-origin bench-batch bench-purge bench-gene-page bench-run $(BENCHMARKS)

# This needs BBR, iproute2, nginx-light, aria2, tabix, r-bioc-biomart and the real genomes. It also counts the bytes on
# each link.
bench-distance: ## what a distant client waits for: directly, through nginx and through an edge, without and with loss; 25 minutes, as root
	@go test ./pkg/test/e2e/world -run '^TestDistance$$' -count=1 -timeout 1h -v -distance $(patsubst -h,-args -h,$(BENCH))

bench: build ## the cache on real traffic, beside nginx, HAProxy and Varnish
	@go build -o bin/bench ./pkg/test/bench
	@exec bin/bench $(BENCH)

# This needs wrk and mariadb-server-core. PEER must serve Ensembl's test databases.
bench-origin: build ## the origin over SQLite and MariaDB, and its loads (PEER=URL: beside another server)
	@go build -o bin/bench ./pkg/test/bench
	@bin/bench api $(if $(PEER),-peer '$(PEER)') $(BENCH)
	@echo; $(if $(BENCH)$(PEER),true,bin/bench load) # beside mariadb-import
	@echo; $(if $(BENCH)$(PEER),true,go run ./pkg/test/bench/genome) # beside gffread

# This needs bcftools, curl, sqlite3, mariadb-server-core and the test databases. It measures 61 kinds of request,
# memory, search and BioMart. BENCH='-rows first-answer,whole-genome -baseline DIR' measures only origin run --download,
# a whole load and whole-genome queries, beside the programs of a release that make compat builds.
bench-release: ## the origin on generated data of a release's size; needs about 45 GB
bench-vep: ## consequences of variants, beside bcftools csq and SnpEff
bench-dense: ## annotation with files like dbSNP, gnomAD and CADD, beside bcftools annotate
bench-genome: ## loading GFF3 and GTF, and annotating on scaffolds, beside gffread and bcftools
bench-update: ## next month's ClinVar beside 17.5 million records: load, publish and pull (BENCH='-peer PROGRAM': beside another version)
bench-archives: ## the memory and the idle requests of 20 small archives; 6 minutes
bench-mirror: ## 200 jobs through a mirror, beside asking its server directly
bench-idle: ## a node's bytes, CPU and memory without clients, at 3, 10 and 30 nodes; 6 minutes

$(BENCHMARKS): bench-%: build
	@go build -o bin/$@ ./pkg/test/bench/$*
	@exec bin/$@ $(BENCH)

bench-run: build ## what origin run adds to a short request and to a command's start
	@go build -o bin/$@ ./pkg/test/bench/proxy
	@exec bin/$@ $(BENCH)

bench-batch: ## a batch that the edge mostly has, beside its missing part alone
	@go test ./pkg/test/e2e/cachekeys -run '^$$' -bench Batch -benchtime 31x

bench-purge: ## a hit after 10,000 unrelated purges, beside a hit without purges
	@go test ./pkg/test/e2e/cachekeys -run '^$$' -bench HitAfterPurges -benchtime 3s

# This needs Chromium.
bench-gene-page: ## the browser's longest task on a gene's page (PAGE=URL)
	@go test ./pkg/test/e2e/browser -run GenePageSpeed -count=1 -v -gene-page '$(PAGE)'

# Three tests give figures too. make e2e-world also times key rotations, revisions and partitions, and needs root, an
# idle machine and about an hour. go test -v -run Simulation ./pkg/gossip -nodes 300 measures gossip in simulated time.
# make conformance needs Node.js, npm and memcached. Its results are the same with memory, memcached and the disk, and
# over HTTP/2. Its failing tests conflict with the RFCs or with other tests.
