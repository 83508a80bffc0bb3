package render

import (
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// Short strings of punctuation are where YAML's syntax and its text meet.
func TestYAMLKeepsPunctuation(t *testing.T) {
	const alphabet = "a !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"

	texts := []string{"---", "...", "--- a", "... a", "? a", "- a", "-, a"}
	for _, first := range alphabet {
		texts = append(texts, string(first))
		for _, second := range alphabet {
			texts = append(texts, string(first)+string(second))
		}
	}

	for _, text := range texts {
		for _, want := range []any{text, []any{text}, map[string]any{text: text}} {
			encoded, err := encodeJSON(want)
			if err != nil {
				t.Fatal(err)
			}
			parsed, err := parseTree(encoded)
			if err != nil {
				t.Fatal(err)
			}

			var got any
			err = yaml.Unmarshal(encodeYAML(parsed), &got)
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%q reads as %#v, %v", encodeYAML(parsed), got, err)
			}
		}
	}
}

func TestErrorsInYAML(t *testing.T) {
	for message, want := range map[string]string{
		"a b": "a b", "Z": "Z", "_a": "_a", "/a": "/a", "(a)": "(a)", "0 a": "0 a", "9 a": "9 a", "it's": "it's",
		"": "''", "'a'": "'''a'''", "[a": "'[a'", "@a": "'@a'", "a ": "'a '", "a:": "'a:'", "a: b": "'a: b'",
		"a #b": "'a #b'", "no": "'no'", "a\nb": `"a\nb"`,
	} {
		if got := string(errorYAML(message)); got != "---\nerror: "+want+"\n" {
			t.Errorf("%q: %q, want %s", message, got, want)
		}
	}
}

func TestErrorInYAMLWrapsAfterColumn80(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	for message, want := range map[string]string{
		x(73) + " a b":               x(73) + " a\n  b",
		x(74) + " " + x(78) + " a b": x(74) + "\n  " + x(78) + " a\n  b",
		x(74) + " " + x(79) + " a":   x(74) + "\n  " + x(79) + "\n  a",
		x(74) + "  a":                x(74) + " \n  a",
		x(74) + ": a":                "'" + x(74) + ": a'",
	} {
		if got := string(errorYAML(message)); got != "---\nerror: "+want+"\n" {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
