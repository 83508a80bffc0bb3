package main

import (
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/sim/standin"
	"mirrornet/pkg/transport/sitefetch"
)

// These folders are below the one that has a folder for each site.
const (
	humanCore       = "dumps/release-116/mysql/homo_sapiens_core_116_38/"
	mouseCore       = "dumps/release-116/mysql/mus_musculus_core_116_39/"
	humanHomologies = "dumps/release-116/tsv/ensembl-compara/homologies/homo_sapiens/"
	humanXrefs      = "dumps/release-116/tsv/homo_sapiens/Homo_sapiens.GRCh38.116.entrez.tsv.gz"
	yeastFiles      = "genomes/GCA/000/146/045/2/community/2018_10/"

	proteinPairs = "Compara.116.protein_default.homologies.tsv.gz"
	ncRNAPairs   = "Compara.116.ncrna_default.homologies.tsv.gz"
)

func compress(text string) []byte {
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed)
	io.WriteString(w, text)
	w.Close()
	return packed.Bytes()
}

// longText returns rows that take more than the check fetches, also when they are compressed. The format gets a number
// and a random word.
func longText(format string) string {
	random := rand.New(rand.NewPCG(1, 2))

	var text strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&text, format, i+1, fmt.Sprintf("%016x%016x", random.Uint64(), random.Uint64()))
	}
	return text.String()
}

func homologies(species string) string {
	return strings.ReplaceAll("gene_stable_id protein_stable_id species identity homology_type "+
		"homology_gene_stable_id homology_protein_stable_id homology_species homology_identity\n"+
		"G1 P1 "+species+" 90.5 ortholog_one2one G2 P2 danio_rerio 80\n", " ", "\t")
}

// files are the contents of the download sites.
type files fstest.MapFS

func (f files) put(name, text string) {
	data := []byte(text)
	if strings.HasSuffix(name, "gz") {
		data = compress(text)
	}
	f[name] = &fstest.MapFile{Data: data, ModTime: time.Unix(1e9, 0)}
}

// publish writes a file, and renews the lists of checksums beside it.
func (f files) publish(name, text string) {
	f.put(name, text)
	dir, _ := path.Split(name)

	var sums, md5s string
	for other, file := range f {
		if path.Dir(other)+"/" != dir || !strings.HasSuffix(other, "gz") {
			continue
		}

		var summer sitefetch.Summer
		summer.Write(file.Data)
		sums += fmt.Sprintf("%s %s\n", summer.Sum(), path.Base(other))
		md5s += fmt.Sprintf("%x  %s\n", md5.Sum(file.Data), path.Base(other))
	}

	switch {
	case strings.HasPrefix(dir, "genomes/"):
		f.put(dir+"md5sum.txt", md5s)
	case strings.Contains(dir, "/homologies/"):
		f.put(dir+"MD5SUM", md5s)
		fallthrough
	default:
		f.put(dir+"CHECKSUMS", sums)
	}
}

func (f files) remove(prefix string) {
	for name := range f {
		if strings.HasPrefix(name, prefix) {
			delete(f, name)
		}
	}
}

// addDatabase publishes a dump with a named table and 20 others.
func (f files) addDatabase(dir, table string) {
	tables := []string{table}
	for i := range 20 {
		tables = append(tables, fmt.Sprint("other_", i))
	}

	schema := ""
	for _, name := range tables {
		schema += "CREATE TABLE " + name + " (id int NOT NULL, name text, PRIMARY KEY (id));\n"
		f.put(dir+name+".txt.gz", "1\tone\n")
	}
	f.publish(dir+path.Base(dir)+".sql.gz", schema)
}

func healthyFiles(t *testing.T) files {
	f := files{}
	for _, onlyListed := range []string{
		"dumps/release-75/mysql/homo_sapiens_core_75_37/CHECKSUMS",
		"dumps/release-105/mysql/homo_sapiens_core_105_38/CHECKSUMS",
		strings.ReplaceAll(humanHomologies+proteinPairs, "116", "105"),
		strings.ReplaceAll(humanHomologies+proteinPairs, "dumps", "grch37"),
	} {
		f.put(onlyListed, "")
	}

	f.addDatabase(humanCore, "gene")
	f.publish(humanCore+"gene.txt.gz", longText("%d\t%s\\\nand a second line\n"))
	f.addDatabase(mouseCore, "gene")
	f.addDatabase("dumps/release-116/mysql/saccharomyces_cerevisiae_core_63_116_4/", "gene")
	f.addDatabase("dumps/release-116/mysql/ensembl_ontology_116/", "term")
	f.addDatabase("dumps/release-116/mysql/homo_sapiens_variation_116_38/", "variation_feature")
	f.addDatabase("plants/release-63/mysql/arabidopsis_thaliana_core_63_116_11/", "gene")
	f.addDatabase("grch37/release-116/mysql/homo_sapiens_core_116_37/", "gene")

	for _, species := range []string{"homo_sapiens", "mus_musculus"} {
		dir := path.Dir(path.Clean(humanHomologies)) + "/" + species + "/"
		f.publish(dir+proteinPairs, homologies(species))
		f.publish(dir+ncRNAPairs, homologies(species))
		f.publish(dir+"Compara.116.protein_strains.homologies.tsv.gz", homologies(species))
	}
	f.publish("plants/release-63/tsv/ensembl-compara/homologies/arabidopsis_thaliana/"+proteinPairs,
		homologies("arabidopsis_thaliana"))

	xrefs := "gene_stable_id\txref_id\tdb_name\n" + longText("G%d\t%s\tEntrezGene\n")
	f.put(humanXrefs, xrefs)

	index, err := os.ReadFile("../../genome/load/organismsite/testdata/species.json")
	if err != nil {
		t.Fatal(err)
	}
	f.put("genomes/species.json", string(index))

	f.publish(yeastFiles+"geneset/genes.gtf.gz",
		longText("I\tsgd\texon\t%[1]d\t%[1]d0\t.\t+\t.\tgene_id \"G%[2]s\"; transcript_id \"T%[2]s\";\n"))
	f.publish(yeastFiles+"geneset/pep.fa.bgz", ">P1\nMKV\n")
	f.publish(yeastFiles+"geneset/xref.tsv.gz", xrefs)
	f.publish(yeastFiles+"genome/unmasked.fa.bgz", longText(">s%d %s\nACGT\n"))
	f.publish(yeastFiles+"variation/2023_10_18/variation.vcf.gz",
		"##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"+longText("I\t%d\ts%s\tA\tC\t.\t.\t.\n"))

	return f
}

// sampleOrigin serves the sample genome.
func sampleOrigin(t *testing.T) http.Handler {
	genome := goldentest.SampleGenome(t)

	handler, err := origin.New(origin.Config{Modules: all.Modules(), Genome: genome})
	if err != nil {
		t.Fatal(err)
	}
	return handler
}

// standIns play all of Ensembl's sites on loopback.
type standIns struct {
	files
	rest *standin.Server
	// replaced holds the handlers of single requests, by method and path, or of all requests, by the site's name.
	replaced map[string]http.Handler

	mu  sync.Mutex
	log []*http.Request
}

// reply replaces the response to a request.
func (s *standIns) reply(request string, status int, body string) {
	s.replaced[request] = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	})
}

// usual returns the handler of a healthy site.
func (s *standIns) usual(name string) http.Handler {
	if name == "rest" {
		return http.StripPrefix("/rest", s.rest)
	}
	return http.FileServerFS(fstest.MapFS(s.files))
}

func (s *standIns) handler(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.log = append(s.log, r)
		s.mu.Unlock()

		for _, h := range []http.Handler{s.replaced[r.Method+" "+r.URL.Path], s.replaced[name], s.usual(name)} {
			if h != nil {
				h.ServeHTTP(w, r)
				return
			}
		}
	}
}

// check runs the program with an address for the named sites, or else for all. In its output, the servers' addresses
// are replaced by SITE.
func (s *standIns) check(t *testing.T, only ...string) (status int, output string) {
	var args, replacements []string
	for _, known := range sites {
		isUsual := len(only) == 0 && known.name != "archives"
		if !isUsual && !slices.Contains(only, known.name) {
			continue
		}

		server := httptest.NewServer(s.handler(known.name))
		defer server.Close()

		host := server.Listener.Addr().String()
		args = append(args, "-"+known.name, "http://user:secret@"+host+"/"+known.name)
		replacements = append(replacements, host, "SITE")
	}

	transport := &http.Transport{}
	defer transport.CloseIdleConnections()

	sender := newCourtesy(transport)
	sender.interval = 0

	var out strings.Builder
	status = run(t.Context(), args, sender, &out, &out)
	return status, strings.NewReplacer(replacements...).Replace(out.String())
}
