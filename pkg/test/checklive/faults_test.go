package main

import (
	"fmt"
	"io"
	"net/http"
	"strings"

	"mirrornet/pkg/test/sim/standin"
)

// A fault breaks one assumption.
type fault struct {
	name  string
	cause func(*standIns)
	line  string // the start of the failure's line; … stands for any text
}

func replying(request string, status int, body string) func(*standIns) {
	return func(s *standIns) { s.reply(request, status, body) }
}

func publishing(name, text string) func(*standIns) {
	return func(s *standIns) { s.publish(name, text) }
}

// overwriting leaves the checksum stale.
func overwriting(name, text string) func(*standIns) {
	return func(s *standIns) { s.put(name, text) }
}

func removing(prefix string) func(*standIns) {
	return func(s *standIns) { s.remove(prefix) }
}

// taggingByConnection gives each connection its own ETag, as the machines behind one name may.
func taggingByConnection(format string) func(*standIns) {
	return func(s *standIns) {
		s.replaced["plants"] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", fmt.Sprintf(format, r.RemoteAddr))
			s.usual("plants").ServeHTTP(w, r)
		})
	}
}

func restFaults() []fault {
	otherError := &standin.Fault{Status: 400, ContentType: "application/json", Body: `{"error":"No."}`}

	faults := []fault{
		{"no release", replying("GET /rest/info/data", 200, `{"versions":[116]}`),
			`rest: /info/data names the release: GET http://…/rest/info/data: expected…{"versions":[116]}`},
		{"no rate limit", replying("GET /rest/info/ping", 200, `{"ping":1}`),
			"rest: responses state the rate limit: …X-RateLimit-Limit"},
		{"species without aliases", replying("GET /rest/info/species", 200, `{"species":[{"name":"homo_sapiens"}]}`),
			"rest: /info/species has…expected homo_sapiens with aliases"},
		{"other error for a species", replying("GET /rest/info/assembly/no_such_name", 400, `{"error":"No."}`),
			`rest: the error for an unknown species…{"error":"No."}`},
		{"other error for an ID", replying("GET /rest/lookup/id/no_such_id", 400, `{"error":"No."}`),
			`rest: the error for an unknown ID…{"error":"No."}`},
		{"other error for sequences", func(s *standIns) { s.rest.FailNext(nil, nil, nil, nil, nil, otherError) },
			"rest: a batch of sequences without results…got status 400"},
		{"batch without nulls", replying("POST /rest/lookup/id", 200, `{"ENSG00000157764":{"id":"ENSG00000157764"}}`),
			"rest: POST /lookup/id can be split by element: …no_such_id"},
	}

	for path := range strings.FieldsSeq(`/lookup/symbol/homo_sapiens /archive/id /sequence/region/homo_sapiens
		/variation/homo_sapiens /vep/homo_sapiens/id /vep/homo_sapiens/hgvs`) {
		faults = append(faults, fault{"other form of " + path, replying("POST /rest"+path, 200, `[{"other":1}]`),
			"rest: POST " + path + ` can be split by element: …[{"other":1}]`})
	}

	for path, element := range map[string]string{
		"/lookup/id":                    "ENSG00000157764",
		"/lookup/symbol/homo_sapiens":   "BRAF",
		"/archive/id":                   "ENSG00000157764",
		"/sequence/id":                  "ENSP00000288602",
		"/sequence/region/homo_sapiens": "X:1000000..1000100:1",
		"/variation/homo_sapiens":       "rs56116432",
		"/vep/homo_sapiens/id":          "rs56116432",
	} {
		faults = append(faults, fault{"other GET of " + path, replying("GET /rest"+path+"/"+element, 200, `{"A":1}`),
			"rest: POST " + path + " gives an element the result of its GET: …" + element +
				" has …A…1…, and the batch has"})
	}
	return faults
}

var downloadFaults = []fault{
	{"no database", removing(mouseCore),
		"dumps: the listings lead to core and ontology of human and mouse in release 116: …mus_musculus"},
	{"no ontology", removing("dumps/release-116/mysql/ensembl_ontology"),
		"dumps: the listings lead to core and ontology of human and mouse in release 116: …ontology"},
	{"no listing", replying("GET /grch37/", 200, "<html>Welcome"),
		"grch37: the listings lead to core of human in release 116: …not a folder listing"},
	{"no archive", removing("dumps/release-75/"), "dumps: release-75/mysql/ gives each species…404"},
	{"archive without human", replying("GET /dumps/release-105/mysql/", 200, `<a href="mus_musculus_core_105_39/">`),
		"dumps: release-105/mysql/ gives each species…no core database of homo_sapiens"},
	{"one dataset for two species", overwriting("dumps/release-116/mysql/mya_musculus_core_116_1/CHECKSUMS", ""),
		"dumps: release-116/mysql/ gives each species its own dataset: mus_musculus and mya_musculus"},
	{"no homologies of GRCh37", removing("grch37/release-116/tsv/"), "grch37: release 116 has the homologies…404"},
	{"no checksums", removing(humanCore + "CHECKSUMS"),
		"dumps: homo_sapiens_core_116_38 has a checksum for each file: http://…has none for gene.txt.gz"},
	{"unreadable checksums", overwriting(humanCore+"CHECKSUMS", "no sums\n"),
		"dumps: homo_sapiens_core_116_38 has a checksum for each file: http://…has none for gene.txt.gz"},
	{"stale sum of a schema", overwriting(mouseCore+"mus_musculus_core_116_39.sql.gz", "CREATE TABLE gene (id int);"),
		"dumps: mus_musculus_core_116_39 has an intact schema…checksum"},
	{"unreadable schema", publishing(mouseCore+"mus_musculus_core_116_39.sql.gz", "CREATE TABLE gene ("),
		"dumps: mus_musculus_core_116_39 has an intact schema…sql.gz:1"},
	{"other tables", publishing(mouseCore+"mus_musculus_core_116_39.sql.gz", "CREATE TABLE other_1 (id int);"),
		"dumps: mus_musculus_core_116_39 has the table gene"},
	{"table without a file", removing(mouseCore + "other_7."),
		"dumps: mus_musculus_core_116_39 has an intact schema, and a file for each table: …other_7"},
	{"stale sum of a table", overwriting(mouseCore+"gene.txt.gz", "2\ttwo\n"),
		"dumps: mus_musculus_core_116_39/gene.txt.gz has the listed checksum: http://…CHECKSUMS says"},
	{"stale size", overwriting(mouseCore+"gene.txt.gz", longText("%d\t%s\n")),
		"dumps: mus_musculus_core_116_39/gene.txt.gz has the listed size: …CHECKSUMS says 1 block"},
	{"further column", publishing(humanCore+"gene.txt.gz", longText("%d\t%s\tnew\n")),
		"dumps: homo_sapiens_core_116_38/gene.txt.gz begins as the loader expects: …gene.txt.gz:1: 3 fields"},
	{"empty table", publishing(mouseCore+"gene.txt.gz", ""),
		"dumps: mus_musculus_core_116_39/gene.txt.gz begins as the loader expects: …has no row"},
	{"listed table is absent", replying("GET /"+mouseCore+"gene.txt.gz", 404, ""),
		"dumps: mus_musculus_core_116_39/gene.txt.gz begins as the loader expects: …404"},

	{"no homologies", removing(humanHomologies),
		"dumps: the listings lead to homologies of human in release 116: …homo_sapiens"},
	{"no HEAD", replying("HEAD /"+humanHomologies+ncRNAPairs, 405, ""),
		"dumps: the listings lead to homologies…405"},
	{"homologies without a checksum", func(s *standIns) {
		s.remove(humanHomologies)
		s.put(humanHomologies+proteinPairs, homologies("homo_sapiens"))
	}, "dumps: homo_sapiens/" + proteinPairs + " has a checksum in its folder: "},
	{"stale MD5", overwriting(humanHomologies+ncRNAPairs, homologies("homo_sapiens")+"\n"),
		"dumps: homo_sapiens/" + ncRNAPairs + " has the listed checksum: "},
	{"other columns of homologies", publishing(humanHomologies+ncRNAPairs, "homology_gene_stable_id\tscore\n"),
		"dumps: homo_sapiens/" + ncRNAPairs + " begins as the loader expects: …the header lacks"},
	{"homologies of another species", publishing(humanHomologies+ncRNAPairs, homologies("bos_taurus")),
		"dumps: homo_sapiens/" + ncRNAPairs + " begins as the loader expects: …bos_taurus"},
	{"no table of xrefs", removing(humanXrefs), "dumps: tsv/homo_sapiens has a table of cross-references: …404"},
	{"xrefs without line ends", overwriting(humanXrefs, longText("G%d\t%s\t")),
		"dumps: homo_sapiens/Homo_sapiens.GRCh38.116.entrez.tsv.gz begins as the loader expects: …no line end"},

	{"no ranges", func(s *standIns) {
		s.replaced["plants"] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header.Del("Range")
			s.usual("plants").ServeHTTP(w, r)
		})
	}, "plants: an interrupted download can resume: …got 200"},
	{"differing ETags", taggingByConnection("%q"), "plants: an interrupted download can resume: …If-Range…got 200"},
	{"differing weak ETags", taggingByConnection("W/%q"), "plants: an interrupted download can resume: …and then W/"},
	{"no validator", func(s *standIns) {
		s.replaced["GET /"+humanXrefs] = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusPartialContent)
			io.WriteString(w, "gene_stable_id\txref_id\tdb_name\nG1\t1\tEntrezGene\n")
		})
	}, "dumps: an interrupted download can resume: …neither Last-Modified"},

	{"other index", overwriting("genomes/species.json", `{"genomes":[]}`),
		"genomes: species.json lists the genome GCA_000146045.2: …not an index"},
	{"no sequences", removing(yeastFiles + "genome/"),
		"genomes: the gene set has genes, sequences, proteins and cross-references: …unmasked.fa.bgz"},
	{"no proteins", removing(yeastFiles + "geneset/pep"),
		"genomes: the gene set has genes, sequences, proteins and cross-references: …pep.fa.bgz"},
	{"no checksum of the genes", removing(yeastFiles + "geneset/md5sum.txt"),
		"genomes: md5sum.txt has a checksum of the genes: …genes.gtf.gz"},
	{"stale MD5 of a genome", overwriting(yeastFiles+"geneset/pep.fa.bgz", ">P2\nMKV\n"),
		"genomes: geneset/pep.fa.bgz has the listed checksum: "},
	{"page in place of genes", publishing(yeastFiles+"geneset/genes.gtf.gz", "<html>\n"),
		"genomes: geneset/genes.gtf.gz begins as the loader expects: …line 1"},
	{"proteins in place of bases", publishing(yeastFiles+"genome/unmasked.fa.bgz", ">I\nMEEP\n"),
		"genomes: genome/unmasked.fa.bgz begins as the loader expects: …is not a base"},
	{"proteins without a header", publishing(yeastFiles+"geneset/pep.fa.bgz", "MKV\n"),
		"genomes: geneset/pep.fa.bgz begins as the loader expects: …FASTA header"},
	{"other columns of xrefs", publishing(yeastFiles+"geneset/xref.tsv.gz", "gene\taccession\n"),
		"genomes: geneset/xref.tsv.gz begins as the loader expects: …expected a header"},
	{"odd row of xrefs", publishing(yeastFiles+"geneset/xref.tsv.gz",
		"gene_stable_id\txref_id\tdb_name\nG1\t1\tEntrezGene\nG2\t2\tEntrezGene\tmore\n"),
		"genomes: geneset/xref.tsv.gz begins as the loader expects: …4 fields"},
	{"short record", publishing(yeastFiles+"variation/2023_10_18/variation.vcf.gz", "#CHROM\tPOS\nI\t1\n"),
		"genomes: 2023_10_18/variation.vcf.gz begins as the loader expects: …variation.vcf.gz:2"},
}
