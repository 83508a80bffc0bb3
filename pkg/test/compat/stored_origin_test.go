package compat_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// storeSample keeps the sample genome as a single file, and as a data folder.
func storeSample(t *testing.T, v version) {
	m := newMachine(t)
	m.execute(v.sample, "genome.sqlite")
	files := []string{answersFile, "genome.sqlite"}

	if !v.predates(firstWithFolders) {
		m.execute(v.origin, "data", "convert", "genome.sqlite", "--db", "data")
		files = append(files, "data")
	}

	stop := m.startOrigin(v, "--db", "genome.sqlite")
	m.putAnswers(m.bodies(sharedTargets...))
	stop()

	m.pack(v.release, sampleArchive, files...)
}

// TestStoredSample serves a release's genome file and data folder. It also converts the file.
func TestStoredSample(t *testing.T) {
	eachStored(t, firstRelease, func(t *testing.T, r release, now version) {
		m := newMachine(t)
		m.unpack(r, sampleArchive)
		m.wantAnswers(now, "genome.sqlite")

		m.execute(now.origin, "data", "convert", "genome.sqlite", "--db", "converted")
		m.wantAnswers(now, "converted")

		if !r.predates(firstWithFolders) {
			m.wantAnswers(now, "data")
		}
	})
}

// corrections are the intended changes of answers that a release gave from a genome.
var corrections = strings.NewReplacer(
	`"canonical_transcript":"T1."`, `"canonical_transcript":"T1"`, // 0.3.0 wrote the dot without a version
)

// wantAnswers serves a genome at a new address, and checks that it gives the release's answers.
func (m *machine) wantAnswers(v version, db string) {
	m.t.Helper()

	want := m.answers()
	for target, body := range want {
		want[target] = corrections.Replace(body)
	}

	m.origin = freeAddress(m.t)
	m.startOrigin(v, "--db", db)
	m.wantBodies(want)
}

// load loads files of a genome with one gene.
func (m *machine) load(v version, db, flags string) {
	const header = "##fileformat=VCFv4.2\n#CHROM|POS|ID|REF|ALT|QUAL|FILTER|INFO\n"

	for name, text := range map[string]string{
		"genes.gff3": "1|s|gene|1|12|.|+|.|ID=G1;Name=ABC\n1|s|mRNA|1|12|.|+|.|ID=T1;Parent=G1\n" +
			"1|s|CDS|1|12|.|+|0|ID=P1;Parent=T1;protein_id=P1\n",
		"genome.fa": ">1\nATGAGAATATAA\n",
		"a.tsv":     "gene_stable_id|xref_id|db_name\nG1|11|EntrezGene\n",
		"b.tsv":     "gene_stable_id|transcript_stable_id|xref_id|db_name|source\nG1|T1|GO:0005515|GO|a:IPI\n",
		"a.vcf":     header + "1|4|rs1|A|G|.|.|.\n",
		"b.vcf":     header + "1|7|rs2|A|G|.|.|.\n",
	} {
		m.put(name, strings.ReplaceAll(text, "|", "\t"))
	}
	m.execute(v.origin, strings.Fields("load --species yeti --db "+db+" "+flags)...)
}

// publish publishes the folder data.
func (m *machine) publish(v version) {
	words := strings.Fields(m.execute(v.origin, "publish", "--db", "data/", "--key-file", "publish.key"))
	m.put("publish.pub", words[len(words)-1])
}

func (m *machine) pull(v version, replica string) {
	m.execute(v.origin, "pull", "data/", "--db", replica, "--public-key", m.read("publish.pub"))
}

// A historyRow is a release of the folder data.
type historyRow struct {
	Serial int64
	Kept   bool
}

// history returns the releases of the folder data, the latest first.
func (m *machine) history(v version) []historyRow {
	var listed struct{ Releases []historyRow }
	text := m.execute(v.origin, "data", "history", "--db", "data/", "--output", "json")
	must(m.t, json.Unmarshal([]byte(text), &listed))
	return listed.Releases
}

// storeLoads keeps a genome from GFF3 as a single file, as a published folder with its keys, and as a replica.
func storeLoads(t *testing.T, v version) {
	m := newMachine(t)
	for _, db := range []string{"data/", "genome.sqlite"} {
		m.load(v, db, "--annotation genes.gff3 --fasta genome.fa --assembly v1 --genetic-code 5 "+
			"--xrefs a.tsv --variants a.vcf")
	}
	m.publish(v)
	m.pull(v, "replica/")
	if !v.predates(firstWithSpared) {
		m.execute(v.origin, "data", "keep", fmt.Sprint(m.history(v)[0].Serial), "--db", "data/")
	}

	stop := m.startOrigin(v, "--db", "data/")
	m.putAnswers(m.bodies("/lookup/id/G1?expand=1", "/sequence/id/P1", "/xrefs/id/G1", "/variation/yeti/rs1",
		"/vep/yeti/id/rs1"))
	stop()

	m.pack(v.release, loadsArchive, answersFile, "genome.sqlite", "data", "replica", "publish.key", "publish.pub")
}

// TestStoredLoads pulls a release's publication, and adds variants and cross-references to its genomes. The release's
// replica must then take the next publication.
func TestStoredLoads(t *testing.T) { eachStored(t, firstWithFolders, checkLoads) }

func checkLoads(t *testing.T, r release, now version) {
	m := newMachine(t)
	m.unpack(r, loadsArchive)

	m.pull(now, "pulled/")
	m.wantAnswers(now, "pulled/")
	m.wantAnswers(now, "genome.sqlite")

	for _, db := range []string{"data/", "genome.sqlite"} {
		m.load(now, db, "--xrefs b.tsv --variants b.vcf")
	}
	m.execute(now.origin, "publish", "--db", "data/", "--key-file", "publish.key")
	m.pull(now, "replica/")

	if !r.predates(firstWithSpared) {
		if rows := m.history(now); len(rows) != 2 || !rows[1].Kept {
			t.Errorf("the history is %+v, want the new publication and the spared one", rows)
		}
	}

	for _, db := range []string{"replica/", "genome.sqlite"} {
		m.wantAnswers(now, db)

		for target, part := range map[string]string{"/xrefs/id/T1": "IPI", "/variation/yeti/rs2": "b.vcf"} {
			if body := m.get(m.origin + target); !strings.Contains(body, part) {
				t.Errorf("%s of %s gives %s, want %s", target, db, body, part)
			}
		}
	}
}

// startMirror starts an origin on the folder mirror.
func (m *machine) startMirror(v version, flags ...string) (stop func()) {
	args := append([]string{"serve", "--listen", m.origin, "--cache-dir=mirror"}, flags...)
	return m.start("http://"+m.origin+geneLookup, v.origin, args...)
}

func storeMirror(t *testing.T, v version) {
	server, m := newMachine(t), newMachine(t)
	server.startSample(v)

	stop := m.startMirror(v, "--upstream=http://"+server.origin)
	m.putAnswers(m.bodies(sharedTargets...))
	stop()

	m.pack(v.release, mirrorArchive, answersFile, "mirror")
}

// TestStoredMirror serves a released mirror's folder offline, so the port of its upstream is only a name.
func TestStoredMirror(t *testing.T) {
	eachStored(t, firstWithFolders, func(t *testing.T, r release, now version) {
		m := newMachine(t)
		m.unpack(r, mirrorArchive)

		m.startMirror(now, "--offline")
		m.wantBodies(m.answers())
	})
}
