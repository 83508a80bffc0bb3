package oracle

import (
	"slices"
	"strings"
)

type namedAllele struct {
	*allele
	name string
}

// givenName is a name that the server gave to a spelling, with the edit that it must describe.
type givenName struct {
	of   *spelling
	name string
	want edit
}

// checkNames requires a name on each transcript that contains the allele, and reads all names back.
func (c *checker) checkNames(s *spelling, rows []consequence) {
	for _, tr := range s.transcripts {
		row, _ := rowOn(rows, tr.id)
		if row.HGVSc == "" && tr.span.contains(s.repeat.padded(1, 1).along(tr.on).span) {
			c.fail("names: missing", s, "%s", tr.id)
		}
	}

	for _, row := range rows {
		if row.HGVSc != "" {
			c.readBack(s, row.HGVSc)
		}
	}
}

// readBack reads a name with the oracle's parser, and keeps it for the server's.
func (c *checker) readBack(s *spelling, name string) {
	if c.read[namedAllele{s.allele, name}] {
		return
	}
	c.read[namedAllele{s.allele, name}] = true
	c.checks["name, read by the oracle"]++

	got, n, err := c.genome.readName(name)
	switch {
	case err != nil:
		c.fail("names: "+err.Error(), s, "%s", name)
		return
	case sameResult(got, s.edit):
	case c.release >= 116 && n.tr != nil && s.clampsTo(n.tr, got):
		c.note(c.exemptions, "names: release 116 names only the part that lies in the transcript", s, "%s", name)
	default:
		c.fail("names: another sequence", s, "%s is %v", name, got)
		return
	}

	if !c.sent[name] && c.sampled() {
		c.unread = append(c.unread, givenName{s, name, got})
	}
	c.sent[name] = true
}

// clampsTo reports whether an edit equals the part of the allele that lies in a transcript.
func (a *allele) clampsTo(tr *transcript, got edit) bool {
	return slices.ContainsFunc(a.placements, func(e edit) bool {
		e = e.along(tr.on)
		inside := edit{e.on, span{max(e.start, tr.span.start), min(e.end, tr.span.end)}, e.alt}
		if inside.start >= inside.end {
			return false
		}

		if e.growth() == 0 {
			inside.alt = e.alt[inside.start-e.start : inside.end-e.start]
		}
		return sameResult(inside, got)
	})
}

// checkReadings sends the new names to the server, and compares the alleles that it reads from them.
func (c *checker) checkReadings() {
	var names []string
	for _, r := range c.unread {
		names = append(names, r.name)
	}

	const target = "/vep/" + species + "/hgvs?distance=0&transcript_id=none"
	for i, p := range stream[prediction](c.t, c.database, target, names) {
		r := c.unread[i]
		c.checks["name, read by the server"]++

		got, ok := c.genome.editOf(p)
		switch {
		case p.Error != "":
			c.fail("names: the server refuses its own", r.of, "%s", p.Error)
		case !ok || !sameResult(got, r.want):
			c.fail("names: the server reads another sequence", r.of, "%s is %d %s", r.name, p.Start, p.Alleles)
		default:
			c.accepted(&spelling{allele: r.of.allele, form: "HGVS", text: r.name}, "", p.WarningCodes)
		}
	}
	c.unread = nil
}

// editOf returns the allele of a result. It fails if the reference allele is not the genome's.
func (g *genome) editOf(p prediction) (edit, bool) {
	e := edit{on: g.chromosomes[p.Chromosome], span: span{p.Start - 1, p.End}}
	if e.on == nil || e.start < 0 || e.start > e.end || e.end > len(e.on.bases) {
		return e, false
	}
	if p.Strand < 0 {
		e = e.flipped()
	}

	ref, alt, _ := strings.Cut(strings.ReplaceAll(p.Alleles, "-", ""), "/")
	e.alt = alt
	return e, ref == e.ref()
}

// compareNames requires the names of the left-aligned spelling. A transcript that is too far from one of the two
// spellings to be listed has nothing to compare; checkNames requires the rows that must exist.
func (c *checker) compareNames(s *spelling, rows, standard []consequence) {
	for _, want := range standard {
		got, listed := rowOn(rows, want.Transcript)
		if !listed && !s.touches(c.genome.byID[want.Transcript]) {
			continue
		}
		c.checks["names of a spelling"]++

		switch {
		case got.HGVSc != want.HGVSc:
			c.fail("spellings: hgvsc, "+s.form, s, "%q, but left-aligned %q", got.HGVSc, want.HGVSc)
		case got.HGVSp != want.HGVSp:
			c.fail("spellings: hgvsp, "+s.form, s, "%q, but left-aligned %q (%s)", got.HGVSp, want.HGVSp, want.HGVSc)
		}
	}

	for _, row := range rows {
		if row.HGVSc != "" {
			c.readBack(s, row.HGVSc)
		}
	}
}

// touches reports whether the spelling places the change in or beside a transcript, which may be nil.
func (s *spelling) touches(tr *transcript) bool {
	return tr != nil && slices.Contains(s.transcripts, tr) && !slices.ContainsFunc(s.placements, func(e edit) bool {
		own := e.along(tr.on)
		return s.stated.contains(e.span) && (own.start > tr.span.end || own.end < tr.span.start)
	})
}

// checkRecoder reads the recoder's names back, and compares those of each allele's spellings.
func (c *checker) checkRecoder(spellings []*spelling) {
	const target = "/variant_recoder/" + species + "?fields=id,hgvsg,hgvsc,hgvsp"

	standards := map[*allele]recoded{}
	for i, result := range stream[recoding](c.t, c.database, target, texts(spellings)) {
		s := spellings[i]
		if !c.accepted(s, result.Error, result.WarningCodes) {
			continue
		}

		c.checkDonors(s, s.transcripts, result.WarningCodes)

		got := s.ownNames(result)
		if len(got.HGVSg) != 1 {
			c.fail("names: the recoder has no single g. name", s, "%v", result.Alleles)
			continue
		}
		c.compareIDs("the recoder", s, got.IDs, c.catalogue.ids(s.edit))
		for _, name := range slices.Concat(got.HGVSg, got.HGVSc) {
			c.readBack(s, name)
		}

		want, ok := standards[s.allele]
		if !ok {
			standards[s.allele] = got
			continue
		}
		c.checks["names of a spelling, by the recoder"]++
		c.compareLists("hgvsg", s, got.HGVSg, want.HGVSg)
		c.compareLists("hgvsc", s, got.HGVSc, want.HGVSc)
		c.compareLists("hgvsp", s, got.HGVSp, want.HGVSp)
	}
}

func (c *checker) compareLists(field string, s *spelling, got, want []string) {
	if slices.Equal(got, want) {
		return
	}

	without := func(list, other []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(name string) bool { return slices.Contains(other, name) })
	}
	c.fail("spellings: the recoder's "+field, s, "%v, but left-aligned %v", without(got, want), without(want, got))
}

// ownNames returns the recoder's names for the allele under test.
func (s *spelling) ownNames(result recoding) recoded {
	for label, names := range result.Alleles {
		if s.line == nil || slices.Contains(labels(s.line.alleles[s.line.own]), label) {
			return names
		}
	}
	return recoded{}
}
