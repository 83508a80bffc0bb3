package advice

import (
	"fmt"
	"strings"
	"testing"
)

func TestAdviceForRun(t *testing.T) {
	const cause, upstream = "This server has no such data.", "https://grch37.rest.ensembl.org"
	dump := Data{Species: "yeti", Release: 110}
	own := Data{Species: "yeti", Annotated: true}
	fromVCF := Data{Species: "yeti", FromVCF: true}

	for _, c := range []struct {
		advice, need string
		downloadable bool
		end          string
	}{
		{dump.AddDumps("elf", "core"), "{[elf] [core] [] false}", true, "--species elf --kinds core --db 'my db'"},
		{dump.AddDumps("SPECIES", "core"), "{[] [core] [] false}", true, "--db 'my db'"},
		{own.AddDumps("multi", "ontology"), "{[multi] [ontology] [] false}", true, "--db 'my db'"},
		{dump.AddHomologies("elf"), "{[yeti elf] [homologies] [] false}", true, "--db 'my db'"},
		{dump.AddDumps("yeti", "core"), "{[yeti] [core] [] true}", false, "--db 'my db'"},
		{own.AddCoreTables(), "{[yeti] [core] [] true}", false, "--db 'my db'"},
		{dump.AddDumps("yeti", "funcgen"), "{[yeti] [funcgen] [] false}", false, "funcgen --db 'my db'"},
		{dump.AddVariants("yeti"), "{[yeti] [variation] [] false}", false, "--variants VCF --species yeti --db 'my db'"},
		{dump.AddVariants("elf"), "{[elf] [core variation] [] false}", false, upstream},
		{fromVCF.AddDumps("yeti", "variation"), "{[yeti] [variation] [] true}", false, upstream},
		{dump.AddDumps("multi", "compara"), "{[multi] [compara] [] false}", false, upstream},
		{own.AddDumps("yeti", "funcgen"), "{[] [] [] false}", false, upstream},
		{dump.AddHomologiesApart("elf", "plants"), "{[] [] [] false}", false, "homologies --db DIR/"},
		{dump.AddScores(), "{[] [] [] false}", false, "tables of scores"},
	} {
		message := "ID 'a. b' not found. " + cause + " " + c.advice

		need, _ := NeedOf(message)
		if fmt.Sprint(need) != c.need || need.IsDownloadable() != c.downloadable {
			t.Errorf("%s: got %v, want %s and downloadable %t", message, need, c.need, c.downloadable)
		}

		got, remedy := ForRun(message, "my db", upstream)
		isForOperator := strings.Contains(remedy, "operator") || strings.Contains(remedy, "replica")
		if got != cause || isForOperator || strings.Contains(remedy, dataFolder) || !strings.HasSuffix(remedy, c.end) {
			t.Errorf("%s: got %q and %q, want a user's words that end in %q", message, got, remedy, c.end)
		}
	}
}

func FuzzNeedOf(f *testing.F) {
	f.Add("No genes. " + Data{}.AddDumps("elf", "core"))

	f.Fuzz(func(t *testing.T, text string) {
		ForRun(text, "db", "url")

		if need, found := NeedOf("ID '" + text + "' not found"); found {
			t.Errorf("the ID %q became the need %v", text, need)
		}
	})
}
