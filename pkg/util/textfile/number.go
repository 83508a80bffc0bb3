package textfile

import (
	"regexp"
	"strings"
)

var (
	// Indian numbers have groups of two before the last group.
	grouped = regexp.MustCompile(`^([1-9]\d{0,2}(?:[,.'’_\pZ]\d{2,3})*[,.'’_\pZ]\d{3})(\.\d\d?)?( ?[A-Za-z]+)?$`)
	noDigit = regexp.MustCompile(`\D`)
)

// Ungrouped returns a number without its thousands separators: 2000 for "2,000", "2.000" or "2 000", and 1024MiB for
// "1,024MiB". It returns "" for any other text. One point before a unit, as in "1.500GiB", is a decimal point.
func Ungrouped(text string) string {
	match := grouped.FindStringSubmatch(text)
	if match == nil {
		return ""
	}

	whole, fraction := match[1], match[2]
	unit := match[3]
	if unit != "" && strings.Count(whole, ".") == 1 {
		return ""
	}
	return noDigit.ReplaceAllString(whole, "") + fraction + unit
}
