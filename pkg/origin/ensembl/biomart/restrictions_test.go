package biomart

// These tests follow the restrictions with which Ensembl builds its mart: the elements restrictedTable and
// restrictedRelation of ensembl_template.xml, in the repository Ensembl/ensembl-biomart.

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/goldentest"
)

func awkwardWith(t *testing.T, additions ...string) string {
	return withRows(fileText(t, "testdata/awkward_core.txt"), additions...)
}

func TestBandIsThatOfTheFivePrimeEnd(t *testing.T) {
	genome := humanOf(t, awkwardWith(t, `gene
11|FORWARD|1|3|1950|1951|1|lncRNA|lab|\N|0|1|\N
12|REVERSE|1|3|1950|1951|-1|lncRNA|lab|\N|0|1|\N
13|WIDE|1|3|1|5000|-1|lncRNA|lab|\N|0|1|\N`))

	checkRows(t, genome, map[string]string{"band; ensembl_gene_id=FORWARD,REVERSE,WIDE": "p1|q1|q2"})
}

func TestLRGsAreLeftOut(t *testing.T) {
	genome := humanOf(t, awkwardWith(t, "seq_region\n9|LRG_1|1|5000", "seq_region_attrib\n9|1|1",
		"gene\n9|LRG_1|1|9|1|100|1|LRG_gene|LRG database|2|9|1|copy",
		"transcript\n9|9|LRG_1t1|1|9|1|100|1|LRG_gene|LRG database|\\N|\\N|1",
		"object_xref\n90|9|Gene|2"))

	checkRows(t, genome, map[string]string{
		"ensembl_gene_id": "G3|G2|G6|G4|G1",
		"COUNT":           "5",
		"ensembl_transcript_id; hgnc_symbol=SEPT2":       "T2",
		"COUNT; external_gene_name=SEPT2":                "1",
		"ensembl_gene_id; ensembl_gene_id=LRG_1":         "",
		"ensembl_gene_id; ensembl_transcript_id=LRG_1t1": "",
		"ensembl_gene_id; chromosome_name=LRG_1":         "",
		"ensembl_gene_id; biotype=LRG_gene":              "",
	})

	s := humanSchema(t, genome)
	for _, f := range s.filters {
		if f.options == nil {
			continue
		}

		options, err := f.options(t.Context(), s.dataset)
		if err != nil || slices.ContainsFunc(options, func(o string) bool { return strings.HasPrefix(o, "LRG") }) {
			t.Errorf("the options of %s are %q, %v; want none of an LRG", f.name, options, err)
		}
	}
}

func TestOnlyTheNamedAttributesFillColumns(t *testing.T) {
	genome := humanOf(t, awkwardWith(t, "attrib_type\n142|GeneGC|\n20|remark|",
		"gene_attrib (gene_id int, attrib_type_id int, value text)\n2|20|11\n3|142|47.7\n3|20|99",
		"transcript_attrib\n3|20|a remark\n5|20|a remark"))

	checkRows(t, genome, map[string]string{
		"ensembl_gene_id percentage_gene_gc_content; ensembl_gene_id=G2,G3": "G2,|G3,47.70",

		"transcript_appris transcript_tsl transcript_gencode_basic transcript_mane_select transcript_mane_plus_clinical " +
			"transcript_is_canonical; ensembl_gene_id=G3": "principal1,tsl1 (assigned to previous version 4)," +
			"GENCODE basic,NM_1.4,,1|,tslNA,,,NM_2.1,|,,,,,",
	})
}

func TestPeptidesFollowTheirEditsAndCodonTable(t *testing.T) {
	genome := humanOf(t, withRows(fileText(t, "../table/testdata/dna.txt"),
		"attrib_type\n7|initial_met|\n8|amino_acid_sub|\n9|_stop_codon_rt|\n10|remark|",
		"translation_attrib\n3|7|1 1 M\n3|8|2 2 A\n3|9|3 3 X\n3|10|4 4 W"))

	checkRows(t, genome, map[string]string{
		"peptide; ensembl_transcript_id=T1": "MUAK*", // a selenocysteine
		"peptide; ensembl_transcript_id=T3": "MAXF",  // XGHF without the edits
		"peptide; ensembl_transcript_id=T4": "MWG*",  // the mitochondrion's code

		// The sequence has three attributes, which must not repeat its exons.
		"ensembl_exon_id; chromosome_name=MT": "E4",
	})
}

// The genes, transcripts and proteins 1 and 2 are unrelated, although they have equal keys.
func TestExternalIDsBelongToTheirTypeOfObject(t *testing.T) {
	genome := humanOf(t, awkwardWith(t, "object_xref\n90|2|Transcript|7"))

	const transcripts = "; ensembl_transcript_id=T1,T2,T3,T4"
	checkRows(t, genome, map[string]string{
		"mim_gene_accession refseq_mrna uniprotswissprot" + transcripts: ",,|100,NM_1,|,NM_1,P1|,NM_2,P1|,,P1",

		"ensembl_transcript_id; mim_gene_accession=100": "T2",
		"ensembl_transcript_id; refseq_mrna=NM_1":       "T2|T3",
		"ensembl_transcript_id; uniprotswissprot=P1":    "T3|T4",
	})
}

func TestTermsBelongToTheirTypeOfObjectUnlessNegated(t *testing.T) {
	for _, c := range []struct{ objectType, gene string }{{"Gene", "G2"}, {"Transcript", "G2"}, {"Translation", "G3"}} {
		t.Run(c.objectType, func(t *testing.T) {
			databases := awkwardDatabases(t)
			tables := slices.DeleteFunc(strings.Split(databases["homo_sapiens_core_115_1"], "\n\n"),
				func(table string) bool { return strings.HasPrefix(table, "object_xref") })

			// GO:0000002 has only a negated object xref, and GO:0000003 has one beside two others.
			databases["homo_sapiens_core_115_1"] = withRows(strings.Join(tables, "\n\n"), strings.ReplaceAll(
				`object_xref (object_xref_id int, ensembl_id int, ensembl_object_type varchar(20), xref_id int, `+
					`linkage_annotation varchar(255))
11|2|@|11|NOT
12|2|@|12|NOT
13|2|@|12|\N
14|2|@|12|enables`, "@", c.objectType), "ontology_xref\n14|IMP")

			checkRows(t, goldentest.FolderOf(t, databases), map[string]string{
				"ensembl_gene_id go_id go_linkage_type; with_go+": c.gene + ",GO:0000003,IMP|" + c.gene + ",GO:0000003,TAS",
				"ensembl_gene_id; go_evidence_code=IEA,IDA":       "",
				"ensembl_gene_id; go_parent_term=GO:0000001":      "",
				"ensembl_gene_id; go_parent_term=GO:0000003":      c.gene,

				// At Ensembl, this filter reads the table of external IDs, which has the negated terms too.
				"ensembl_gene_id; go=GO:0000002": c.gene,
			})
		})
	}
}
