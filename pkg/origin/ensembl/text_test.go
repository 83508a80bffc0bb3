package ensembl

import (
	"encoding/json"
	"strings"
	"testing"
)

// Every byte survives a JSON round trip at every position.
func TestAppendText(t *testing.T) {
	for c := range 256 {
		for at := range 17 {
			text := strings.Repeat("x", at) + string(rune(c)) + strings.Repeat("y", 16-at)
			var got string
			if err := json.Unmarshal(AppendText(nil, text), &got); err != nil || got != text {
				t.Fatalf("%q is %q, %v", text, got, err)
			}
		}
	}
	if got := string(AppendText(nil, "a\xffb")); got != `"a`+"\uFFFD"+`b"` {
		t.Errorf("a byte that is not UTF-8 is written as %s", got)
	}
}
