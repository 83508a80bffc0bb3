package invite

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

var sample = Token{Address: "[2001:db8::7]:7947", Pin: Pin{1, 2, 3}, ID: "0a1b2c3d", Secret: [secretBytes]byte{9, 8, 7},
	Expires: time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)}

func TestParseToken(t *testing.T) {
	text := sample.Encode()
	for name, c := range map[string]struct {
		text string
		want error
	}{
		"as printed":       {text, nil},
		"upper case":       {strings.ToUpper(text), nil},
		"wrapped":          {" " + text[:60] + "\r\n  " + text[60:] + "\n", nil},
		"in quotes":        {`"` + text + `"`, nil},
		"in a quoted mail": {"> “" + text[:60] + "\n> " + text[60:] + "”.\n> Regards", nil},
		"whole output":     {"Run this:\n\n  edge join " + text + " --url URL --country CODE\n", nil},
		"empty":            {"", ErrNoToken},
		"of k3s":           {"K10abc::server:def", ErrNoToken},
		"newer version":    {strings.Replace(text, "1-", "2-", 1), ErrNewerToken},
		"only a prefix":    {"mnjoin", ErrMistyped},
		"longer":           {text + "aa", ErrMistyped},
	} {
		got, err := ParseToken(c.text)
		if !errors.Is(err, c.want) || (err == nil && got != sample) {
			t.Errorf("%s: got %v, %v; want %v", name, got, err, c.want)
		}
	}
}

func TestEveryTypoAndCutIsNoticed(t *testing.T) {
	text := sample.Encode()
	for i := len(tokenPrefix); i < len(text); i++ {
		if _, err := ParseToken(text[:i]); !errors.Is(err, ErrMistyped) {
			t.Errorf("cut at %d: %v", i, err)
		}

		for _, letter := range "abcdefghijklmnopqrstuvwxyz0123456789" {
			typo := text[:i] + string(letter) + text[i+1:]
			if _, err := ParseToken(typo); typo != text && !errors.Is(err, ErrMistyped) {
				t.Errorf("%c at %d: %v", letter, i, err)
			}
		}
	}
}

func TestPrintedTokenHasNoSecret(t *testing.T) {
	if got := fmt.Sprintf("%v %+v", sample, &sample); got != "invitation 0a1b2c3d invitation 0a1b2c3d" {
		t.Error(got)
	}
}

func FuzzParseToken(f *testing.F) {
	f.Add(sample.Encode())
	f.Add(tokenPrefix)
	f.Add(sample.Address)
	f.Fuzz(func(t *testing.T, text string) {
		request := Request{Region: "africa", For: time.Hour, Address: text}
		if request.Check() == nil && strings.ContainsAny(text, " /@\n") {
			t.Errorf("%q is accepted as an address", text)
		}

		token, err := ParseToken(text)
		if err != nil {
			return
		}

		again, err := ParseToken(token.Encode())
		if err != nil || again != token {
			t.Errorf("%v became %v, %v", token, again, err)
		}
	})
}
