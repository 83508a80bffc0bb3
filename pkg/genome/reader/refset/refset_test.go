package refset_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/refset"
)

const (
	sum = "0123456789abcdef0123456789abcdef"
	set = `{"id": "GRCh38", "md5": "` + sum + `", "ncbiTaxonId": 9606,
		"sequences": [{"name": 7, "length": "12", "md5": "` + sum + `", "isPrimary": true, "sourceAccessions": ["A"]}]}`
	file = `{"referenceSets": [` + set + `]}`
)

func TestReadAcceptsWindowsFiles(t *testing.T) {
	name := filepath.Join(t.TempDir(), "references.json")
	text := "\uFEFF" + strings.NewReplacer("\n", "\r\n", sum, strings.ToUpper(sum)).Replace(file)
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	sets, err := refset.Read(name)
	if in, s := sets.Sequence(sum); s == nil || *in.Taxon != "9606" || s.Name != "7" || s.Length != 12 ||
		*s.IsPrimary != "true" {
		t.Errorf("got %+v, %v", sets, err)
	}
}

func TestErrorsNameTheField(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{`true,`, `true`, "line 2"},
		{`referenceSets`, `collections`, `"referenceSets" must list`},
		{`"id"`, `"ident"`, `reference set 1: "id" is missing`},
		{sum, "abc", `"md5" is "abc"`},
		{`"12"`, `"1,200"`, `sequence 1: "length" is "1,200"`},
		{`["A"]`, `"A"`, `"sourceAccessions" is "A"`},
		{`"sequences"`, `"references"`, `"sequences" is missing`},
		{set, set + "," + set, "reference set 2: an earlier set"},
	} {
		if _, err := refset.Parse([]byte(strings.Replace(file, c.from, c.to, 1))); err == nil ||
			!strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", c.to, err, c.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(file))
	f.Fuzz(func(t *testing.T, text []byte) {
		sets, _ := refset.Parse(text)
		for _, set := range sets {
			for _, s := range set.Sequences {
				if set.ID == "" || s.Name == "" || s.Length < 1 || len(s.MD5) != 32 {
					t.Errorf("accepted %+v in the set %q", s, set.ID)
				}
			}
		}
	})
}
