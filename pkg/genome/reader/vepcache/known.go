package vepcache

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"mirrornet/pkg/genome/reader/annotation"
)

// columns describes the columns of the known-variant files.
type columns struct {
	names      []string
	start, end int
}

func readColumns(names []string) (columns, error) {
	c := columns{names, slices.Index(names, "start"), slices.Index(names, "end")}
	if c.start < 0 || c.end < 0 || !slices.Contains(names, "allele_string") {
		return c, errors.New("variation_cols must name the columns start, end and allele_string")
	}
	return c, nil
}

// parse parses a line. Trailing columns may be missing.
func (c columns) parse(line, separator string) (k annotation.Known, err error) {
	k.Strand = 1
	rest, more := line, true
	for _, name := range c.names {
		var value string
		value, rest, more = strings.Cut(rest, separator)
		if value != "" && value != "." {
			if err := set(&k, name, value); err != nil {
				return k, fmt.Errorf("%s is %q in the line %.200q", name, value, line)
			}
		}
		if !more {
			break
		}
	}
	if k.Start == 0 {
		return k, fmt.Errorf("no position in the line %.200q", line)
	}
	if k.End == 0 {
		k.End = k.Start
	}
	return k, nil
}

func set(k *annotation.Known, name, value string) (err error) {
	switch name {
	case "chr":
		k.Sequence = value
	case "variation_name":
		k.Name = value
	case "start":
		k.Start, err = strconv.Atoi(value)
	case "end":
		k.End, err = strconv.Atoi(value)
	case "strand":
		k.Strand, err = strconv.Atoi(value)
	case "allele_string":
		k.Alleles = value
	case "failed":
		k.Failed = value != "0"
	case "somatic":
		k.Somatic = value != "0"
	case "phenotype_or_disease":
		k.Phenotype = value != "0"
	case "minor_allele":
		k.MinorAllele = value
	case "minor_allele_freq":
		k.MinorFrequency, err = strconv.ParseFloat(value, 64)
		if !isFinite(k.MinorFrequency) {
			k.MinorFrequency = 0
		}
	case "clin_sig":
		k.ClinicalSignificance = strings.Split(value, ",")
	case "clin_sig_allele":
		k.ClinicalByAllele = value
	case "clinical_impact":
		k.ClinicalImpact = value
	case "pubmed":
		k.PubMed = strings.Split(value, ",")
	case "var_synonyms":
		k.Synonyms = value
	default: // a population
		for one := range strings.SplitSeq(value, ",") {
			allele, frequency, ok := strings.Cut(one, ":")
			if !ok {
				allele, frequency = "", one
			}
			f, err := strconv.ParseFloat(frequency, 64)
			if err != nil {
				return err
			}
			if !isFinite(f) {
				continue
			}

			k.Frequencies = append(k.Frequencies, annotation.Frequency{Population: name, Allele: allele, Frequency: f})
		}
	}
	return err
}

// isFinite reports whether JSON can express f. Other numbers count as missing.
func isFinite(f float64) bool { return !math.IsNaN(f) && !math.IsInf(f, 0) }

// lines holds the known variants of an interval as unparsed text. An interval has up to a million, and a request needs
// only a few.
type lines struct {
	text      string
	separator string
	places    positions // of the offsets of the lines
}

// maxStart is the highest position of a known variant.
const maxStart = math.MaxInt32

// lookBack is how far before an interval the search for known variants begins. A cache files a variant by its start.
const lookBack = 4096

// Known returns the known variants that overlap an interval. An insertion overlaps both flanking bases. A variant that
// starts more than 4,096 bases before the interval may be missed.
func (c *Cache) Known(ctx context.Context, chromosome string, start, end int) ([]annotation.Known, error) {
	if !c.info.Variants {
		return nil, nil
	}

	first, last := min(start, end), max(start, end)
	var found []annotation.Known
	collect := func(l *lines) error {
		for _, at := range l.places.overlapping(first, last) {
			line, _, _ := strings.Cut(l.text[at:], "\n")
			k, err := c.columns.parse(line, l.separator)
			if err != nil {
				return fmt.Errorf("%s: known variants on %s: %w. Unpack the VEP cache again", c.info.Folder, chromosome, err)
			}
			found = append(found, k)
		}
		return nil
	}

	// An insertion after the last base starts one base further.
	from, to := first-lookBack, min(last, maxStart-1)+1
	var err error
	if c.tabix {
		err = c.indexedLines(ctx, chromosome, from, to, collect)
	} else {
		err = intervals(ctx, c, KnownPart, chromosome, min(from, to), to, c.loadKnown, collect)
	}
	return found, err
}

func (l *lines) size() int64 { return int64(len(l.text)) + l.places.size() }

func (c *Cache) loadKnown(file string) (*lines, int64, error) {
	data, err := unzip(file)
	if err != nil {
		return nil, 0, err
	}

	l, err := c.columns.index(unsafe.String(unsafe.SliceData(data), len(data)), " ") // nothing else refers to data
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w. Unpack the VEP cache again", file, err)
	}
	return l, l.size() + int64(cap(data)-len(data)), nil
}

// index finds the position of each line of a text.
func (c columns) index(text, separator string) (*lines, error) {
	l := &lines{text: text, separator: separator, places: make(positions, 0, strings.Count(text, "\n")+1)}
	for at, number := 0, 1; at < len(text); number++ {
		line, _, _ := strings.Cut(text[at:], "\n")
		start, end, err := c.place(line, separator)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		l.places.add(int(min(start, end)), int(max(start, end)), at)
		at += len(line) + 1
	}

	l.places.sort()
	return l, nil
}

// place parses only the start and end of a line.
func (c columns) place(line, separator string) (start, end int32, err error) {
	for i := 0; i <= max(c.start, c.end) && err == nil; i++ {
		value, rest, _ := strings.Cut(line, separator)
		line = rest
		isPosition := i == c.start || i == c.end
		if !isPosition || value == "" || value == "." {
			continue
		}
		var n int64
		if n, err = strconv.ParseInt(value, 10, 32); i == c.start {
			start = int32(n)
		} else {
			end = int32(n)
		}
	}
	if end == 0 {
		end = start
	}
	if err == nil && start < 1 {
		err = errors.New("the position is missing")
	}
	return start, end, err
}
