package shellquote

import "testing"

func TestWord(t *testing.T) {
	for text, want := range map[string]string{
		"data/a-1.vcf": "data/a-1.vcf", "50%": "50%", "": "''", "my data": "'my data'", "$HOME": "'$HOME'",
		"a\n": "'a\n'", "it's": `'it'\''s'`,
	} {
		if got := Word(text); got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}
