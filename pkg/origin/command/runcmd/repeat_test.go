package runcmd

import (
	"slices"
	"strings"
	"testing"
)

func TestCommandWithDownload(t *testing.T) {
	repeat := func(flags, command string) string {
		words := strings.Split(command, "|")
		return withDownload(slices.Concat([]string{"bin/origin", "run"}, strings.Split(flags, "|"), words), len(words))
	}

	const want = `bin/origin run --download --db 'my db' -- python3 -u run 'it'\''s $x' '' 'http://a/b?c=d'`
	if got := repeat("--db|my db|--", "python3|-u|run|it's $x||http://a/b?c=d"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	for _, c := range [][2]string{
		{"--server=https://ann:hush@lab", "true"},
		{"--upstream|https://lab/?k=hush", "true"},
		{"--dsn|ann:hush@tcp(lab)/", "true"},
		{"--", "curl|https://ann:hush@lab"},
		{"--", "curl|-u|ann:hush"},
		{"--", "curl|-H|Authorization: Bearer hush"},
		{"--", "sh|-c|tool --api-key hush"},
		{"--", "env|TOKEN=hush|tool"},
	} {
		if got := repeat(c[0], c[1]); strings.Contains(got, "hush") {
			t.Errorf("%q: got %s, want no credential", c, got)
		}
	}
}
