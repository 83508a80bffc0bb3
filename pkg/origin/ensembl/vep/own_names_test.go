package vep_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/goldentest"
)

// serveGenes serves a human genome of some sequences, each with its bases.
func serveGenes(t *testing.T, assembly, genes string, sequences map[string]string, xrefs string) http.Handler {
	var fasta strings.Builder
	for _, name := range slices.Sorted(maps.Keys(sequences)) {
		fmt.Fprintf(&fasta, ">%s\n%s\n", name, sequences[name])
	}

	config := load.GenomeConfig{Species: "homo_sapiens", Assembly: assembly, DB: t.TempDir() + "/data/", Xrefs: xrefs,
		Annotation: tabFile(t, "g.gff3", genes), FASTA: tabFile(t, "g.fa", fasta.String())}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return serveFolder(t, config.DB)
}

func TestRecodedSPDIHasTheAccessionAndTheBases(t *testing.T) {
	ofLength := func(n int) string { return smallBases + strings.Repeat("C", n-len(smallBases)) }

	// The genome has AAA at 23 to 25, so a name without an accession would fit two positions.
	for _, c := range []struct {
		assembly  string
		sequences map[string]string
		want      map[string]string
	}{
		{"GRCh38", map[string]string{"1": smallBases, "chrX": smallBases, "chrM": ofLength(16_569), "ctg7": smallBases},
			map[string]string{
				"1": "NC_000001.11:23:A:T", "chrX": "NC_000023.11:23:A:T", "chrM": "NC_012920.1:23:A:T",
				"ctg7": "ctg7:23:1:T",
			}},
		{"GRCh37", map[string]string{"1": smallBases, "chrM": ofLength(16_571)},
			map[string]string{"1": "NC_000001.10:23:A:T", "chrM": "chrM:23:1:T"}},
		{"GRCh38", map[string]string{"1": smallBases, "chr1": smallBases},
			map[string]string{"1": "NC_000001.11:23:A:T", "chr1": "chr1:23:1:T"}},
	} {
		h := serveGenes(t, c.assembly, smallGene, c.sequences, "")
		for sequence, name := range c.want {
			goldentest.CheckResponses(t, h, map[string]string{
				"/variant_recoder/homo_sapiens/" + sequence + "-24-A-T": `200 .*"spdi":\["` + name,
				"/variant_recoder/homo_sapiens/" + name + "?strict=1":   `200 .*"hgvsg":\["` + sequence + `:[gm].24A`,
			})
		}
	}
}

// numberedGenes have IDs as NCBI gives them to genes of one symbol. Their transcripts show that they are no copies.
const numberedGenes = `1|x|gene|11|40|.|+|.|ID=gene-N;Name=N
1|x|lnc_RNA|11|40|.|+|.|ID=rna-NR_000001.1;Parent=gene-N
1|x|exon|11|40|.|+|.|Parent=rna-NR_000001.1
2|x|gene|11|40|.|+|.|ID=gene-N-2;Name=N
2|x|lnc_RNA|11|40|.|+|.|ID=rna-NR_000002.1;Parent=gene-N-2
2|x|exon|11|40|.|+|.|Parent=rna-NR_000002.1
`

func TestNameThatFitsTwoGenes(t *testing.T) {
	var genes strings.Builder
	sequences := map[string]string{}

	// c.4 is G at 20. A gene that begins at 12 shares its CDS with one that begins at 11.
	for i, g := range []struct {
		symbol, sequence string
		start            int
		isCoding         bool
	}{
		{"twice", "1", 11, true}, {"twice", "2", 11, true},
		{"differs", "other", 11, true}, {"differs", "3", 11, true},
		{"mixed", "4", 11, false}, {"mixed", "5", 11, true},
		{"overlaps", "6", 11, true}, {"overlaps", "6", 12, true},
		{"copied", "Y", 11, true}, {"copied", "HSCHRX_1_CTG3", 11, true}, {"copied", "X", 11, true},
		{"unrelated", "7", 11, true}, {"unrelated", "Y", 12, true},
		{"patched", "HSCHR8_1_CTG1", 11, true}, {"patched", "HSCHR8_2_CTG1", 11, true},
		{"g15", "9", 11, true}, {"g15", "10", 11, true},
	} {
		row := func(kind string, start, end int, attributes string) {
			fmt.Fprintf(&genes, "%s|x|%s|%d|%d|.|+|0|%s\n", g.sequence, kind, start, end,
				strings.ReplaceAll(attributes, "#", fmt.Sprint(i)))
		}
		row("gene", g.start, 40, "ID=g#;Name="+g.symbol)
		row("transcript", g.start, 40, "ID=t#;Parent=g#")
		row("exon", g.start, 40, "Parent=t#")
		if g.isCoding {
			row("CDS", 17, 34, "ID=p#;Parent=t#")
		}
		sequences[g.sequence] = smallBases
	}
	genes.WriteString(numberedGenes)
	sequences["other"] = smallBases[:19] + "C" + smallBases[20:]

	xrefs := tabFile(t, "xref.tsv", "gene_stable_id|transcript_stable_id|protein_stable_id|db_name|xref_id\n"+
		"g0|t0|p0|Uniprot/SWISSPROT|P69905\ng3|t3|p3|Uniprot/SWISSPROT|P69905\n"+
		"g8|t8|p8|Uniprot/SWISSPROT|O15266\ng10|t10|p10|Uniprot/SWISSPROT|O15266\n")

	const name, both = "/vep/homo_sapiens/hgvs/", `400 .*g0 \(1:20\) and g1 \(2:20\).*t0 or t1`
	on := func(sequence string) string { return `200 .*"seq_region_name":"` + sequence + `"` }

	goldentest.CheckResponses(t, serveGenes(t, "v1", genes.String(), sequences, xrefs), map[string]string{
		name + "twice:c.4G>T":                         both,
		name + "TWICE:c.4del":                         both,
		name + "twice:p.Ala2Ser":                      both,
		"/variant_recoder/homo_sapiens/twice:c.4G>T":  both,
		name + "P69905:p.Ala2Ser":                     `400 .*g0 \(1:20\) and g3 \(3:20\)`,
		name + "unrelated:c.4G>T":                     `400 .*g11 .* and g12 `,
		name + "N:n.4del":                             `400 .*NR_000001 or NR_000002`,
		name + "g15:c.4G>T":                           `400 .*g15 .* and g16 `,
		name + "twice:c.4A>T":                         `400 .*does not match reference allele`,
		name + "twice:c.4G>T?ambiguous_hgvs=1":        on("1") + `.*"seq_region_name":"2"`,
		name + "t1:c.4G>T":                            on("2"),
		name + "g1:c.4G>T":                            on("2"),
		name + "t1(twice):c.4G>T?strict=1":            on("2"),
		name + "differs:c.4G>T":                       on("3"),
		name + "differs:c.4C>T":                       on("other"),
		name + "mixed:c.4del":                         on("5"),
		name + "mixed:n.4del":                         on("4"),
		name + "overlaps:c.4G>T":                      on("6"),
		name + "copied:c.4G>T":                        on("X"),
		name + "O15266:p.Ala2Ser":                     on("X"),
		name + "patched:c.4G>T":                       on("HSCHR8_1_CTG1"),
		"/variant_recoder/homo_sapiens/copied:c.4G>T": `200 .*"hgvsg":\["X:g.20G`,
	})
}
