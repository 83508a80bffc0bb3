package idlist

import (
	"fmt"
	"strings"
	"testing"
)

func TestListsAtTheirLimits(t *testing.T) {
	longest := strings.Repeat("A", longestID)

	for body, want := range map[string]string{
		longest:           `["` + longest + `"]`,
		longest + "A":     "too long",
		`["A"]`:           `["A"]<nil>`,
		`"A`:              `["\"A"]`,
		"A,B,C,D":         `["A","B","C","D"]`,
		"A,B,C,D,E,F":     "more than 4",
		"A\nB\n\x00":      "line 3",
		",id\n1,A\n3,B\n": "numbers and no title",
	} {
		batch, err := AsJSON(spec, "text/plain", []byte(body))
		if got := string(batch) + fmt.Sprint(err); !strings.Contains(got, want) {
			t.Errorf("%.20q: got %.200s, want %.40s", body, got, want)
		}
	}
}
