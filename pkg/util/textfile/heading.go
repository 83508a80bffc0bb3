package textfile

import (
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/util/textfile/idtitles"
)

// The dashboard's heading.js has the same rule. TestHeadingsAgree compares the two.

// mostHeadingLines is the number of lines in which a heading may stand.
const mostHeadingLines = 5

var (
	noun      = idtitles.Words.Nouns.Pattern()
	qualifier = idtitles.Words.Qualifiers.Pattern()

	// columnName matches "Gene stable ID", ensembl_gene_id, GeneSymbol and probe_id.
	columnName = regexp.MustCompile(`(?i)^\W*(?:` + qualifier + `[\W_]*)*` + noun + `s?[\W_]*` +
		`(?:(?:` + noun + `|` + qualifier + `)s?[\W_]*)*$|^\w+[_.](?:id|symbol|name)s?$`)
	// geneLikeHeading matches the symbols that columnName matches too.
	geneLikeHeading = regexp.MustCompile(`^\W*(?:IDS|[Ii]ds|Snp)\W*$`)

	titleWord = regexp.MustCompile(`(?i)\b` + idtitles.Words.CaptionWords.Pattern() + `\b`)
	// symbolLike matches TP53 and BRAF, but not the S1 of "Table S1" or the words of a usual title.
	symbolLike = regexp.MustCompile(`\b(?:[A-Za-z]{2,}\d\w*|[A-Z]{3,})\b`)
)

// HeadingLines returns the number of lines at the top of a list of IDs that are a title or a heading. cells holds the
// first cell of each line that is not blank.
func HeadingLines(cells []string) (lines int) {
	for i, cell := range cells[:min(len(cells), mostHeadingLines)] {
		cell = strings.Trim(cell, " \t\"'\ufeff")
		isPhrase := strings.Contains(cell, " ")
		hasGene := slices.ContainsFunc(strings.Fields(cell), geneLikeHeading.MatchString)

		isHeading := columnName.MatchString(cell) && !hasGene
		isTitle := isPhrase && titleWord.MatchString(cell) && !symbolLike.MatchString(cell)

		switch {
		case isHeading: // any phrase above it is a title
			return i + 1
		case isTitle && lines == i:
			lines++
		case !isPhrase:
			return lines
		}
	}
	return lines
}
