package advice

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

var unprintable = regexp.MustCompile(`[^ -~]`)

// The field gives its reader the need, the cause and the remedy of the sender.
func TestFieldCarriesTheRefusal(t *testing.T) {
	const cause, upstream = "This server has no such data.", "https://rest.example.org"

	for _, d := range []Data{
		{Species: "yeti", Release: 110},
		{Species: "yeti", FromVCF: true},
		{Species: "yeti", OnServer: true},
		{Species: "yeti", Sample: true},
		{Species: "yeti", Annotated: true},
		{Species: "yeti", Annotated: true, Download: Download{Accession: "GCA_1.1"}},
	} {
		for _, lack := range []Lack{
			d.NoDumps("elf", "core"), d.NoDumps("yeti", "core"), d.NoDumps("yeti", "variation"),
			d.NoDumps("yeti", "funcgen"), d.NoDumps("multi", "ontology"), d.NoDumps("multi", "compara"),
			d.NoVariants("elf"), d.NoVariants("yeti"), d.NoDNA(), d.NoCoreTables(), d.NoExternalIDs(),
			d.NoEvidenceCodes(), d.NoHomologies("elf"), d.NoHomologiesApart("elf", "plants"),
		} {
			sent := Refusal{Missing: []Lack{lack}, Lead: "ID 'a. b' not found.", Cause: cause, Remedy: lack.Remedy}
			got := ParseRefusal(sent.Field())

			need, value := lack.Need, got.Missing[0].Need
			if !reflect.DeepEqual(need.Kinds, value.Kinds) || need.IsDownloadable() != value.IsDownloadable() {
				t.Errorf("%s: got the need %v, want %v", sent, value, need)
			}

			want := ForUser(sent.RemedyWith(upstream), "db")
			if remedy := ForUser(got.RemedyWith(upstream), "db"); remedy != want || got.Cause != cause {
				t.Errorf("%s: got %q and %q, want %q", sent, got.Cause, remedy, want)
			}
			if short := ForVisitor(sent.String(), got); short != Sentence(sent.String()) {
				t.Errorf("%s: a visitor gets %q", sent, short)
			}
		}
	}
}

func FuzzRefusalField(f *testing.F) {
	f.Add("No 'é\r\nSet-Cookie: a'."+strings.Repeat(`"`, 5000), uint8(200))
	f.Add(`{"missing":[{"kind":"core","vcf":true}]}`, uint8(0))

	f.Fuzz(func(t *testing.T, text string, further uint8) {
		if r := ParseRefusal(text); r != nil {
			r.RemedyWith("url")
		}

		r := Refusal{Cause: text, Remedy: Data{}.NoCoreTables().Remedy}
		for i := range int(further) + 1 {
			r.Missing = append(r.Missing, Data{Species: "yeti"}.NoHomologies(fmt.Sprint("elf", i)))
		}

		field := r.Field()
		if len(field) > mostInField || unprintable.MatchString(field) || ParseRefusal(field) == nil {
			t.Errorf("the cause %q gives the header %q", text, field)
		}
	})
}

func TestFieldTakesAnyNameOfASpecies(t *testing.T) {
	for _, name := range []string{"ye\x7fti", "y\u00e9ti", strings.Repeat("y", 5000)} {
		field := Refusal{Missing: []Lack{No("core", name, "")}, Cause: name, Remedy: AddToMirror(name)}.Field()

		if len(field) > mostInField || unprintable.MatchString(field) || ParseRefusal(field) == nil {
			t.Errorf("%.20q gives %.200q (%d bytes), want a short refusal in ASCII", name, field, len(field))
		}
	}
}
