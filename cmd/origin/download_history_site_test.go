package main

import (
	"cmp"
	"database/sql"
	"net/http"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
)

const (
	mouseDump   = "/pub/release-115/mysql/mus_musculus_core_115_39/"
	flyDump     = "/pub/release-115/mysql/drosophila_melanogaster_core_115_11/"
	chickenDump = "/pub/release-115/mysql/gallus_gallus_core_115_7/"

	// Ensembl's BRAF only cross-references these, and RefSeq's own model lies elsewhere.
	linkedMRNA, linkedProtein = "NM_000777.1", "NP_000777.1"
	// The sample's BRAF is the MANE partner of this. The site's otherfeatures has only an earlier version, elsewhere.
	maneMRNA = "NM_004333.6"
)

// ensemblWithChicken serves the three species and chicken. Without chicken, it would refuse a batch with one of its
// IDs, which Ensembl's own server answers.
func ensemblWithChicken(t *testing.T) http.Handler {
	root := writeThreeSpecies(t)

	file, err := sql.Open("sqlite", sampleFile(t))
	must(t, err)
	defer file.Close()

	exportDump(t, file, "mus_musculus_core_115_39", root+chickenDump, "mus_musculus", "gallus_gallus",
		"ENSMUS", "ENSGAL", "species.alias", "comment", "10090", "9031", "Mouse", "Chicken", "mouse", "chicken",
		"Mus musculus", "Gallus gallus", "Mus_musculus", "Gallus_gallus", "GRCm39", "GRCg7b")

	return wholeOrigin(t, root, "homo_sapiens", "mus_musculus", "drosophila_melanogaster", "gallus_gallus")
}

// writeThreeSpecies adds to the usual site a fly with imported IDs, and RefSeq models that differ from Ensembl's.
func writeThreeSpecies(t *testing.T) (root string) {
	root = t.TempDir()
	writeSite(t, root)

	file, err := sql.Open("sqlite", sampleFile(t))
	must(t, err)
	defer file.Close()

	exportDump(t, file, "mus_musculus_core_115_39", root+flyDump, "mus_musculus", "drosophila_melanogaster",
		"ENSMUSG0000", "FBgn", "ENSMUST0000", "FBtr", "ENSMUSP0000", "FBpp", "ENSMUSE0000", "exon-",
		"species.stable_id_prefix", "comment", "species.alias", "comment", "10090", "7227", "ouse", "idge",
		"Mus musculus", "Drosophila melanogaster", "Mus_musculus", "Drosophila_melanogaster", "GRCm39", "BDGP6",
		"gencode_basic", "comment", "TSL", "remark")

	const human = "homo_sapiens_core_115_38"
	exportDump(t, file, human, root+strings.Replace(humanDump, "core", "otherfeatures", 1),
		"ENST00000544455", "NM_004333.5",
		"BRCA2-201", linkedMRNA, // in otherfeatures, a transcript's display name is its accession
		"ENST00000380152", linkedMRNA, "ENSP00000369497", linkedProtein, "ENST00000", "XM_", "ENSP00000", "XP_",
		"ENSG00000", "9", "BRCA2", "ONLYREFSEQ", "ensembl_havana", "refseq_import")

	braf := queryRows(t, file, "SELECT transcript_id, translation_id FROM "+genomedb.Physical(human, "translation")+
		" WHERE stable_id = 'ENSP00000288602'")[0]

	mane := queryRows(t, file, "SELECT transcript_id, value FROM "+genomedb.Physical(human, "transcript_attrib")+
		" JOIN "+genomedb.Physical(human, "transcript")+" USING (transcript_id)"+
		" WHERE stable_id = 'ENST00000646891' AND value LIKE 'NM%'")[0]
	exportDump(t, file, human, root+humanDump, mane[1].String, maneMRNA)

	addRow := func(table string, values map[string]string) {
		var cells []string
		for _, column := range queryRows(t, file, "SELECT name FROM pragma_table_info(?)", human+"."+table) {
			cells = append(cells, cmp.Or(values[column[0].String], `\N`))
		}

		path := root + humanDump + table + ".txt"
		rows, err := os.ReadFile(path)
		must(t, err)
		must(t, os.WriteFile(path, append(rows, strings.Join(cells, "\t")+"\n"...), 0o644))
	}

	for _, x := range []struct{ key, database, accession, objectType, object string }{
		{"90001", "RefSeq_mRNA", linkedMRNA, "Transcript", braf[0].String},
		{"90002", "RefSeq_peptide", linkedProtein, "Translation", braf[1].String},
		{"90003", "RefSeq_mRNA_predicted", maneMRNA, "Transcript", mane[0].String},
		{key: "90004", database: "Unlinked", accession: "U1"},
	} {
		stem, _, _ := strings.Cut(x.accession, ".")
		addRow("external_db", map[string]string{"external_db_id": x.key, "db_name": x.database,
			"db_display_name": x.database, "status": "XREF", "priority": "1", "type": "MISC"})
		addRow("xref", map[string]string{"xref_id": x.key, "external_db_id": x.key, "dbprimary_acc": stem,
			"display_label": x.accession, "info_type": "DIRECT", "info_text": "-"})

		if x.object != "" {
			addRow("object_xref", map[string]string{"object_xref_id": x.key, "xref_id": x.key,
				"ensembl_object_type": x.objectType, "ensembl_id": x.object})
		}
	}

	// Neither has any protein feature.
	addRow("analysis", map[string]string{"analysis_id": "901", "logic_name": "hamap"})
	addRow("analysis", map[string]string{"analysis_id": "902", "logic_name": "trnascan"})

	// No transcript has this attribute.
	addRow("attrib_type", map[string]string{"attrib_type_id": "9001", "code": "appris", "name": "APPRIS"})
	return root
}
