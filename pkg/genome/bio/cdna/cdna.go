// Package cdna holds the rules of spliced transcripts that all readers of gene models share.
package cdna

import (
	"strconv"
	"strings"
)

// Translation runs from base Start of the exon First to base End of the exon Last.
type Translation[K comparable] struct {
	First, Last K
	Start, End  int64
}

// CDS is the place of a translation on a transcript, without RNA edits.
type CDS struct {
	Start, End int64 // on the spliced transcript; 0 if the transcript lacks that exon

	exons        Translation[int] // by index; Last is -1 if it is missing
	startsWithin bool             // whether the translation starts within its first exon
}

// Locate places a translation on exons in reading order. describe returns an exon's key and length.
func Locate[E any, K comparable](t Translation[K], exons []E, describe func(*E) (K, int64)) CDS {
	c := CDS{exons: Translation[int]{First: -1, Last: -1, Start: t.Start, End: t.End}}

	var before int64
	for i := range exons {
		key, length := describe(&exons[i])
		if key == t.First && c.exons.First < 0 {
			c.exons.First = i
			c.Start = before + t.Start
			c.startsWithin = 1 <= t.Start && t.Start <= length
		}
		if key == t.Last && c.exons.Last < 0 {
			c.exons.Last = i
			c.End = before + t.End
		}
		before += length
	}
	return c
}

// Part returns the coding bases of exon i, counted in reading direction. A translation that starts outside its first
// exon has no parts. One that never reaches its last exon runs to the transcript's end.
func (c CDS) Part(i int, length int64) (from, to int64, coding bool) {
	from, to = 1, length
	if i == c.exons.First {
		from = c.exons.Start
	}
	if i == c.exons.Last {
		to = c.exons.End
	}

	hasEnded := c.exons.First <= c.exons.Last && c.exons.Last < i
	return from, to, c.startsWithin && i >= c.exons.First && !hasEnded
}

// ParseEdit reads an attribute that replaces the bases or residues from start to end with text, such as "4 6 G".
func ParseEdit(value string) (start, end int64, text string, ok bool) {
	fields := append(strings.Fields(value), "", "", "") // missing fields are empty, like the text of a deletion
	start, err1 := strconv.ParseInt(fields[0], 10, 64)
	end, err2 := strconv.ParseInt(fields[1], 10, 64)
	return start, end, fields[2], err1 == nil && err2 == nil && start >= 1 && end >= start-1
}
