//go:build linux

package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// apiRow is one kind of request to the origin.
type apiRow struct {
	name, title string
	targets     []string // requested in a cycle
	accept      string
	body        string  // of a POST
	goal        float64 // requests per second with SQLite on one core; 0: no goal
	contains    string  // text that every response must contain
	connections int     // 0: 32
}

// data holds the IDs and the region that the rows request.
type data struct {
	genes, sequences, xrefs []string // stable ids
	linked                  []string // variant/population
	aligned                 string   // species/region?query
	homologies, trees       []string // stable IDs of human genes and of gene trees, with any query
	region, species         string   // the region is 1 Mb long
	onlyKnown               bool     // the batch has no unknown IDs
}

// rows returns all rows. A goal is 30 times the Perl server's throughput per worker, measured with two workers.
func (d data) rows() []apiRow {
	const json = "application/json"
	each := func(format string, ids []string) (targets []string) {
		for _, id := range ids {
			targets = append(targets, fmt.Sprintf(format, id))
		}
		return targets
	}

	return []apiRow{
		{name: "lookup/id", title: "lookup by stable ID", targets: each("/lookup/id/%s", d.genes), accept: json,
			goal: 3900, contains: `"object_type"`},
		{name: "lookup/id?expand=1", title: "with transcripts, exons and translations",
			targets: each("/lookup/id/%s?expand=1", d.genes), accept: json, contains: `"Transcript"`},
		{name: "POST lookup/id", title: "1,000 ids at once", targets: []string{"/lookup/id"}, accept: json,
			body: d.batch(), contains: `"object_type"`},
		{name: "sequence/id", title: "a gene's, a transcript's or a protein's sequence",
			targets: each("/sequence/id/%s", d.sequences), accept: "text/plain", goal: 4700},
		{name: "sequence/region 1 Mb", title: "a million bases",
			targets: []string{"/sequence/region/" + d.species + "/" + d.region}, accept: "text/plain"},
		{name: "overlap/region 1 Mb", title: "genes and transcripts of a million bases",
			targets: []string{"/overlap/region/" + d.species + "/" + d.region + "?feature=gene;feature=transcript"},
			accept:  json, goal: 5700, contains: `"transcript"`},
		{name: "xrefs/id", title: "references of a gene", targets: each("/xrefs/id/%s", d.xrefs), accept: json,
			contains: "["},
		{name: "alignment", title: "an EPO alignment of 51 bases", targets: []string{"/alignment/region/" + d.aligned},
			accept: json, goal: 50 * 27, contains: `"alignments"`},
		{name: "homology/id", title: "homologues of a gene, with alignments",
			targets: each("/homology/id/human/%s", d.homologies), accept: json, goal: 50 * 76, contains: `"align_seq"`},
		{name: "genetree/id", title: "a gene tree with sequences", targets: each("/genetree/id/%s", d.trees),
			accept: json, goal: 50 * 30, contains: `"mol_seq"`},
		{name: "ld", title: "LD in 500 kb around a variant", targets: each("/ld/"+d.species+"/%s", d.linked),
			accept: json, contains: `"r2"`},
		{name: "ga4gh/features", title: "the first ten genes and transcripts of chromosome X",
			targets: []string{"/ga4gh/features/search"}, accept: json, contains: `"childIds"`,
			body: `{"featureSetId": "Ensembl", "referenceName": "X", "start": 0, "end": 1000000, "pageSize": 10}`},
		{name: "info/species", title: "all species", targets: []string{"/info/species"}, accept: json, goal: 12600,
			contains: `"species"`},
	}
}

// batch returns a POST body with 1,000 different IDs, padded with unknown IDs if necessary and allowed.
func (d data) batch() string {
	ids := slices.Clone(d.genes)
	for i := 0; len(ids) < 1000 && !d.onlyKnown; i++ {
		ids = append(ids, fmt.Sprintf("ENSG%011d", 99_000_000_000+i))
	}
	text, _ := json.Marshal(map[string][]string{"ids": ids[:min(len(ids), 1000)]}) // cannot fail for strings
	return string(text)
}

// sampleData is the data for the sample genome.
var sampleData = data{
	homologies: []string{"ENSG00000157764", "ENSG00000139618"},
	trees:      []string{"ENSGT00390000003602"},
	aligned:    "homo_sapiens/7:11050-11100",
	linked:     []string{"rs900000001/SAMPLE:all", "rs900000002/SAMPLE:all"},
	genes:      []string{"ENSG00000157764", "ENSG00000139618", "ENSG00000184216"},
	sequences:  []string{"ENSG00000157764", "ENST00000288602", "ENSP00000288602"},
	xrefs:      []string{"ENSG00000157764", "ENSG00000139618"},
	region:     "7:140000000-140999999", species: "homo_sapiens",
}

// testData reads the data from Ensembl's test databases.
func testData(dir string) (data, error) {
	d := data{species: "homo_sapiens", region: "6:1000000-1999999"}
	d.aligned = "taeniopygia_guttata/2:106040050-106040100?species_set_group=birds"
	d.homologies = []string{"ENSG00000176515?compara=homology", "ENSG00000238707?compara=homology"}
	d.trees = []string{"RF01299?compara=homology"}
	d.linked = []string{"rs1333049/1000GENOMES:phase_1_ASW", "rs2535284/1000GENOMES:phase_1_ASW"}
	var err error
	for _, kind := range []struct{ table, prefix string }{{"gene", "ENSG0"}, {"transcript", "ENST0"},
		{"translation", "ENSP0"}} {
		ids, rerr := idsIn(filepath.Join(dir, "homo_sapiens", "core", kind.table+".txt"), kind.prefix)
		err = errors.Join(err, rerr)
		d.sequences = append(d.sequences, ids...)
		if kind.table == "gene" {
			d.genes, d.xrefs = ids, ids
		}
	}
	return d, err
}

// idsIn finds the stable ids in a table's dump.
func idsIn(file, prefix string) (ids []string, err error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		columns := strings.Split(lines.Text(), "\t")
		if i := slices.IndexFunc(columns, func(c string) bool { return strings.HasPrefix(c, prefix) }); i >= 0 {
			ids = append(ids, columns[i])
		}
	}
	if len(ids) == 0 && lines.Err() == nil {
		return nil, fmt.Errorf("%s has no ID that begins with %s", file, prefix)
	}
	return ids, lines.Err()
}
