package vcfscan

import (
	"path/filepath"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Files whose paths differ only by a date or a version form a series, such as clinvar.vcf.gz and
// clinvar_20270101.vcf.gz. A plain number is no version, because it tells cohorts, batches and chromosomes apart.

const (
	year      = `(?:19|20)\d\d`
	month     = `(?:0[1-9]|1[0-2])`
	day       = `(?:0[1-9]|[12]\d|3[01])`
	monthName = `(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|` +
		`oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)`
)

// versionForms match at the start of a text. The first that ends where a word or a number does counts.
var versionForms = compileAtStart(
	year+month+day+`[T_-]\d{4}(?:\d\d)?Z?`, // 20270101T0930
	year+month+day, year+`-`+month+`-`+day, year+`_`+month+`_`+day, year+`\.`+month+`\.`+day, year+`/`+month+`/`+day,
	day+`[-_.]`+day+`[-_.]`+year, // with the day or the month first
	year+`[-_./]?`+monthName+`(?:[-_]?`+day+`)?`,
	`(?:`+day+`[-_]?)?`+monthName+`[-_.]?`+year,
	year+`[-_/]?`+month, // after a dot, 2027.11 may be a chromosome
	month+`[-_]`+year,
	year+`[-_]?Q[1-4]`,
	year,

	`(?:v|(?:version|release|build)[-_]?)\d+(?:\.\d+)*[a-z]?`, // v4.1, v5a, release-115
	`r?[1-9]\d*(?:\.\d+)+`, // 4.1, r2.1.1
	`GC[AF]_\d{9}\.\d+`,    // dbSNP names its file after the version of the assembly
)

func compileAtStart(forms ...string) (compiled []*regexp.Regexp) {
	for _, form := range forms {
		compiled = append(compiled, regexp.MustCompile(`(?i)^(?:`+form+`)`))
	}
	return compiled
}

const separators = "._- "

// withoutVersions returns a path without its dates and versions. Each takes one separator with it.
func withoutVersions(path string) string {
	rest := ""

	for at := 0; at < len(path); {
		length := versionAt(path, at)
		if length == 0 {
			rest += path[at : at+1]
			at++
			continue
		}
		at += length

		beginsName := rest == "" || strings.HasSuffix(rest, "/")
		switch {
		case beginsName && at < len(path) && strings.Contains(separators, path[at:at+1]): // 2027_cohort
			at++
		case !beginsName && strings.Contains(separators, rest[len(rest)-1:]): // cohort_2027
			rest = rest[:len(rest)-1]
		}
	}
	return filepath.Clean(rest) // a folder may have been nothing but a date
}

// versionAt returns the length of the date or version that begins at an offset of a path, or 0.
func versionAt(path string, at int) int {
	previous, _ := utf8.DecodeLastRuneInString(path[:at])
	if unicode.IsDigit(previous) {
		return 0
	}

	for _, form := range versionForms {
		found := form.FindString(path[at:])
		next, _ := utf8.DecodeRuneInString(path[at+len(found):])
		if found == "" || unicode.IsDigit(next) {
			continue
		}

		// Only a year may touch a word, as in cohort2027. The v1 of sv1 and the 1.2 of chr1.2 are no versions.
		touchesWord := unicode.IsLetter(previous) || unicode.IsLetter(next)
		if !touchesWord || beginsWithYear.MatchString(found) {
			return len(found)
		}
	}
	return 0
}

var beginsWithYear = regexp.MustCompile(`^` + year)

// MayOutdate reports whether a new file has the name of a kept one, apart from dates, versions and compression. A kept
// file of its own series does not count, because the operator has decided on that. Nor does one of a named source, if
// both have names.
func (f File) MayOutdate(other File) bool {
	stem := func(name string) string {
		return withoutVersions(strings.TrimSuffix(strings.TrimSuffix(name, ".gz"), ".bgz"))
	}

	isNewBesideKept := f.Kept == nil && other.Kept != nil
	isDecided := other.series.is(f.series) || (f.Traits.Source != "" && other.Traits.Source != "")
	return isNewBesideKept && !isDecided && stem(f.Name()) == stem(other.Name())
}
