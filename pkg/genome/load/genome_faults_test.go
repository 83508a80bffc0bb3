package load_test

import (
	"testing"

	"mirrornet/pkg/genome/load"
)

func TestUnusableDownloadedTableIsLeftOut(t *testing.T) {
	for want, table := range map[string]string{
		"no line ends":     "gene_stable_id|xref_id|db_name|xref_identityENSG1|1|HGNC|",
		"names no feature": "gene_stable_id|xref_id|db_name\nq|1|HGNC\n",
	} {
		files := oneCDS("1", "ATGAAATAA", "")
		files.xrefs = table

		c := files.write(t, load.GenomeConfig{})
		c.URLs = map[string]string{c.Xrefs: "https://site.invalid/xref.tsv.gz"}
		wantNotes(t, mustLoadGenome(t, c).Notes, "left out the site's table", want)
	}
}

func TestWrongPhases(t *testing.T) {
	const whole = "ATGATAACTGATAAAGCTTAA" // the phase 1 gives stops

	for _, c := range []struct{ name, bases, rows, want, note string }{
		{"whole", whole, "1|s|CDS|1|21|.|+|1|ID=p\n", "[[0 -1]]", ""},
		{"reverse", "TTAAGCTTTATCAGTTATCAT", "1|s|CDS|1|21|.|-|1|ID=p\n", "[[0 -1]]", ""},
		{"fragment without stops", "ATGGCCGCCTAA", "1|s|CDS|1|12|.|+|1|ID=p\n", "[[1 2]]", ""},
		{"no start codon", "CCC" + whole[3:], "1|s|CDS|1|21|.|+|2|ID=p\n1|s|CDS|1|18|.|+|1|ID=q\n", "", "column 8"},
	} {
		config := genomeTexts{annotation: c.rows, fasta: ">1\n" + c.bases + "\n"}.write(t, load.GenomeConfig{})
		report := mustLoadGenome(t, config)

		if c.note != "" {
			wantNotes(t, report.Notes, c.note)
			continue
		}

		got := queried(t, config.DB, "core", `SELECT (SELECT COUNT(*) FROM {attrib_type} WHERE code = 'cds_start_NF'),
			CASE WHEN phase > 0 THEN phase ELSE -1 END FROM {exon}`)
		if got != c.want || len(report.InnerStops) > 0 {
			t.Errorf("%s: the open start and the phase are %s, with stops in %q; want %s and none", c.name, got,
				report.InnerStops, c.want)
		}
	}
}
