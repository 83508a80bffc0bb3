package biomart_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/biomart"
	"mirrornet/pkg/origin/ensembl/homology"
	"mirrornet/pkg/test/kit/goldentest"
)

// homologDataset returns a Dataset element. A word is an attribute, NAME=VALUES is a filter, and +NAME and -NAME are
// boolean filters.
func homologDataset(prefix, words string) string {
	text := "<Dataset name='" + prefix + "_gene_ensembl'>"

	for word := range strings.FieldsSeq(words) {
		name, values, hasValues := strings.Cut(word, "=")
		excluded := strings.IndexByte("+-", word[0])

		switch {
		case hasValues:
			text += fmt.Sprintf("<Filter name='%s' value='%s'/>", name, values)
		case excluded >= 0:
			text += fmt.Sprintf("<Filter name='%s' excluded='%d'/>", word[1:], excluded)
		default:
			text += fmt.Sprintf("<Attribute name='%s'/>", word)
		}
	}
	return text + "</Dataset>"
}

func homologLines(h http.Handler, settings, datasets string) []string {
	query := "<Query " + settings + ">" + datasets + "</Query>"
	body := goldentest.Get(h, "/biomart/martservice?query="+url.QueryEscape(query)).Body.String()

	return strings.FieldsFunc(body, func(r rune) bool { return r == '\n' })
}

func serveHomologs(t *testing.T, genome *genomedb.Registry) http.Handler {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{biomart.Module(), homology.Module()}, Genome: genome})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestHomologuesEqualTheEndpoint(t *testing.T) {
	for name, open := range map[string]func(testing.TB) *genomedb.Registry{
		"sample": goldentest.SampleGenome, "file": goldentest.Genome, "MariaDB": goldentest.GenomeOnMariaDB,
	} {
		t.Run(name, func(t *testing.T) {
			h := serveHomologs(t, open(t))
			genes := homologLines(h, "", homologDataset("hsapiens", "ensembl_gene_id"))
			compared := 0

			// The test databases have their homologies in a second compara database.
			database := ";compara=homology"
			if name == "sample" {
				database = ""
			}

			for stem, target := range map[string]string{
				"mmusculus_homolog":    "type=orthologues;target_species=mus_musculus",
				"ptroglodytes_homolog": "type=orthologues;target_species=pan_troglodytes",
				"rnorvegicus_homolog":  "type=orthologues;target_species=rattus_norvegicus",
				"hsapiens_paralog":     "type=paralogues;target_species=homo_sapiens",
			} {
				var want []string
				for _, gene := range genes {
					want = append(want, endpointHomologues(h, gene, target+database)...)
				}
				if len(want) == 0 {
					continue
				}

				words := "+with_@ ensembl_gene_id @_canonical_transcript_protein @_perc_id @_ensembl_gene @_ensembl_peptide " +
					"@_perc_id_r1 @_orthology_type @_subtype"
				got := homologLines(h, "", homologDataset("hsapiens", strings.ReplaceAll(words, "@", stem)))

				slices.Sort(got)
				slices.Sort(want)
				if !slices.Equal(got, want) {
					t.Errorf("%s: got\n%s\nwant\n%s", stem, strings.Join(got, "\n"), strings.Join(want, "\n"))
				}
				compared += len(want)
			}

			if compared == 0 {
				t.Errorf("none of %d genes has a homologue", len(genes))
			}
		})
	}
}

func endpointHomologues(h http.Handler, gene, target string) (lines []string) {
	type side struct {
		ID       string
		Protein  string  `json:"protein_id"`
		Identity float64 `json:"perc_id"`
	}
	var response struct {
		Data []struct {
			Homologies []struct {
				Source, Target side
				Type           string
				Ancestor       string `json:"taxonomy_level"`
			}
		}
	}

	w := goldentest.Get(h, "/homology/id/human/"+gene+"?sequence=none;"+target)
	if json.Unmarshal(w.Body.Bytes(), &response) != nil || len(response.Data) == 0 {
		return nil
	}

	for _, p := range response.Data[0].Homologies {
		lines = append(lines, fmt.Sprintf("%s\t%s\t%.6g\t%s\t%s\t%.6g\t%s\t%s", gene, p.Source.Protein, p.Source.Identity,
			p.Target.ID, p.Target.Protein, p.Target.Identity, p.Type, p.Ancestor))
	}
	return lines
}

// homologGenomes loads a human and a mouse genome from annotations, with a table of their homologies. The genes are
// named by letters, and the third of each species has no name. Each has two transcripts, and the third may have more.
func homologGenomes(t *testing.T, furtherTranscripts int) http.Handler {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}

	table := write("pairs.tsv", strings.ReplaceAll(`gene_stable_id protein_stable_id species identity homology_type `+
		`homology_gene_stable_id homology_protein_stable_id homology_species homology_identity is_high_confidence goc_score
H1 HP1 homo_sapiens 80 ortholog_one2many M1 MP1 mus_musculus 70 1 100
M2 MP2 mus_musculus 32.1212 ortholog_one2many H1 HP1 homo_sapiens 50 0 0
M3 MP3 mus_musculus 10 ortholog_one2one H3 HP3 homo_sapiens 20 1 75
M2 MP2 mus_musculus 60 within_species_paralog M1 MP1 mus_musculus 61 NULL NULL
`, " ", "\t"))

	for species, prefix := range map[string]string{"homo_sapiens": "H", "mus_musculus": "M"} {
		text := "##gff-version 3\n"
		for i, name := range []string{";Name=" + prefix + "a", ";Name=" + prefix + "b", ""} {
			id, place := fmt.Sprint(prefix, i+1), fmt.Sprintf("%d\t%d\t.\t+\t.", 10*i+10, 10*i+15)
			text += fmt.Sprintf("7\t.\tgene\t%s\tID=%s%s\n", place, id, name)

			transcripts := []string{id + "x", id + "y"}
			for n := 0; name == "" && n < furtherTranscripts; n++ {
				transcripts = append(transcripts, fmt.Sprint(id, "z", n))
			}

			var rows []byte
			for _, transcript := range transcripts {
				rows = fmt.Appendf(rows, "7\t.\tlnc_RNA\t%s\tID=%s;Parent=%s\n", place, transcript, id)
				rows = fmt.Appendf(rows, "7\t.\texon\t%s\tParent=%s\n", place, transcript)
			}
			text += string(rows)
		}
		text += "##FASTA\n>7\n" + strings.Repeat("ACGT", 20) + "\n"

		_, err := load.Genome(t.Context(), load.GenomeConfig{DB: dir + "/data/", Species: species, Assembly: "v1",
			Annotation: write(species+".gff3", text), Homologies: []load.HomologyFile{{Path: table}}})
		if err != nil {
			t.Fatal(err)
		}
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: dir + "/data/"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return serveHomologs(t, genome)
}

func TestHomologuesFromFiles(t *testing.T) {
	h := homologGenomes(t, 0)
	human := func(words string) string {
		return homologDataset("hsapiens", strings.ReplaceAll(words, "@", "mmusculus_homolog"))
	}
	mouse := func(words string) string { return homologDataset("mmusculus", words) }

	for _, c := range []struct{ settings, datasets, want string }{
		{"header='1'", human("ensembl_gene_id @_associated_gene_name @_perc_id_r1 @_orthology_confidence"),
			"Gene stable ID,Mouse gene name,%id. query gene identical to target Mouse gene," +
				"Mouse orthology confidence [0 low, 1 high]|H1,Ma,70,1|H1,Mb,32.1212,0|H2,,,|H3,,10,1"},
		{"", human("ensembl_gene_id=H3 @_chromosome @_chrom_start @_chrom_end @_perc_id @_goc_score"), "7,30,35,20,75"},
		{"", human("+with_@ ensembl_gene_id"), "H1|H3"},
		{"", human("-with_@ ensembl_gene_id"), "H2"},
		{"count='1'", human("+with_@"), "2"},
		{"", mouse("+with_mmusculus_paralog ensembl_gene_id mmusculus_paralog_associated_gene_name"), "M1,Mb|M2,Ma"},

		{"header='1'", human("external_gene_name") + mouse("ensembl_gene_id external_gene_name"),
			",M3,|Gene name,Gene stable ID,Gene name|Ha,M1,Ma|Ha,M2,Mb"},
		{"", human("ensembl_gene_id") + mouse("external_gene_name"), "H1,Ma|H1,Mb|H3,"},
		{"", mouse("external_gene_name=mb ensembl_transcript_id") + human("ensembl_transcript_id"),
			"M2x,H1x|M2x,H1y|M2y,H1x|M2y,H1y"},
		{"", human("ensembl_gene_id") + mouse("ensembl_transcript_id=M2y,M3x ensembl_transcript_id"), "H1,M2y|H3,M3x"},
		{"", human("chromosome_name") + mouse("strand"), "7,1|7,1|7,1"},
		{"uniqueRows='1'", human("ensembl_gene_id") + mouse("strand"), "H1,1|H3,1"},
		{"", human("ensembl_gene_id=H1") + mouse("ensembl_gene_id"), "M1|M2"},
		{"", human("ensembl_gene_id") + mouse("ensembl_gene_id=M2"), "H1"},
		{"", human("ensembl_gene_id=H2 ensembl_gene_id") + mouse("ensembl_gene_id"), ""},
	} {
		lines := homologLines(h, c.settings, c.datasets)
		slices.Sort(lines)

		got := strings.ReplaceAll(strings.Join(lines, "|"), "\t", ",")
		if got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.datasets, got, c.want)
		}
	}

	for _, c := range []struct{ settings, datasets, says string }{
		{"", human("rnorvegicus_homolog_ensembl_gene"), "origin load"},
		{"", human("-with_rnorvegicus_homolog ensembl_gene_id"), "origin load"},
		{"", human("oanatinus_homolog_ensembl_gene"), "origin load"},
		{"", human("hsapiens_paralog_ensembl_gene"), "origin load"},
		{"", human("@_subtype"), "--kinds compara"},
		{"", human("@_wga_coverage"), "wga_coverage"},
		{"", human("@_colour"), "NOT FOUND"},
		{"", human("ensembl_gene_id") + human("strand"), "two species"},
		{"formatter='FASTA'", human("strand") + mouse("strand"), "one Dataset"},
		{"", human("cdna") + mouse("strand"), "Sequences need"},
		{"", human("strand") + mouse("cdna"), "Sequences need"},
		{"count='1'", human("strand") + mouse("strand"), "with_mmusculus_homolog"},
		{"", human("strand=1") + mouse("strand=1"), "No attributes"},
		{"", human("hsapiens_homolog_ensembl_gene"), "NOT FOUND"},
	} {
		got := strings.Join(homologLines(h, c.settings, c.datasets), "\n")
		if !strings.HasPrefix(got, "Query ERROR") || !strings.Contains(got, c.says) {
			t.Errorf("%s should say %q: %s", c.datasets, c.says, got)
		}
	}

	query := "<Query>" + human("@_associated_gene_name") + "</Query>"
	header := goldentest.Get(h, "/biomart/martservice?query="+url.QueryEscape(query)).Header()
	for _, tag := range []string{"species:homo_sapiens", "species:mus_musculus"} {
		if !strings.Contains(fmt.Sprint(header), tag) {
			t.Errorf("no tag %s in %v", tag, header)
		}
	}
}

func TestLinkedDatasetsAreRefusedBeforeTheyMultiplyTooFar(t *testing.T) {
	const transcripts = 7100 // the square is just above the limit of rows

	h := homologGenomes(t, transcripts-2)
	human := homologDataset("hsapiens", "ensembl_transcript_id")

	lines := homologLines(h, "", human+homologDataset("mmusculus", "ensembl_transcript_id"))
	if len(lines) != 1 || !strings.HasPrefix(lines[0], "Query ERROR") || !strings.Contains(lines[0], "multiplies") {
		t.Errorf("%d lines, and no refusal", len(lines))
	}

	lines = homologLines(h, "", human+homologDataset("mmusculus", "ensembl_transcript_id=M3x ensembl_transcript_id"))
	if len(lines) != transcripts {
		t.Errorf("with a filter on the second dataset: %d lines", len(lines))
	}
}
