package main

import (
	"strings"
	"testing"

	"vitess.io/vitess/go/vt/sqlparser"
)

func TestCheck(t *testing.T) {
	parser, err := sqlparser.New(sqlparser.Options{MySQLServerVersion: "8.4.0"})
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"SELECT `rank` FROM `a`.`coord_system` ORDER BY `rank`":    "",
		"SELECT c.rank FROM coord_system c ORDER BY c.rank":        "",
		"SELECT name FROM coord_system ORDER BY rank":              "syntax error",
		"SELECT 'rank' AS word FROM coord_system /* by rank */":    "",
		"SELECT IF(1, name, '') FROM seq_region":                   "",
		"SELECT IF(1, system, '') FROM seq_region":                 "system",
		"SELECT system FROM seq_region":                            "system",
		"SELECT name FROM coord_system WHERE name LIKE 'c%' LIMIT": "syntax error",
	} {
		err := check(parser, text)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
