package genomes

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Araport and WormBase repeat a gene's ID as its Name, and give the symbol in an attribute of their own.
func TestSymbolsBesideAName(t *testing.T) {
	rows := []string{
		"1|Araport11|gene|1|9|.|+|.|ID=AT9G00010;Name=AT9G00010;locus=12345;symbol=ABC1;full_name=a made-up gene",
		"1|Araport11|gene|11|19|.|+|.|ID=AT9G00020;Name=AT9G00020;locus=12346",
		"1|WormBase|gene|21|29|.|+|.|ID=Gene:WBGene99;Name=WBGene99;locus=abc-2;Alias=abc-2,Z1.1",
		"1|other|gene|31|39|.|+|.|ID=g4;Name=AT9G00010x;symbol=unused",
		"1|other|gene|41|49|.|+|.|ID=g5;Name=g4",
		"##FASTA\n>1\n" + strings.Repeat("ACGTA", 10),
	}

	file := filepath.Join(t.TempDir(), "genes.gff3")
	text := strings.ReplaceAll(strings.Join(rows, "\n"), "|", "\t") + "\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	s := serve(t, file, "")
	const bySymbol = "/lookup/symbol/" + species + "/"

	type gene struct {
		ID          string
		Name        string `json:"display_name"`
		Description string
	}

	for symbol, want := range map[string]gene{
		"ABC1":       {"AT9G00010", "ABC1", "a made-up gene"},
		"AT9G00010":  {"AT9G00010", "ABC1", "a made-up gene"},
		"AT9G00020":  {"AT9G00020", "AT9G00020", ""},
		"abc-2":      {"WBGene99", "abc-2", ""},
		"wbgene99":   {"WBGene99", "abc-2", ""},
		"AT9G00010x": {"g4", "AT9G00010x", ""},
		"g4":         {"g5", "g4", ""},
	} {
		got := get[gene](t, s, bySymbol+symbol)
		if got != want {
			t.Errorf("%s finds %+v, want %+v", symbol, got, want)
		}
	}

	s.expect(t, bySymbol+"12346", http.StatusBadRequest)
	s.expect(t, "/xrefs/symbol/"+species+"/WBGene99", http.StatusOK, `"WBGene99"`)
}
