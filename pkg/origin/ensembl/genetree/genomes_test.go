package genetree_test

import (
	"fmt"
	"slices"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/test/kit/goldentest"
)

const genomeTables = `genome_db (genome_db_id int, taxon_id int, name text, assembly text, genome_component text, ` +
	`strain_name text, first_release int, last_release int)
1|1|homo_sapiens|v1|\N|\N|50|75
2|1|homo_sapiens|v2|\N|\N|76|\N
3|1|homo_sapiens|v3|\N|\N|80|90
4|2|triticum_aestivum|w|a|\N|99|\N
5|2|triticum_aestivum|w|\N|\N|90|\N
6|3|sus_scrofa_usmarc|s2|\N|breed USMARC|60|70
7|3|sus_scrofa_usmarc|s3|\N|breed USMARC|60|80
8|3|sus_scrofa_usmarc|s1|\N|breed USMARC|50|90
9|4|mus_musculus_aj|m|\N|strain A/J|1|\N
10|5|a_b_c_d_e|x|\N|\N|1|\N
12|7|ox|x|\N|\N|1|\N

ncbi_taxa_name (taxon_id int, name text, name_class text)
1|Homo sapiens|scientific name
1|man|common name
1|humans|blast name
1|ape|common name
2|Triticum aestivum|scientific name
2|bread wheat|common name
2|wheat|common name
2|grain|common name
2|L.|authority
3|Sus scrofa|scientific name
3||ensembl alias name
4|Mus musculus A/J|scientific name`

// Trees name their leaves after the genomes, of which a release has several for some species.
func TestGenomeNames(t *testing.T) {
	registry := goldentest.FolderOf(t, map[string]string{"ensembl_compara_115": genomeTables})
	db, err := compara.Choose(t.Context(), registry, "", "")
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, g := range db.Genomes() {
		got = append(got, fmt.Sprintf("%s|%s|%s|%d", g.ShortName, g.ScientificName, g.Taxon.CommonName,
			db.GenomeNamed(g.Name).ID))
	}
	want := []string{
		"Hsap|Homo sapiens v1|Humans|2", "Hsap|Homo sapiens v2|Humans|2", "Hsap|Homo sapiens v3|Humans|2",
		"Taes.A|Triticum aestivum (component a)|Wheat|5", "Taes|Triticum aestivum w|Wheat|5",
		"Ssus|Sus scrofa breed USMARC||7", "Ssus|Sus scrofa breed USMARC||7", "Ssus|Sus scrofa breed USMARC||7",
		"Mmaj|Mus musculus A/J||9", "Abcd|a_b_c_d_e||10", "Ox|ox||12",
	}
	if !slices.Equal(got, want) {
		t.Errorf(" got %q\nwant %q", got, want)
	}

	for _, c := range []struct {
		name, assembly string
		want           int64
	}{{"homo_sapiens", "V3", 3}, {"homo_sapiens", "", 2}, {"homo_sapiens", "v4", 0}, {"triticum_aestivum", "w", 5}} {
		if g := db.GenomeOf(&genomedb.Species{Name: c.name, Assembly: c.assembly}); g != db.Genome(c.want) {
			t.Errorf("%+v: %+v", c, g)
		}
	}
}
