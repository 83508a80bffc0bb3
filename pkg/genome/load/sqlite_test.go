package load

import (
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/mysqldump"
)

// TestPlaceKey: every feature table gets a position index, even if its dump defines no such index.
func TestPlaceKey(t *testing.T) {
	const place = "seq_region_id int NOT NULL, seq_region_start int NOT NULL, seq_region_end int NOT NULL"
	for columns, want := range map[string]bool{
		place + ", KEY k (seq_region_id, seq_region_start)": false,
		place + ", KEY k (seq_region_start, seq_region_id)": true,
		place + ", KEY k (kind, seq_region_id), kind int":   true,
		place: true,
		"seq_region_id int NOT NULL, name varchar(40)":            false,
		"seq_region_start int NOT NULL, KEY k (seq_region_start)": false,
	} {
		s, err := mysqldump.ParseSchema("t.sql",
			strings.NewReader("CREATE TABLE f (f_id int NOT NULL AUTO_INCREMENT, "+columns+", PRIMARY KEY (f_id));"))
		if err != nil {
			t.Fatal(err)
		}
		all := strings.Join(createIndexes("d", &s.Tables[0]), "\n")
		if got := strings.Contains(all, "mirrornet_place_idx"); got != want {
			t.Errorf("%s: %s", columns, all)
		}
	}
}

func TestIndexesThatEnsemblsSchemasLack(t *testing.T) {
	for _, key := range []string{
		"prediction_transcript display_label", "xref external_db_id", "seq_region_synonym external_db_id",
		"gene biotype seq_region_id", "transcript biotype seq_region_id", "publication pmcid",
		"variation_citation publication_id", "sample name", "assembly_sequence acc", "assembly_sequence name",
		"assembly_sequence assembly_id", "genome_alignment genome_id", "genome_annotation genome_id",
		"genome_feature genome_id", "genome_variation genome_id",
	} {
		names := strings.Fields(key)
		table := &mysqldump.Table{Name: names[0]}

		for _, name := range names[1:] {
			table.Columns = append(table.Columns, mysqldump.Column{Name: name, Type: "int"})
		}

		got := createIndexes("d", table)
		if len(got) != 1 || !strings.HasSuffix(got[0], `("`+strings.Join(names[1:], `", "`)+`")`) {
			t.Errorf("%s: got %q", key, got)
		}
	}
}
