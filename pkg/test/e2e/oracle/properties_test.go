package oracle

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// checker compares the responses of one server with the oracle.
type checker struct {
	*report
	server
	*round
	t *testing.T

	read   map[namedAllele]bool // the names that the oracle has read
	sent   map[string]bool      // the names that a server has got
	unread []givenName          // the names that this server has yet to read
}

// The distance keeps the responses short.
const regionTarget = "/vep/" + species + "/region?distance=100"

// fail records a failure. Its kind starts with the name of the property.
func (c *checker) fail(kind string, s *spelling, format string, args ...any) {
	c.note(c.failures, kind, s, format, args...)
}

func (c *checker) note(to groups, kind string, s *spelling, format string, args ...any) {
	to.add(kind, len(s.text), func() string {
		return fmt.Sprintf("release %d, %s %q: %s", c.release, s.form, s.text, fmt.Sprintf(format, args...))
	})
}

func texts(spellings []*spelling) (list []string) {
	for _, s := range spellings {
		list = append(list, s.text)
	}
	return list
}

// check tests all properties. The spellings of an allele follow each other, and the left-aligned one is first.
func (c *checker) check(spellings, recoded []*spelling) {
	c.checks["spelling"] += len(spellings)

	standards := map[*allele][]consequence{}
	c.checkPredictions(spellings, standards, "")
	c.checkMirror(spellings, standards)

	var trimmable, known []*spelling
	for _, s := range spellings {
		if s.line != nil && s.line.hasDistinctLabel() {
			minimal := *s
			minimal.form = minimalForm
			trimmable = append(trimmable, &minimal)
		}
		if len(c.catalogue.frequencies[s.edit]) > 0 || s.line != nil {
			known = append(known, s)
		}
	}
	c.checkPredictions(trimmable, standards, "&minimal=1")
	c.checkFrequencies(known)

	c.checkRecoder(recoded)
	c.checkReadings()
}

const minimalForm = "multi-allelic with minimal=1"

// checkPredictions tests the results of /vep. standards holds the consequences of each allele's first spelling.
func (c *checker) checkPredictions(spellings []*spelling, standards map[*allele][]consequence, options string) {
	target := regionTarget + "&hgvs=1&Table=1" + options
	for i, p := range stream[prediction](c.t, c.database, target, texts(spellings)) {
		s := spellings[i]
		if !c.accepted(s, p.Error, p.WarningCodes) {
			continue
		}

		own := s.ownLabels(p)
		rows := slices.DeleteFunc(append(p.Transcripts, p.Intergenic...), func(row consequence) bool {
			return !slices.Contains(own, row.Allele)
		})
		if len(rows) == 0 {
			c.fail("input: the allele has no consequence", s, "the alleles are %s", p.Alleles)
			continue
		}

		c.checkCoding(s, rows)
		c.checkDonors(s, s.listedIn(rows), p.WarningCodes)
		c.checkKnown("a VCF file", s, p.Known)
		c.checkScore(s, rows)

		if standards[s.allele] == nil {
			standards[s.allele] = rows
			c.checkNames(s, rows)
		} else {
			c.compareNames(s, rows, standards[s.allele])
			c.compareImpacts("another spelling", s, rows, standards[s.allele])
		}
	}
}

// checkRecords tests the coding terms, impacts and protein names of records with one allele.
func (c *checker) checkRecords(records []*spelling) {
	rows := map[*allele][]consequence{}
	for i, p := range stream[prediction](c.t, c.database, regionTarget+"&hgvs=1", texts(records)) {
		if c.accepted(records[i], p.Error, p.WarningCodes) {
			c.checkCoding(records[i], p.Transcripts)
			c.checkDonors(records[i], records[i].listedIn(p.Transcripts), p.WarningCodes)
			rows[records[i].allele] = p.Transcripts
		}
	}
	c.checkMirror(records, rows)
}

// accepted requires that a valid spelling gets no error, and no warning but the expected ones.
func (c *checker) accepted(s *spelling, message string, codes []string, expected ...string) bool {
	if message != "" {
		c.fail("input: refused, "+s.form, s, "%s", message)
		return false
	}

	for _, code := range codes {
		deserved := code == "ambiguous_input" && (s.isAmbiguous() || c.genome.fitsBothWays(s.text))
		deserved = deserved || (code == twoDonors && c.genome.hasTwoDonors(s))
		if !deserved && !slices.Contains(expected, code) {
			c.fail("input: a needless warning, "+code, s, "%v", codes)
		}
	}
	return true
}

// isAmbiguous reports whether the spelling is an SPDI name that also fits if it is counted from 1, or the duplication
// of a whole exon, which may be spliced in two ways.
func (s *spelling) isAmbiguous() bool {
	if s.form == "SPDI" {
		return s.on.bases[s.stated.start-1:s.stated.end-1] == s.on.bases[s.stated.start:s.stated.end]
	}

	return strings.HasSuffix(s.text, "dup") && slices.ContainsFunc(s.transcripts, func(tr *transcript) bool {
		return slices.ContainsFunc(tr.exons, s.repeat.along(tr.on).contains)
	})
}

// ownLabels returns the texts that stand for the allele under test in a result.
func (s *spelling) ownLabels(p prediction) []string {
	if s.form == minimalForm {
		return labels(s.line.alleles[s.line.own])
	}

	alts := strings.Split(p.Alleles, "/")[1:]
	if s.line != nil && len(alts) == len(s.line.alleles) {
		return alts[s.line.own:][:1]
	}
	return alts
}

func rowOn(rows []consequence, id string) (consequence, bool) {
	i := slices.IndexFunc(rows, func(row consequence) bool { return row.Transcript == id })
	if i < 0 {
		return consequence{}, false
	}
	return rows[i], true
}

// checkKnown requires exactly the known variants that share an allele with the line.
func (c *checker) checkKnown(source string, s *spelling, known []knownVariant) {
	alleles := []edit{s.edit}
	if s.line != nil {
		for _, e := range s.line.alleles {
			alleles = append(alleles, e.normal())
		}
	}

	var ids []string
	for _, k := range known {
		ids = append(ids, k.ID)
	}
	c.compareIDs(source, s, ids, c.catalogue.ids(alleles...))
}

func (c *checker) compareIDs(source string, s *spelling, got, want []string) {
	if len(want) > 0 {
		c.checks["known variants from "+source]++
	}

	slices.Sort(got)
	if !slices.Equal(got, want) {
		c.fail("spellings: known variants from "+source, s, "got %v, want %v", got, want)
	}
}

// checkFrequencies tests the known variants of the VEP cache.
func (c *checker) checkFrequencies(spellings []*spelling) {
	for i, p := range stream[prediction](c.t, c.cache, regionTarget, texts(spellings)) {
		s := spellings[i]
		if !c.accepted(s, p.Error, p.WarningCodes, "cache_incomplete") {
			continue
		}
		c.checkKnown("a VEP cache", s, p.Known)

		label := s.ownLabels(p)[0]
		for _, k := range p.Known {
			c.checks["frequency"]++

			got, want := k.Frequencies[label]["gnomade"], c.catalogue.frequencies[s.edit][k.ID]
			if got != want {
				c.fail("spellings: frequency", s, "%s has %v, want %v", k.ID, got, want)
			}
		}
	}
}

func (c *checker) checkScore(s *spelling, rows []consequence) {
	want := c.catalogue.scores[s.edit]
	if want != 0 {
		c.checks["score"]++
	}

	wrong := slices.IndexFunc(rows, func(row consequence) bool { return row.Score != want })
	if wrong >= 0 {
		c.fail("spellings: score", s, "got %v, want %v", rows[wrong].Score, want)
	}
}
