package textfile

import (
	"strings"
	"testing"
)

func endsAtComma(rest string) bool { return rest == "" || rest[0] == ',' }

var quotedCells = []struct {
	text, value, rest string
	ok, isUnclosed    bool
}{
	{text: `"a,b",c`, value: "a,b", rest: ",c", ok: true},
	{text: `"",c`, rest: ",c", ok: true},
	{text: `"5"" end"`, value: `5" end`, ok: true},
	{text: `"5\" end"`, value: `5" end`, ok: true},
	{text: `"C:\","b"`, value: `C:\`, rest: `,"b"`, ok: true},
	{text: `a"b"`, rest: `a"b"`},
	{text: `"a" b,c`, rest: `"a" b,c`},
	{text: `"a,b`, rest: `"a,b`, isUnclosed: true},
}

func TestCutQuoted(t *testing.T) {
	for _, c := range quotedCells {
		value, rest, ok := CutQuoted(c.text, endsAtComma)
		if value != c.value || rest != c.rest || ok != c.ok {
			t.Errorf("%s gives %q, %q, %v; want %q, %q, %v", c.text, value, rest, ok, c.value, c.rest, c.ok)
		}
		if !ok && IsUnclosed(c.text) != c.isUnclosed {
			t.Errorf("%s is unclosed: %v, want %v", c.text, !c.isUnclosed, c.isUnclosed)
		}
	}
}

// A value comes back from the quotes of either kind of writer. Only a backslash could make them ambiguous.
func FuzzCutQuoted(f *testing.F) {
	for _, c := range quotedCells {
		f.Add(c.text)
	}

	f.Fuzz(func(t *testing.T, want string) {
		CutQuoted(want, endsAtComma)
		want = strings.ReplaceAll(want, `\`, "")

		for _, escaped := range []string{`""`, `\"`} {
			text := `"` + strings.ReplaceAll(want, `"`, escaped) + `",next`
			if value, rest, _ := CutQuoted(text, endsAtComma); value != want || rest != ",next" {
				t.Errorf("%s gives %q and %q", text, value, rest)
			}
		}
	})
}
