package mysqldump

import (
	"strings"
	"testing"
)

func TestFormsOfADefinition(t *testing.T) {
	for definition, want := range map[string]string{
		"a double precision DEFAULT -1.5":               `a double(0) REAL default "-1.5"`,
		"a int DEFAULT +9":                              `a int(0) INTEGER default "+9"`,
		"a bool DEFAULT TRUE":                           `a bool(0) INTEGER default "1"`,
		"a bool DEFAULT false":                          `a bool(0) INTEGER default "0"`,
		"a bit DEFAULT b'11'":                           `a bit(0) INTEGER default "3"`,
		"a int DEFAULT x'11'":                           `a int(0) INTEGER default "17"`,
		"a text DEFAULT x'11', b int DEFAULT (1 + 2)":   "a text(0) TEXT|b int(0) INTEGER",
		`a character varying(3) DEFAULT "\r\b"""`:       `a character(3) TEXT default "\r\b\""`,
		"a text CHARSET binary COLLATE x, b int BINARY": "a text(0) TEXT binary|b int(0) INTEGER",
		"a int REFERENCES u (x, y), $z_Z9 int -- c\n":   "a int(0) INTEGER|$z_Z9 int(0) INTEGER",
		"a int, UNIQUE INDEX k USING BTREE (a DESC)":    "a int(0) INTEGER|unique k [{a 0}]",
		"a int, KEY USING HASH (a ASC), UNIQUE (A)":     "a int(0) INTEGER|index a [{a 0}]|unique a_2 [{a 0}]",
		"a int, CONSTRAINT PRIMARY KEY (a)":             "a int(0) INTEGER not null|primary PRIMARY [{a 0}]",
		"a int, CONSTRAINT UNIQUE (a), CONSTRAINT CHECK (a), CONSTRAINT FOREIGN KEY (a) REFERENCES u (x)": "a int(0) " +
			"INTEGER|unique a [{a 0}]",
	} {
		s, err := ParseSchema("s", strings.NewReader(";--\tc\r\n--\r\nCREATE TABLE t ("+definition+"); SET a # end"))
		want = "table t, line 3\n  " + strings.ReplaceAll(want, "|", "\n  ") + "\n"

		if err != nil || describe(s) != want {
			t.Errorf("%s: got %v\n%swant\n%s", definition, err, describe(s), want)
		}
	}
}

func TestBinaryTables(t *testing.T) {
	for options, want := range map[string]bool{
		"CHARACTER SET binary": true, "DEFAULT CHARSET=latin1 COLLATE=latin1_bin": true, "CHARSET=latin1": false,
	} {
		s, err := ParseSchema("s", strings.NewReader("CREATE TABLE t (a text) "+options))
		if err != nil || s.Tables[0].Columns[0].Binary != want {
			t.Errorf("%s: got %+v, %v", options, s, err)
		}
	}
}

func TestLimitOfARow(t *testing.T) {
	for text, fits := range map[string]bool{"abcd\n": true, "abcde\n": false, "a\\\nb\n": true, "a\\\nbc\n": false} {
		r := NewRows("f", strings.NewReader(text))
		r.Limit(5)

		if r.Next() != fits || (r.Err() == nil) != fits {
			t.Errorf("%q: got %v", text, r.Err())
		}
	}
}
