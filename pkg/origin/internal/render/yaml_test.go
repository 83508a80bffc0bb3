package render

import (
	"reflect"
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
