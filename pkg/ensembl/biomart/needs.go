package biomart

import (
	"context"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/genetable"
	"mirrornet/pkg/internal/datakind"
)

// check returns an [*ensembl.Error] that says what to load if a dataset lacks some data.
type check = func(context.Context, *dataset) error

// unlisted wraps the error of a check for what Ensembl lacks for the species. The metadata omits such a name, because
// clients take its presence as the sign that they may ask for it.
type unlisted struct{ error }

func (u unlisted) Unwrap() error { return u.error }

// remedy is a method of [advice.Data].
type remedy = func(advice.Data) string

// lacks returns the refusal of a query for some data.
func (d *dataset) lacks(what string, add remedy) error {
	return ensembl.BadRequest("This server has no %s of %s. %s", what, d.species.Name, add(d.species.Core().Advice()))
}

// needs returns the check for a kind of data, or nil if it is there.
func (s *schema) needs(data ensembl.Data) check { return s.needsAs(data, datakind.Title(data)) }

// needsAs is like needs, with the mart's own words for the data.
func (s *schema) needsAs(data ensembl.Data, what string) check {
	return s.needsPart(data, datakind.IsIn(s.summary, data), what, advice.Data.AddCoreTables)
}

// needsPart is like needs for a part of a kind of data, such as the domains of one analysis.
func (s *schema) needsPart(data ensembl.Data, isFound bool, what string, add remedy) check {
	if isFound && datakind.StateOf(s.species, data, true) == datakind.Present {
		return nil
	}

	return func(_ context.Context, d *dataset) error {
		switch {
		case datakind.StateOf(d.species, data, isFound) == datakind.NotLoaded:
			return d.lacks(what, add)
		case d.species.Core().FromAnnotation() && !datakind.IsXrefs(data): // the dump would replace the genome in vain
			return unlisted{d.lacks(what, leaveOut)}
		}
		return unlisted{d.lacks(what, add)}
	}
}

func leaveOut(advice.Data) string { return "Ensembl has none for this genome either. Leave it out" }

// needsDump returns the check for a value that an annotation file may have otherwise than Ensembl's dump.
func needsDump(isAsInDump bool, what string) check {
	if isAsInDump {
		return nil
	}
	return func(_ context.Context, d *dataset) error { return d.lacks(what, advice.Data.AddCoreTables) }
}

// declareNeedOfExons refuses all that reads exons, if a dump has left them out.
func declareNeedOfExons(_ context.Context, s *schema) error {
	exons := s.needs(datakind.Exons)

	for _, a := range s.attributes {
		if a.level == exonLevel || a.details&genetable.TranscriptExons != 0 || a.sequence != nil {
			s.refuse(exons, a.name)
		}
	}
	return nil
}
