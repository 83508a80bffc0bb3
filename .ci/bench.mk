## Measure; BENCH=-h lists a benchmark's flags

# Each of these is a program in the folder of its name below pkg/bench.
BENCHMARKS = $(addprefix bench-,file genome isolation mirror pull release vep warm)

.PHONY: bench-distance bench bench-origin bench-batch bench-purge bench-gene-page bench-run $(BENCHMARKS)

bench-distance: ## what a distant client waits for: directly, through nginx and through an edge, without and with loss; 25 minutes, as root
	@go test ./pkg/mirrortest/world -run '^TestDistance$$' -count=1 -timeout 1h -v -distance $(patsubst -h,-args -h,$(BENCH))

bench: build ## the cache on real traffic, beside nginx, HAProxy and Varnish
	@go build -o bin/bench ./pkg/bench
	@exec bin/bench $(BENCH)

bench-origin: build ## the origin over SQLite and MariaDB, and its loads (PEER=URL: beside another server)
	@go build -o bin/bench ./pkg/bench
	@bin/bench api $(if $(PEER),-peer '$(PEER)') $(BENCH)
	@echo; $(if $(BENCH)$(PEER),true,bin/bench load) # beside mariadb-import
	@echo; $(if $(BENCH)$(PEER),true,go run ./pkg/bench/genome) # beside gffread

bench-release: ## the origin on generated data of a release's size; needs 25 GB
bench-vep: ## consequences of variants, beside bcftools csq and SnpEff
bench-genome: ## loading GFF3 and GTF, beside gffread
bench-mirror: ## 200 jobs through a mirror, beside asking its server directly
bench-pull: ## origin pull, beside curl, zstd and sha256sum
bench-file: ## a stored file of 1 GiB, beside nginx
bench-warm: ## a node's first minute, with and without a warm start
bench-isolation: ## an ordinary client beside slow ones and a flood of misses

$(BENCHMARKS): bench-%: build
	@go build -o bin/$@ ./pkg/bench/$*
	@exec bin/$@ $(BENCH)

bench-run: build ## what origin run adds to a short request and to a command's start
	@go build -o bin/$@ ./pkg/bench/proxy
	@exec bin/$@ $(BENCH)

bench-batch: ## a batch that the edge mostly has, beside its missing part alone
	@go test ./pkg/mirrortest/keys -run '^$$' -bench Batch -benchtime 31x

bench-purge: ## a hit after 10,000 unrelated purges, beside a hit without purges
	@go test ./pkg/mirrortest/keys -run '^$$' -bench HitAfterPurges -benchtime 3s

bench-gene-page: ## the browser's longest task on a gene's page (PAGE=URL)
	@go test ./pkg/mirrortest/browser -run GenePageSpeed -count=1 -v -gene-page '$(PAGE)'

# What the measurements cover beyond docs/performance.md, and what they need beside Go:
# - make bench-distance measures the bytes on the other links. Needs: root, BBR, iproute2, nginx-light, tabix,
#   r-bioc-biomart, the real genomes.
# - make bench measures a mirror's stored answers. Needs: nginx-light, haproxy, varnish, memcached; -genomes DIR, or it
#   uses the sample.
# - make bench BENCH='-rows all' measures HTTPS, HTTP/2, HTTP/3, cookies, ranges. Needs: also wrk, caddy, hitch,
#   nghttp2-client.
# - make bench-origin measures loading dumps, beside mariadb-import. Needs: wrk, mariadb-server-core; for PEER, a server
#   with the test databases.
# - make bench-release measures 61 kinds of request, memory, search, BioMart. Needs: bcftools, sqlite3,
#   mariadb-server-core, the test databases, 25 GB of disk.
# - make bench-vep measures SnpEff. Needs: wrk, bcftools, snpeff; -real DIR with the real files.
# - make bench-genome measures loading VCF files. Needs: gffread, 10 GB of disk.
# - make bench-mirror measures a mirror behind an edge. Needs: memcached.
# - make bench-pull measures publishing and pulling a folder. Needs: curl, zstd, 7 GB of disk.
# - make bench-file measures a stored file of 1 GiB. Needs: nginx-light, 2 GB of disk.
# - make bench BENCH='-rows disk-full -entries 100000' measures a restart with a full disk tier. Needs: nginx-light.
# - make bench-isolation, make bench-warm measures an ordinary client beside slow and heavy ones; a new node's hit
#   ratio.
# - make bench-batch, make bench-purge measures a partly cached batch; a hit after many purges.
# - make bench-gene-page PAGE=URL measures a gene's page in the browser. Needs: Chromium.
# - make e2e-world measures key rotations, revisions, partitions. Needs: root, an idle machine, about an hour.
# - go test -v -run Simulation ./pkg/gossip -nodes 300 measures gossip in a large network, in simulated time.
# - make bench BENCH='-baseline DIR' compares with the programs of another version.
# - make conformance needs Node.js, npm and memcached. Its results are the same with memory, memcached and the disk, and
#   over HTTP/2. The failing tests conflict with the RFCs or with other tests.
