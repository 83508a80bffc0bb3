// Package columntitles holds the titles by which a table of variants names its columns. The origin reads such tables in
// Go. The page Annotate reads them in JavaScript, so that private cells stay in the browser. Both use titles.json.
package columntitles

import (
	_ "embed"
	"encoding/json"
)

// JSON is the text of a [Vocabulary].
//
//go:embed titles.json
var JSON string

// Vocabulary holds titles, and patterns that mean the same in Go and in JavaScript.
type Vocabulary struct {
	// Roles lists the titles of each role, in lower case and without noise.
	Roles map[string][]string
	// Fallbacks is like Roles, for titles that count only if the table has no better one.
	Fallbacks map[string][]string
	// Assemblies has a pattern for the words by which titles and names of files refer to each common assembly.
	Assemblies map[string]string

	// Noise matches bcftools' [1], an assembly, the suffix of a repeated title, and punctuation. It spares the marks
	// that end the error values #REF! and #NAME?.
	Noise string
	// Gene and Transcript match the titles of the columns on which a change such as c.100del counts.
	Gene, Transcript string
	// Assembly matches the title, without noise, of a column that names each row's assembly.
	Assembly string
	// Default matches the line that R and pandas write above columns without names.
	Default string
	// Standard matches the first titles of ANNOVAR and VCF, whose later columns only describe the variant.
	Standard string
}

// Read parses [JSON].
func Read() (v Vocabulary) {
	if err := json.Unmarshal([]byte(JSON), &v); err != nil {
		panic("titles.json: " + err.Error())
	}
	return v
}
