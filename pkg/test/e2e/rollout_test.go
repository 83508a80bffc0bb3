package e2e

import (
	"fmt"
	"strings"
)

// checkRollout stages, publishes and takes back a release with the blocks of docs/replicas.md. Europe has the leading
// origin and a replica, and Asia only a copy that is pulled by hand.
func (f folder) checkRollout(page string) {
	var steps []string
	for _, b := range blocks("docs/replicas.md", page) {
		if b.language == "sh rollout" {
			steps = append(steps, b.text)
		}
	}
	if len(steps) != 4 {
		f.Fatalf("docs/replicas.md has %d blocks for a rollout, and the test runs 4", len(steps))
	}
	setUp, stage, publish, takeBack := steps[0], steps[1], steps[2], steps[3]

	const (
		leading, trial, replica, europe, asia = 8000, 8001, 8002, 8080, 8082

		pullToAsia = "origin pull http://127.0.0.1:8000/data/ --db copy/ --public-key publish.pub"
		difference = "release 1 in asia; release 2 in europe"
	)

	f.putGene("oldA")
	f.run("origin load --annotation genes.gtf --fasta genome.fa --species my_species --assembly v1 --release 1 --db data/")
	leader := f.runUpToServer(setUp)
	f.expectGene("oldA", leading)

	f.run(pullToAsia)
	f.serve("origin serve --listen 127.0.0.1:8003 --db copy/")
	f.serve("origin serve --listen 127.0.0.1:8002 --db replica/ --follow http://127.0.0.1:8000/data/ " +
		"--public-key publish.pub --follow-interval 1s")
	f.startTwoRegions()
	f.expectGene("oldA", replica, europe, asia)

	f.putGene("newA")
	second := f.runUpToServer(stage)
	f.expectGene("newA", trial)
	f.expectGene("oldA", leading, replica, europe)
	second.interrupt()

	f.run(publish)
	f.expectGene("newA", leading, replica, europe)
	f.expect("edge regions", difference)
	f.expect("edge check --live || true", difference)

	f.run(pullToAsia)
	f.expectGene("newA", asia)
	f.expect("edge regions >out && ! grep 'different data' out", "")

	// A serial counts seconds, and this test is quicker than an operator.
	f.expect(`test "$(date +%s)" -gt "$(sed -n 's/^"serial":\([0-9]*\).*/\1/p' data/manifest.json)"`, "")
	f.run(takeBack)
	f.expectGene("oldA", leading, replica, europe)
	f.run("origin data verify --db data/")

	leader.interrupt()
	f.expect("curl -sf http://127.0.0.1:8080/lookup/id/t1?content-type=application/json", "t1")
	f.expectGene("oldA", europe)
}

// putGene writes a genome with one gene.
func (f folder) putGene(name string) {
	f.run(`printf '>chr1\nATGGCTAAACGTGAGACTGTTGGTTGGTAA\n' >genome.fa
		printf 'chr1\tx\t%s\t1\t30\t.\t+\t0\tgene_id "g1"; transcript_id "t1"; gene_name "'$1'";\n' exon CDS >genes.gtf`,
		name)
}

func (f folder) expectGene(name string, ports ...int) {
	f.Helper()
	for _, port := range ports {
		f.expect(fmt.Sprintf("curl -sf http://127.0.0.1:%d/lookup/id/g1?content-type=application/json", port), name)
	}
}

// runUpToServer runs a block whose last line starts a server.
func (f folder) runUpToServer(block string) *terminal {
	block = strings.TrimSuffix(block, " &\n")
	last := strings.LastIndex(block, "\n")

	f.run(block[:last])
	return f.serve(block[last+1:])
}

func (f folder) startTwoRegions() {
	f.run(`edge init --dir . --origins http://127.0.0.1:8000,http://127.0.0.1:8002 --node europe-1 --region europe \
		--country GB --url http://europe.localhost:8080 --gossip-listen 127.0.0.1:7946 --cache-memcached none`)
	f.serve("edge serve")
	f.expect("curl -sf http://127.0.0.1:9080/readyz", "ok")

	f.run(`edge invite --region asia | grep -o 'mnjoin[^ ]*' >token
		edge join --token-file token --dir asia --node asia-1 --url http://asia.localhost:8082 --country SG \
			--origins http://127.0.0.1:8003 --listen-http :8082 --admin-listen 127.0.0.1:9082 \
			--gossip-listen 127.0.0.1:7948 --cache-memcached none`)
	f.serve("edge serve --config asia/edge.yaml")
}
