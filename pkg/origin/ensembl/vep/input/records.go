package input

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl/vep/varfile"
)

// This file describes a repeated table whose rows are records of VCF. Each sample gets further columns, because a
// spreadsheet cannot filter for the 0/1 in 0/1:12,9:99. The dashboard's annotate/records.js has the same rules, and
// both pass testdata/records.json.

// These columns of VCF count from 0.
const (
	altColumn    = 4
	formatColumn = columns
	firstSample  = formatColumn + 1
)

// mostDetailedSamples limits the samples that get their depth and quality too. A cohort would not fit a workbook.
const mostDetailedSamples = 10

const (
	genotypeKey = "GT"
	readsKey    = "AD"
)

var (
	detailKeys     = []string{"DP", "GQ", readsKey}
	declaredDetail = regexp.MustCompile(`^"?##FORMAT=<ID=(DP|GQ|AD)[,>]`)

	// A table that was annotated before has these titles. The page numbers them from its second run on.
	lineTitle   = regexp.MustCompile(`^vep\d*_LINE$`)
	numberTitle = regexp.MustCompile(`^vep\d*_ALLELE_NUM$`)
)

// Records describes the user's table if it has the titles of VCF.
type Records struct {
	// WasAnnotated tells that the table has results already. Its rows are not split a second time.
	WasAnnotated bool
	// ShowsSite tells that the table has all fixed columns of VCF, and that the user has chosen no others.
	ShowsSite bool

	numberColumn int      // has the number of each row's allele, or is -1
	samples      []string // those that get further columns
	keys         []string // of FORMAT; each has a column for each sample
}

// newRecords reads the titles. declared has the keys of FORMAT that the header declares.
func newRecords(titles, declared []string) *Records {
	r := &Records{numberColumn: -1, keys: []string{genotypeKey}}
	for column, title := range titles {
		if numberTitle.MatchString(title) {
			r.numberColumn = column
		}
	}

	if results := slices.IndexFunc(titles, lineTitle.MatchString); results >= 0 {
		titles, r.WasAnnotated = titles[:results], true
	}
	r.samples = samplesAmong(titles)

	for _, key := range detailKeys {
		if len(r.samples) <= mostDetailedSamples && slices.Contains(declared, key) {
			r.keys = append(r.keys, key)
		}
	}
	return r
}

// samplesAmong returns the titles after FORMAT, unless they have their columns of genotypes already.
func samplesAmong(titles []string) (samples []string) {
	if len(titles) <= firstSample || !strings.EqualFold(strings.TrimSpace(titles[formatColumn]), "FORMAT") {
		return nil
	}

	for _, title := range titles[firstSample:] {
		samples = append(samples, strings.TrimSpace(title))
	}
	for len(samples) > 0 && samples[len(samples)-1] == "" {
		samples = samples[:len(samples)-1]
	}

	if len(samples) > 0 && slices.Contains(samples, samples[0]+"_"+genotypeKey) {
		return nil
	}
	return samples
}

// titles returns those of the samples' further columns.
func (r *Records) titles() (titles []string) {
	for _, sample := range r.samples {
		for _, key := range r.keys {
			titles = append(titles, sample+"_"+key)
		}
	}
	return titles
}

// EarlierAllele returns the number of the allele that a row got when it was annotated before, or 0.
func (r *Records) EarlierAllele(cells []string) int {
	if r.numberColumn < 0 {
		return 0
	}

	number, _ := strconv.Atoi(strings.TrimSpace(cells[r.numberColumn]))
	return number
}

// AnyAlt stands for the allele of a row without a result. Its genotypes count each alternative allele, so that a filter
// for carriers shows the error.
const AnyAlt = -1

// AppendCalls appends the further cells of each sample, each with a tab. allele is the number of the row's allele in
// the record, which is 0 for REF.
func (r *Records) AppendCalls(b []byte, cells []string, allele int, writer varfile.Cells) []byte {
	if len(r.samples) == 0 {
		return b
	}

	alts := varfile.SplitAlts(strings.TrimSpace(cells[altColumn]))
	counted := []int{allele}
	if allele == AnyAlt {
		counted = numbersOfAlts(strings.TrimSpace(cells[altColumn-1]), alts)
	}

	format := strings.Split(strings.TrimSpace(cells[formatColumn]), ":")
	items := make([]int, len(r.keys))
	for i, key := range r.keys {
		items[i] = slices.Index(format, key)
	}

	for _, sample := range cells[firstSample:][:len(r.samples)] {
		for i, index := range items {
			item, isDone := itemOf(sample, index), false
			if i == 0 {
				b, isDone = appendGenotype(b, item, counted)
			} else {
				if r.keys[i] == readsKey {
					item = readsOf(item, allele, len(alts))
				}
				isDone = item == "." // in a column of numbers, a missing one is an empty cell
			}

			if !isDone {
				b = writer.Escape(append(b, item...), len(b))
			}
			b = append(b, '\t')
		}
	}
	return b
}

// readsOf returns an allele's item of the list AD, or "". Some callers write only one number.
func readsOf(list string, allele, alts int) string {
	reads := strings.Split(list, ",")
	if allele == AnyAlt || len(reads) != 1+alts {
		return ""
	}
	return at(reads, allele)
}

// itemOf returns the item of a sample's cell that has an index in FORMAT, or "" if there is none.
func itemOf(sample string, index int) string {
	for item := range strings.SplitSeq(sample, ":") {
		if index == 0 {
			return strings.TrimSpace(item)
		}
		index--
	}
	return ""
}

// appendGenotype appends a genotype with 1 for the counted alleles, and 0 for the others. They are sorted and have no
// phase, so that one filter finds 0/1, 1|0 and 2/1. It appends nothing for a text that is no genotype.
func appendGenotype(b []byte, genotype string, counted []int) (_ []byte, isGenotype bool) {
	const marks = ".01"
	var counts [len(marks)]int

	// Since VCF 4.4, the first allele may have a mark of its phase too.
	rest := genotype
	if rest != "" && isPhaseMark(rest[0]) {
		rest = rest[1:]
	}

	for {
		end := 0
		for end < len(rest) && !isPhaseMark(rest[end]) {
			end++
		}

		switch allele := rest[:end]; {
		case allele == ".":
			counts[0]++
		case !isNumber(allele):
			return b, false
		default:
			number, _ := strconv.Atoi(allele) // one that is too large is no allele of the row
			if slices.Contains(counted, number) {
				counts[2]++
			} else {
				counts[1]++
			}
		}

		if end == len(rest) {
			break
		}
		rest = rest[end+1:]
	}

	for i, count := range counts {
		for range count {
			b = append(b, marks[i], '/')
		}
	}
	return b[:len(b)-1], true
}

func isPhaseMark(c byte) bool { return c == '/' || c == '|' }
