package redact

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestCause(t *testing.T) {
	for text, want := range map[string]string{
		`Get "http://a.test/vep/human/id/rs699": EOF`:            "Get …: EOF",
		`malformed HTTP response "{\"id\":\"rs699\"}": no`:       "malformed HTTP response …: no",
		"it redirects to https://a.test/login?to=rs699; mend it": "it redirects to https://a.test/…; mend it",
		"Error 1064 (42000): near 'x', 'rs699')' at line 1":      "Error 1064 (42000): near … at line 1",
		"Error 1146: Table 'core.gene' doesn't exist":            "Error 1146: Table … doesn't exist",
		`cut off at "rs699`:                           "cut off at …",
		"cut off at 'rs699":                           "cut off at …",
		"the server's data/a.sqlite: it doesn't open": "the server's data/a.sqlite: it doesn't open",
		"last http://a.test:8000: connection refused": "last http://a.test:8000: connection refused",
	} {
		if got := Cause(errors.New(text)); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func FuzzCause(f *testing.F) {
	f.Add(`a" 'b\`)
	f.Fuzz(func(t *testing.T, extra string) {
		got := Cause(fmt.Errorf("target %q: no", extra+"rs699"+extra))
		if got != "target …: no" {
			t.Error(got)
		}
	})
}

func TestPanic(t *testing.T) {
	describe := func(fault func()) (text Recovered) {
		defer func() { text = Panic(recover()) }()
		fault()
		return ""
	}

	var none map[string]int
	for want, fault := range map[string]func(){
		"nil map":           func() { none["rs699"] = 1 },
		"type string":       func() { panic("rs699") },
		"type *errors":      func() { panic(errors.New("rs699")) },
		"described earlier": func() { panic(Recovered("described earlier")) },
	} {
		got := string(describe(fault))
		if !strings.Contains(got, want) || strings.Contains(got, "rs699") {
			t.Errorf("got %q, want %q and no variant", got, want)
		}
	}
}
