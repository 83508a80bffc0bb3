package vep_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
)

// serveChangedSample serves the sample genome with an otherfeatures database, which begins as a copy of the core
// database. In the SQL statements, CORE and OTHER stand for the names of these databases.
func serveChangedSample(t *testing.T, caches *cached.Folders, statements ...string) *testServer {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	file := fixture.Sample(t, t.TempDir()+"/sample.sqlite")
	db, err := sql.Open("sqlite", file)
	must(err)
	defer db.Close()

	const core, other = "homo_sapiens_core_115_38", "homo_sapiens_otherfeatures_115_38"
	var copies string
	must(db.QueryRow(`SELECT
		group_concat(format('CREATE TABLE "%s" AS SELECT * FROM "%s"', replace(name, ?1, ?2), name), ';')
		FROM sqlite_master WHERE type = 'table' AND name LIKE ?1 || '.%'`, core, other).Scan(&copies))
	listed := fmt.Sprintf(`INSERT INTO "%[1]s" SELECT 'OTHER', owner, 'otherfeatures', schema_version, format
		FROM "%[1]s" WHERE name = 'CORE'`, genomedb.CatalogueTable)

	script := strings.Join(append([]string{"BEGIN", copies, listed}, statements...), ";") + "; COMMIT"
	_, err = db.Exec(strings.NewReplacer("CORE", core, "OTHER", other).Replace(script))
	must(err)

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	must(err)
	t.Cleanup(func() { registry.Close() })

	handler, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: registry, VEPCache: caches})
	must(err)
	server := newServer(t, handler)
	return server
}

// ownBasesOf returns the fields of a variant's first consequence that depend on the transcript's own bases.
func ownBasesOf(t *testing.T, server *testServer, options, line string) string {
	t.Helper()

	status, text := post(t, server, "/vep/human/region?hgvs=1&"+options, apispec.JSON, `{"variants": ["`+line+`"]}`)
	var results []struct {
		Consequences []map[string]any `json:"transcript_consequences"`
	}
	err := json.Unmarshal([]byte(text), &results)
	if err != nil || len(results) != 1 || len(results[0].Consequences) == 0 {
		t.Fatalf("%s: %d %.300s", line, status, text)
	}

	var values []string
	for name := range strings.FieldsSeq("given_ref used_ref consequence_terms codons hgvsc hgvsp refseq_offset") {
		value, ok := results[0].Consequences[0][name]
		if ok {
			values = append(values, fmt.Sprint(value))
		}
	}
	return strings.Join(values, " ")
}

// The cache corrects NM_900001.3, which has C at c.25 where the reverse strand of the genome has G.
func TestOwnBasesFromCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := serveChangedSample(t, correctedCache(t))

		for _, c := range []struct{ transcript, line, want string }{
			{"NM_900001.3", "7 43810 . C G", "C G [synonymous_variant] Ctc/Ctc NM_900001.3:c.25= NP_900001.2:p.Leu9="},
			{"NM_900001.3", "7 43810 43810 G/A -",
				"G C [missense_variant] Ctc/Atc NM_900001.3:c.25C>A NP_900001.2:p.Leu9Ile"},
			{"NM_900001.3", "7 43809 43811 ACA/- +",
				"ACA AGA [inframe_deletion] tcTCTc/tcc NM_900001.3:c.24_26del NP_900001.2:p.Leu9del"},
			{"NM_900001.3", "7 43840 . C T", "C C [upstream_gene_variant]"},
			{"NM_900001.3", "7 43828 . T TCC",
				"- - [frameshift_variant] -/GG NM_900001.3:c.6_7insGG NP_900001.2:p.Ile3GlyfsTer2"},
			{"NR_900002.1", "7 43810 . C G", "C C [non_coding_transcript_exon_variant] NR_900002.1:n.28G>C"},
		} {
			got := ownBasesOf(t, server, "refseq=1&transcript_id="+c.transcript, c.line)
			if got != c.want {
				t.Errorf("%s: %s, want %s", c.line, got, c.want)
			}
		}
	})
}

// The edits add four bases to the 5' UTR, and replace the G of c.2326 with T.
func TestOwnBasesFromDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := serveChangedSample(t, nil,
			`UPDATE "OTHER.transcript" SET stable_id = 'NM_004333.6', version = NULL, display_xref_id = NULL
			WHERE stable_id = 'ENST00000288602'`,
			`INSERT INTO "OTHER.attrib_type" (attrib_type_id, code, name) VALUES (9145, '_rna_edit', 'RNA edit')`,
			`INSERT INTO "OTHER.transcript_attrib" SELECT transcript_id, 9145, column1
			FROM "OTHER.transcript", (VALUES ('5 4 GGGG'), ('2364 2364 T')) WHERE stable_id = 'NM_004333.6'`)

		for _, c := range []struct{ line, want string }{
			{"7 43810 . C A", "C A [synonymous_variant] Ttc/Ttc NM_004333.6:c.2326= ENSP00000288602.1:p.Phe776= 4"},
			{"7 43810 . C T", "C A [missense_variant] Ttc/Atc NM_004333.6:c.2326T>A ENSP00000288602.1:p.Phe776Ile 4"},
			{"7 43809 . A G", "[missense_variant] tTc/tCc NM_004333.6:c.2327T>C ENSP00000288602.1:p.Phe776Ser 4"},
		} {
			got := ownBasesOf(t, server, "refseq=1&transcript_id=NM_004333.6", c.line)
			if got != c.want {
				t.Errorf("%s: %s, want %s", c.line, got, c.want)
			}
		}
	})
}
