package apispec

import (
	"strings"
	"testing"
)

func TestValidCallback(t *testing.T) {
	for s, want := range map[string]bool{
		"foo": true, "a.b_c": true, "$": true, "_1": true, "jQuery19_17": true, "this.f": true, "a.default": true,
		strings.Repeat("a", 128): true, strings.Repeat("a", 129): false,
		"": false, ".": false, "a.": false, ".a": false, "a..b": false, "1a": false, "a.1": false, "a b": false, "a-b": false,
		"<script>": false, "a(": false, "a[0]": false, "é": false, "alert;": false, "a\n": false, "delete": false,
		"typeof.x": false, "azAZ09": true, "0a": false, "9a": false, "a`": false, "a{": false, "a@": false, "a/": false,
	} {
		if got := ValidCallback(s); got != want {
			t.Errorf("%q: %v", s, got)
		}
	}
}

func TestReservedWordIsNoCallback(t *testing.T) {
	for word := range strings.FieldsSeq(`await break case catch class const continue debugger default delete do else enum
		export extends false finally for function if import in instanceof let new null return static super switch throw
		true try typeof var void while with yield`) {
		if ValidCallback(word) || !ValidCallback(word+"s") {
			t.Error(word)
		}
	}
}
