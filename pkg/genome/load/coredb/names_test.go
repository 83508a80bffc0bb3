package coredb

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/xreftable"
)

func TestClassesOfBiotypes(t *testing.T) {
	const rnaGene = " noncoding_cnt {SO:0001263 ncRNA_gene} "

	classes := map[string]string{
		"protein_coding protein_coding_LoF nonsense_mediated_decay non_stop_decay IG_V_gene TR_J_gene": "coding " +
			"coding_cnt {SO:0001217 protein_coding_gene} {SO:0000234 mRNA}",
		"pseudogene IG_V_pseudogene rRNA_pseudogene": "pseudogene pseudogene_cnt {SO:0000336 pseudogene} " +
			"{SO:0000516 pseudogenic_transcript}",
		"lncRNA lincRNA antisense antisense_RNA processed_transcript retained_intron sense_intronic " +
			"sense_overlapping protein_coding_CDS_not_defined": "lnoncoding" + rnaGene + "{SO:0001877 lnc_RNA}",
		"misc_RNA ribozyme": "mnoncoding" + rnaGene + "{SO:0000655 ncRNA}",
		"TEC":               "undefined  {SO:0000704 gene} {SO:0000673 transcript}",
	}

	for name, accession := range map[string]int{
		"miRNA": 276, "rRNA": 252, "tRNA": 253, "snRNA": 274, "snoRNA": 275, "scRNA": 13, "piRNA": 1035, "tmRNA": 584,
		"SRP_RNA": 590, "ncRNA": 655,
	} {
		classes[name+" Mt_"+name] = fmt.Sprintf("snoncoding%s{SO:%07d %s}", rnaGene, accession, name)
	}

	for biotypes, want := range classes {
		for biotype := range strings.FieldsSeq(biotypes) {
			if got := fmt.Sprint(classify(biotype)); got != "{"+want+"}" {
				t.Errorf("%s: got %s, want %s", biotype, got, want)
			}
		}
	}
}

func TestAttributesOfTags(t *testing.T) {
	attributes := map[string]attribute{
		"basic": {"gencode_basic", "GENCODE basic"}, "gencode_basic": {"gencode_basic", "GENCODE basic"},
		"GENCODE_Primary": {"gencode_primary", "1"}, "appris_alternative_2": {"appris", "alternative2"}, "seleno": {},
	}

	for tag := range strings.FieldsSeq("gencode_primary cds_start_NF cds_end_NF mRNA_start_NF mRNA_end_NF " +
		"ens_canon_extended trans_spliced") {
		attributes[tag] = attribute{tag, "1"}
	}

	for tag, want := range attributes {
		if got := attributeOfTag(tag, &gff.Transcript{}); got != want {
			t.Errorf("%s: got %v, want %v", tag, got, want)
		}
	}

	for _, partner := range []string{"NM_000001.2", "NR_000001.2", "ENST00000000001.2"} {
		transcript := &gff.Transcript{Xrefs: []gff.Xref{{Accession: "NP_000001.2"}, {Accession: partner}}}
		if got := attributeOfTag("MANE_Plus_Clinical", transcript); got != (attribute{"MANE_Plus_Clinical", partner}) {
			t.Errorf("%s: got %v", partner, got)
		}
	}
}

// Each entry belongs to the gene S, and becomes a database, an accession and a label.
func TestXrefsAsEnsemblNamesThem(t *testing.T) {
	for written, want := range map[string]string{
		"GeneID:1": "EntrezGene 1 S", "NCBI gene (formerly Entrezgene):1": "EntrezGene 1 S",
		"UniProtKB/Swiss-Prot:P1": "Uniprot/SWISSPROT P1 P1", "UniProtKB/TrEMBL:A1": "Uniprot/SPTREMBL A1 A1",
		"HGNC Symbol:1": "HGNC HGNC:1 S", "MGI Symbol:1": "MGI MGI:1 S", "VGNC Symbol:1": "VGNC VGNC:1 S",
		"RGD Symbol:1": "RGD 1 S", "ZFIN:Z1": "ZFIN_ID Z1 S", "Xenbase:X1": "Xenbase X1 S", "SGD:S1": "SGD S1 S",
		"HGNC:HGNC:1": "HGNC HGNC:1 S", "GO:1": "GO GO:1 GO:1", "SO:1": "SO SO:1 SO:1", "MIM:1": "MIM_GENE 1 1",
		"NCBI_GP:A1.2": "protein_id A1.2 A1.2", "CCDS:CCDS1.2": "CCDS CCDS1 CCDS1.2",
		"a:NM_1.2": "RefSeq_mRNA NM_1 NM_1.2", "a:XM_1.2": "RefSeq_mRNA_predicted XM_1 XM_1.2",
		"a:NR_1.2": "RefSeq_ncRNA NR_1 NR_1.2", "a:XR_1.2": "RefSeq_ncRNA_predicted XR_1 XR_1.2",
		"a:NP_1.2": "RefSeq_peptide NP_1 NP_1.2", "a:XP_1.2": "RefSeq_peptide_predicted XP_1 XP_1.2",
		"a:YP_1.2": "RefSeq_peptide YP_1 YP_1.2", "a:WP_1.2": "RefSeq_peptide WP_1 WP_1.2",
	} {
		database, accession, _ := strings.Cut(written, ":")

		r := asEnsemblNamesIt(gff.Xref{Database: database, Accession: accession}, "S")
		if got := r.database + " " + r.accession + " " + r.label; got != want {
			t.Errorf("%s: got %s, want %s", written, got, want)
		}
	}
}

// The golden file has each spelling, and the kind of feature, the name and the title that the API gives it.
func TestKnownDatabases(t *testing.T) {
	var got strings.Builder

	for _, spelling := range slices.Sorted(maps.Keys(knownDatabases)) {
		database, _ := findDatabase(strings.ToUpper(spelling))
		fmt.Fprintf(&got, "%s: %s | %s | %s\n", spelling, database.kind, database.name, displayName(database.name))
	}

	if *update {
		if err := os.WriteFile("testdata/databases.txt", []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if want, err := os.ReadFile("testdata/databases.txt"); err != nil || got.String() != string(want) {
		t.Errorf("the databases differ from testdata/databases.txt (%v):\n%s", err, &got)
	}
}

func TestEvidenceAndIdentitiesOfARow(t *testing.T) {
	const codes = "EXP IDA IPI IMP IGI IEP HTP HDA HMP HGI HEP IBA IBD IKR IRD ISS ISO ISA ISM IGC RCA " +
		"TAS NAS IC ND IEA NR"

	text := "gene_stable_id,xref,db_name,source_identity,xref_identity,source\ng,GO:1,GO,99.5,0.4," +
		strings.ReplaceAll(codes, " ", "; a:b:")

	var got string

	_, err := xreftable.Read(strings.NewReader(text), "f", func(row xreftable.Row) error {
		got += fmt.Sprint(row.Accession, " ", row.EnsemblIdentity, row.XrefIdentity, row.Evidence)
		return nil
	})
	if want := "GO:1 100 0 [" + codes + "]"; err != nil || got != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}
