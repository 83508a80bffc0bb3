// Package advice builds the origin commands that messages recommend. Each function returns the end of a message, so
// nothing follows the command and a reader can copy it to the end of the line.
//
// A command is complete. A value that only the reader knows is a placeholder in capitals, which the text explains.
//
// Advice for the API goes to anonymous clients, and edges compare it between origins. So it names no path or site of an
// operator. It names the one of Ensembl's public sites that the data came from, directly or through a copy. Advice for
// the command line has the real paths.
//
// A message of the API begins with one sentence that its reader can use alone. Pages show nothing else.
//
// An error about missing data is a [Refusal]. Programs read that value, and never its wording.
//
// TestAdvice in cmd/origin runs the command of each function.
package advice

import (
	"strings"

	"mirrornet/pkg/util/shellquote"
)

// dataFolder stands for --db where the real path is private or unknown. It is the name that the manual uses.
const dataFolder = "data/"

// meanings explains the placeholders.
var meanings = map[placeholder]string{
	dataFolder: "the data folder",
	"mirror/":  "the mirror's cache folder",

	"ANNOTATION":   "the loaded GFF3 or GTF file",
	"CACHE":        "a folder of VEP caches",
	"DESCRIPTIONS": "Ensembl's GFF3 file of the same genes",
	"DIR/":         "a new folder",
	"DSN":          "the database server",
	"DUMPS":        "a folder or URL with Ensembl's MySQL dumps",
	"FASTA":        "the genome's sequences",
	"GENOTYPES":    "a JSON file that lists VCF files",
	"HOMOLOGIES":   "a homologies.tsv file (repeat the flag for the protein and ncRNA files of both species)",
	"LIST":         "a file with an ID or a URL on each line",
	"LOADED":       "the path from which it was loaded, even if that is gone",
	"MANE":         "MANE's summary.txt.gz",
	"NUMBER":       "a release of Ensembl",
	"PROTEINS":     "the loaded proteins",
	"REFERENCES":   "a JSON file of reference sets",
	"RELEASE":      "the upstream server's release",
	"SCORES":       "a YAML file that lists tables of scores",
	"SPECIES":      "a name such as human or yeast",
	"TABLE":        "a file with the columns of Ensembl's xref.tsv.gz",
	"UPSTREAM":     "the upstream server's URL",
	"VCF":          "a file of known variants",
	"WORD":         "a part of the species' name",
	"XREFS":        "a loaded table of cross-references (repeat the flag for each)",
}

// A placeholder is a key of meanings.
type placeholder string

// A pattern is a file name that the shell completes.
type pattern string

// A command holds the words after "origin". Each is a string, a placeholder or a pattern.
type command []any

func (c command) String() string {
	words := []string{"origin"}

	for _, word := range c {
		switch word := word.(type) {
		case placeholder:
			words = append(words, string(word))
		case pattern:
			words = append(words, string(word))
		case string:
			words = append(words, shellquote.Word(word))
		}
	}
	return strings.Join(words, " ")
}

// recommend returns "LEAD, where X is … and Y is …: COMMAND". Several commands run one after the other.
func recommend(lead string, commands ...command) string {
	var lines, explained []string
	seen := map[placeholder]bool{}

	for _, c := range commands {
		lines = append(lines, c.String())

		for _, word := range c {
			p, isPlaceholder := word.(placeholder)
			if isPlaceholder && !seen[p] {
				seen[p] = true
				explained = append(explained, explain(p))
			}
		}
	}

	if len(explained) > 0 {
		lead += ", where " + enumerate(explained)
	}
	return lead + ": " + strings.Join(lines, " && ")
}

func explain(p placeholder) string { return string(p) + " is " + meanings[p] }

func enumerate(items []string) string {
	last := len(items) - 1
	if last == 0 {
		return items[0]
	}
	return strings.Join(items[:last], ", ") + " and " + items[last]
}

// EndsInCommand reports whether a message ends with a command of this package, so that nothing may be appended to it.
func EndsInCommand(message string) bool {
	return strings.Contains(message, ": origin ")
}
