package cdna

import (
	"fmt"
	"strings"
	"testing"
)

type exon struct {
	key    string
	length int64
}

var exons = []exon{{"a", 3}, {"b", 1}, {"c", 4}, {"d", 2}}

func describe(e *exon) (string, int64) { return e.key, e.length }

// parts lists the coding parts, such as "a2-3 b1-1".
func parts(c CDS) string {
	var list []string
	for i, e := range exons {
		if from, to, coding := c.Part(i, e.length); coding {
			list = append(list, fmt.Sprintf("%s%d-%d", e.key, from, to))
		}
	}
	return strings.Join(list, " ")
}

func TestPartsHoldExactlyTheBasesOfTheCDS(t *testing.T) {
	type base struct {
		exon string
		at   int64
	}
	var spliced []base
	for _, e := range exons {
		for at := range e.length {
			spliced = append(spliced, base{e.key, at + 1})
		}
	}

	for start, first := range spliced {
		for end := start; end < len(spliced); end++ {
			translation := Translation[string]{first.exon, spliced[end].exon, first.at, spliced[end].at}
			c := Locate(translation, exons, describe)

			var bases []base
			for i, e := range exons {
				for from, to, coding := c.Part(i, e.length); coding && from <= to; from++ {
					bases = append(bases, base{e.key, from})
				}
			}

			got, want := fmt.Sprint(c.Start, c.End, bases), fmt.Sprint(start+1, end+1, spliced[start:end+1])
			if got != want {
				t.Errorf("%v has the interval and bases %s, want %s", translation, got, want)
			}
		}
	}
}

func TestTranslationsThatDoNotFitTheirExons(t *testing.T) {
	for name, c := range map[string]struct {
		translation Translation[string]
		want        string
	}{
		"starts beyond its exon": {Translation[string]{"a", "c", 4, 2}, "4-6: "},
		"starts before its exon": {Translation[string]{"b", "c", 0, 2}, "3-6: "},
		"ends beyond its exon":   {Translation[string]{"b", "c", 1, 5}, "4-9: b1-1 c1-5"},
		"first exon is missing":  {Translation[string]{"x", "c", 1, 2}, "0-6: "},
		"last exon is missing":   {Translation[string]{"c", "x", 2, 1}, "6-0: c2-4 d1-2"},
		"last exon comes first":  {Translation[string]{"c", "a", 2, 1}, "6-1: c2-4 d1-2"},
	} {
		cds := Locate(c.translation, exons, describe)
		if got := fmt.Sprintf("%d-%d: %s", cds.Start, cds.End, parts(cds)); got != c.want {
			t.Errorf("%s: %v gives %q, want %q", name, c.translation, got, c.want)
		}
	}
}
