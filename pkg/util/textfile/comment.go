package textfile

import (
	"regexp"
	"strings"
)

// errorValue matches a spreadsheet's error value at the start of a row. Those of all languages end with ! or ?, except
// the ones for a missing value. A column that is too narrow shows only #. Before a space, these two forms may also
// start a comment, so a number must follow there.
var errorValue = regexp.MustCompile(`^(?:` +
	`(#(?i:N/[ABDV]|NA|NV|I/T|Н/Д|Δ/Υ|YOK|PUUTTUU|HIÁNYZIK|NENÍ_K_DISPOZICI|NEDOSTUPNÝ|GETTING_DATA|` +
	`REF!|VALUE!|NAME\?))` +
	`(?:$|[\s,;"':-])|` +
	`(#[¡¿]?\p{Lu}[\p{Lu}/._0]{0,20}[!?])(?:$|[\t\r\n,;"']| +[\d#])|` +
	`(#{3,})"?[\t,;]"?\d)`)

// ErrorValue returns the first cell of a row if that is a spreadsheet's error value, such as #N/A or #REF!. Otherwise
// it returns "".
func ErrorValue(row string) string {
	if !strings.HasPrefix(row, "#") {
		return ""
	}

	isMetaLine := len(row) > 2 && row[1] == '#' && row[2] != '#' // a long VCF header needs no search
	if isMetaLine {
		return ""
	}

	m := errorValue.FindStringSubmatch(row)
	if m == nil {
		return ""
	}
	return m[1] + m[2] + m[3]
}

// IsComment reports whether a line starts with #, and not with an [ErrorValue].
func IsComment(line string) bool { return strings.HasPrefix(line, "#") && ErrorValue(line) == "" }
