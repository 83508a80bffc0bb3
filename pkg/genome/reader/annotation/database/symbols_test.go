package database_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
)

func TestCaseOfASymbolMattersOnlyBetweenGenes(t *testing.T) {
	text := "##gff-version 3\n"
	for i, g := range [][2]string{{"G0", "Dl"}, {"G1", "dl"}, {"G2", "Adh"}, {"Sxl", "Sxl"}, {"G4", "sxl"}} {
		place := fmt.Sprintf("%d\t%d\t.\t+\t.", 10*i+1, 10*i+9)
		text += fmt.Sprintf("1\t.\tgene\t%s\tID=%s;Name=%s\n", place, g[0], g[1])
		text += fmt.Sprintf("1\t.\tlnc_RNA\t%s\tID=T%d;Parent=%s\n", place, i, g[0])
		text += fmt.Sprintf("1\t.\texon\t%s\tParent=T%d\n", place, i)
	}
	text += "##FASTA\n>1\n" + strings.Repeat("ACGT", 15) + "\n"

	dir := t.TempDir()
	config := load.GenomeConfig{DB: dir + "/data/", Species: "musca_ficta", Assembly: "A",
		Annotation: filepath.Join(dir, "genes.gff3")}
	if err := os.WriteFile(config.Annotation, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	s := source(t, open(t, config.DB), config.Species)

	for name, want := range map[string]string{"Dl": "T0", "dl": "T1", "DL": "", "ADH": "T2", "Sxl": "T3", "sxl": "T4"} {
		found, err := s.Named(t.Context(), name)

		got := ""
		for _, p := range found {
			got += p.Transcript.ID
		}
		if err != nil || got != want {
			t.Errorf("%s names %q (%v), want %q", name, got, err, want)
		}
	}
}
