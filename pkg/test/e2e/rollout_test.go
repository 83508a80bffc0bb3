package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
)

// The ports of a rollout.
const (
	leadingPort, trialPort = 8000, 8001

	europePort, asiaPort, africaPort = 8080, 8082, 8084

	europeReplicaPort, asiaReplicaPort, africaReplicaPort = 8002, 8003, 8004
)

// A rolloutPage runs the blocks of docs/replicas.md, and the update of ClinVar in docs/data.md.
type rolloutPage struct {
	folder
	all     []block
	waiting []int // the blocks that have not run yet
}

// checkRollout follows docs/replicas.md. Europe has the leading origin and a replica, and Asia only a copy that is
// pulled by hand.
func (f folder) checkRollout(texts map[string]string) {
	p := &rolloutPage{folder: f}
	for _, page := range []string{"docs/replicas.md", "docs/data.md"} {
		p.all = append(p.all, blocks(page, texts[page])...)
	}
	for i, b := range p.all {
		if b.language == "sh rollout" {
			p.waiting = append(p.waiting, i)
		}
	}

	const (
		pullToAsia = "origin pull http://127.0.0.1:8000/data/ --db copy/ --public-key publish.pub"
		difference = "regions serve different data"
	)

	f.loadFirstRelease()
	p.follow("published.txt")
	leader := p.follow("--offer")
	f.expectGene("oldA", leadingPort)

	p.follow("--db copy/ --public-key")
	p.follow("--follow")
	p.follow("--db part/")
	p.follow("data verify")

	f.serve("origin serve --listen 127.0.0.1:8003 --db copy/")
	f.startEurope()
	f.joinRegion("asia", "SG", asiaPort, "http://127.0.0.1:8003")
	f.expectGene("oldA", europeReplicaPort, europePort, asiaPort)

	f.putGene("newA")
	trial := p.follow("--release 2")
	p.follow("origin data history")
	f.expectGene("newA", trialPort)
	f.expectGene("oldA", leadingPort, europeReplicaPort, europePort)
	trial.interrupt()

	p.follow("--dry-run")
	p.follow("origin data history")
	f.expectGene("newA", leadingPort, europeReplicaPort, europePort)
	f.expect("edge regions", difference)
	f.expect("edge check --live || true", difference)

	f.run(pullToAsia)
	f.expectGene("newA", asiaPort)
	f.expect("edge regions >out && ! grep 'different data' out", "")

	p.follow("rollback --db")
	f.expectGene("oldA", leadingPort, europeReplicaPort, europePort)

	p.followWithSerial("origin data keep", "published")

	f.loadGene("lateA", 3)
	p.followWithSerial("origin data rollback", "published")
	p.followWithSerial("origin data remove", "withdrawn")
	p.follow("remove other_species")
	f.expect("origin data list --db replica/ >out && ! grep other_species out", "")
	p.updateClinVar()
	f.run("origin data verify --db data/")

	leader.interrupt()
	f.expect("curl -sf http://127.0.0.1:8080/lookup/id/t1?content-type=application/json", "t1")
	f.expectGene("oldA", europePort)

	for _, i := range p.waiting {
		f.Errorf("this block of %s did not run: %s", p.all[i].page, p.all[i].text)
	}
}

// updateClinVar publishes two months, and goes back. The second month lacks a record of the first.
func (p *rolloutPage) updateClinVar() {
	const header = `##fileformat=VCFv4.2\n##source=ClinVar\n##fileDate=%s\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n`

	files := p.TempDir()
	site := httptest.NewServer(http.FileServer(http.Dir(files)))
	defer site.Close()

	offer := func(date, records string) {
		p.run(fmt.Sprintf(`printf '`+header+`%s' | gzip >%s/clinvar.vcf.gz`, date, records, files))
	}

	expectOnly := func(want string) {
		for _, port := range []int{europeReplicaPort, europePort} {
			p.expect(fmt.Sprintf(`curl -sf http://127.0.0.1:%d/vep/my_species/region/chr1:{4,7}/T?content-type=application/json |
				grep -oE 'likely_benign|benign|pathogenic' | sort -u | xargs echo begin | sed 's/$/ end/'`, port),
				"begin "+want+" end")
		}
	}

	offer("2026-12-01", `chr1\t4\t1\tG\tT\t.\t.\tCLNSIG=Benign\nchr1\t7\t2\tA\tT\t.\t.\tCLNSIG=Pathogenic\n`)
	p.run(`origin load --variants ` + site.URL + `/clinvar.vcf.gz --replace-older --db data/
		origin publish --db data/ --key-file publish.key`)
	expectOnly("benign pathogenic")

	offer("2027-01-03", `chr1\t4\t1\tG\tT\t.\t.\tCLNSIG=Likely_benign\n`)
	local := strings.NewReplacer("human", "my_species", "https://ftp.ncbi.nlm.nih.gov/pub/clinvar/vcf_GRCh38", site.URL)
	p.runBlockAt(p.take("--replace-older"), local.Replace)
	p.run("origin publish --db data/ --key-file publish.key")
	expectOnly("likely_benign")

	p.run("origin data rollback --db data/ --key-file publish.key")
	expectOnly("benign pathogenic")
}

var (
	serialInText = regexp.MustCompile(`\b\d{10}\b`)

	// varyingOutput matches serials, dates, sizes and public keys.
	varyingOutput = regexp.MustCompile(`\b\d{10}\b|\d{4}-\d\d-\d\d \d\d:\d\d|[\d.]+ [kM]?B\b *|\bRW\S+`)
)

// follow runs the first waiting block that has the given words. It returns the server that the block starts, or nil.
func (p *rolloutPage) follow(words string) *terminal {
	p.Helper()
	return p.runBlockAt(p.take(words), strings.Clone)
}

// followWithSerial is like follow, but replaces the block's serial by that of a release in a state.
func (p *rolloutPage) followWithSerial(words, state string) {
	p.Helper()
	serial := fmt.Sprintf(`$(origin data history --db data/ | awk '$2 == "%s" { print $1; exit }')`, state)
	p.runBlockAt(p.take(words), func(script string) string { return serialInText.ReplaceAllLiteralString(script, serial) })
}

func (p *rolloutPage) take(words string) (index int) {
	p.Helper()

	at := slices.IndexFunc(p.waiting, func(i int) bool { return strings.Contains(p.all[i].text, words) })
	if at < 0 {
		p.Fatalf("the pages have no further block with %q", words)
	}

	index = p.waiting[at]
	p.waiting = slices.Delete(p.waiting, at, at+1)
	return index
}

func (p *rolloutPage) runBlockAt(i int, adapt func(script string) string) *terminal {
	p.Helper()
	script := adapt(p.all[i].text)

	if script, startsServer := strings.CutSuffix(script, " &\n"); startsServer {
		last := strings.LastIndex(script, "\n") + 1
		p.run(script[:last])
		return p.serve(script[last:])
	}

	out, err := p.command(script).CombinedOutput()
	if err == nil {
		steady := func(text string) string { return varyingOutput.ReplaceAllString(text, "N") }
		err = hasLines(steady(string(out)), steady(expectedOutput(p.all, i)))
	}
	if err != nil {
		p.Fatalf("%s: %v\n%s", script, err, out)
	}
	return nil
}

// genomeLength is that of the genome of putGene. Its gene covers the first 30 bases.
const genomeLength = 3030

// putGene writes a genome with one gene.
func (f folder) putGene(name string) {
	f.run(`printf '>chr1\nATGGCTAAACGTGAGACTGTTGGTTGGTAA%03000d\n' 0 | tr 0 A >genome.fa
		printf 'chr1\tx\t%s\t1\t30\t.\t+\t0\tgene_id "g1"; transcript_id "t1"; gene_name "'$1'";\n' exon CDS >genes.gtf`,
		name)
}

const loadGenome = "origin load --annotation genes.gtf --fasta genome.fa --assembly v1 --db data/ "

func (f folder) loadGene(name string, release int) {
	f.putGene(name)
	f.run(fmt.Sprint(loadGenome, "--species my_species --release ", release))
}

func (f folder) loadFirstRelease() {
	f.loadGene("oldA", 1)
	f.putGene("otherA")
	f.run(`sed -i 's/"g1"/"g9"/; s/"t1"/"t9"/' genes.gtf; ` + loadGenome + "--species other_species --release 1")
}

func (f folder) expectGene(name string, ports ...int) {
	f.Helper()
	for _, port := range ports {
		f.expect(fmt.Sprintf("curl -sf http://127.0.0.1:%d/lookup/id/g1?content-type=application/json", port), name)
	}
}

// startEurope starts the first node, which has the leading origin and a replica.
func (f folder) startEurope() {
	f.run(`edge init --dir . --origins http://127.0.0.1:8000,http://127.0.0.1:8002 --node europe-1 --region europe \
		--country GB --url http://europe.localhost:8080 --gossip-listen 127.0.0.1:7946 --cache-memcached none`)
	f.serve("edge serve")
	f.expect("curl -sf http://127.0.0.1:9080/readyz", "ok")
}

// joinRegion starts a further region. Its other ports follow from that of its clients.
func (f folder) joinRegion(name, country string, port int, origins string) {
	offset := port - europePort
	f.run(fmt.Sprintf(`edge invite --region %[1]s | grep -o 'mnjoin[^ ]*' >token
		edge join --token-file token --dir %[1]s --node %[1]s-1 --url http://%[1]s.localhost:%[2]d --country %[3]s \
			--origins %[4]s --listen-http :%[2]d --admin-listen 127.0.0.1:%[5]d \
			--gossip-listen 127.0.0.1:%[6]d --cache-memcached none`, name, port, country, origins, 9080+offset, 7946+offset))
	f.serve("edge serve --config " + name + "/edge.yaml")
}
