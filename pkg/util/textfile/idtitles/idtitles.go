// Package idtitles holds the words by which the titles of a list or table of IDs are known. The programs and the
// dashboard's scripts read the same file, so both take the same rows for titles.
package idtitles

import (
	_ "embed"
	"encoding/json"
	"strings"
)

// JSON is the file of all lists.
//
//go:embed titles.json
var JSON string

// List holds words in lower case. None has a character with a meaning in regular expressions.
type List []string

// Pattern returns a regular expression for any of the words.
func (l List) Pattern() string { return "(?:" + strings.Join(l, "|") + ")" }

// Lists is the content of [JSON].
type Lists struct {
	Nouns        List // a usual title has one of these
	Qualifiers   List // may stand beside a noun, as in "Gene stable ID"
	CaptionWords List // make a caption of a phrase, as in "Table S1"
	IDParts      List // tell the usual titles of IDs from others, such as baseMean
	IDTitles     List // do so only as a whole title
	VagueTitles  List // stand above IDs, but also above numbers of rows
	NumberTitles List // stand above numbers; they are written without spaces and punctuation
}

// Words holds the lists.
var Words = parse()

func parse() (lists Lists) {
	if err := json.Unmarshal([]byte(JSON), &lists); err != nil {
		panic("titles.json: " + err.Error())
	}
	return lists
}
