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
		lack         Lack
		need         string
		downloadable bool
		end          string
	}{
		{dump.NoDumps("elf", "core"), "{[elf] [core] [] false}", true, "--species elf --kinds core --db 'my db'"},
		{dump.NoDumps("SPECIES", "core"), "{[SPECIES] [core] [] false}", true, "--db 'my db'"},
		{own.NoDumps("multi", "ontology"), "{[multi] [ontology] [] false}", true, "--db 'my db'"},
		{dump.NoHomologies("elf"), "{[yeti elf] [homologies] [] false}", true, "--db 'my db'"},
		{dump.NoDumps("yeti", "core"), "{[yeti] [core] [] true}", false, "--db 'my db'"},
		{own.NoCoreTables(), "{[yeti] [core] [] true}", false, "--db 'my db'"},
		{dump.NoDumps("yeti", "funcgen"), "{[yeti] [funcgen] [] false}", false, "funcgen --db 'my db'"},
		{dump.NoVariants("yeti"), "{[yeti] [variation] [] false}", false, "--variants VCF --species yeti --db 'my db'"},
		{dump.NoVariants("elf"), "{[elf] [core variation] [] false}", false, upstream},
		{fromVCF.NoDumps("yeti", "variation"), "{[yeti] [variation] [] true}", false, upstream},
		{dump.NoDumps("multi", "compara"), "{[multi] [compara] [] false}", false, upstream},
		{own.NoDumps("yeti", "funcgen"), "{[yeti] [] [] false}", false, upstream},
		{dump.NoHomologiesApart("elf", "plants"), "{[yeti elf] [] [] true}", false, "homologies --db DIR/"},
		{Lack{Remedy: dump.AddScores()}, "{[] [] [] false}", false, "tables of scores"},
	} {
		sent := Refusal{Missing: []Lack{c.lack}, Lead: "ID 'a. b' not found.", Cause: cause, Remedy: c.lack.Remedy}
		message, received := sent.String(), ParseRefusal(sent.Field())

		need := received.Missing[0].Need
		if fmt.Sprint(need) != c.need || need.IsDownloadable() != c.downloadable {
			t.Errorf("%s: got %v, want %s and downloadable %t", message, need, c.need, c.downloadable)
		}

		got, remedy := received.Cause, ForUser(received.RemedyWith(upstream), "my db")
		isForOperator := strings.Contains(remedy, "operator") || strings.Contains(remedy, "replica")
		if got != cause || isForOperator || strings.Contains(remedy, dataFolder) || !strings.HasSuffix(remedy, c.end) {
			t.Errorf("%s: got %q and %q, want a user's words that end in %q", message, got, remedy, c.end)
		}
	}
}
