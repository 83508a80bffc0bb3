package biomart

import (
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/martquery"
)

// check returns an [*ensembl.Error] that says what to load if a dataset lacks some data.
type check = func(context.Context, *dataset) error

// unlisted wraps the error of a check for what Ensembl lacks for the species. The metadata omits such a name, because
// clients take its presence as the sign that they may ask for it.
type unlisted struct{ error }

func (u unlisted) Unwrap() error { return u.error }

// remedy is a method of [advice.Data].
type remedy = func(advice.Data) advice.Lack

// lacks returns the refusal of a query for some data.
func (d *dataset) lacks(data ensembl.Data, what string, add remedy) error {
	lack := add(d.species.Core().Advice()).Of(datakind.Lack{Data: data}.Label())
	return genomedb.RefuseFor(lack, "This server has no %s of %s.", what, d.species.Name)
}

// needs returns the check for a kind of data, or nil if it is there.
func (s *schema) needs(data ensembl.Data) check { return s.needsAs(data, datakind.Title(data)) }

// needsAs is like needs, with the mart's own words for the data.
func (s *schema) needsAs(data ensembl.Data, what string) check {
	return s.needsPart(data, datakind.IsIn(s.summary, data), what, advice.Data.NoCoreTables)
}

// needsPart is like needs for a part of a kind of data, such as the domains of one analysis.
func (s *schema) needsPart(data ensembl.Data, isFound bool, what string, add remedy) check {
	if isFound && datakind.StateOf(s.species, data, true) == datakind.Present {
		return nil
	}

	return func(_ context.Context, d *dataset) error {
		switch {
		case datakind.StateOf(d.species, data, isFound) == datakind.NotLoaded:
			return d.lacks(data, what, add)
		case d.species.Core().FromAnnotation() && !datakind.IsXrefs(data): // the dump would replace the genome in vain
			return unlisted{d.lacks(data, what, leaveOut)}
		}
		return unlisted{d.lacks(data, what, add)}
	}
}

func leaveOut(d advice.Data) advice.Lack {
	return advice.No("core", d.Species, "Ensembl has none for this genome either. Leave it out")
}

// needsDump returns the check for a value that an annotation file may have otherwise than Ensembl's dump.
func needsDump(isAsInDump bool, what string) check {
	if isAsInDump {
		return nil
	}
	return func(_ context.Context, d *dataset) error { return d.lacks("core", what, advice.Data.NoCoreTables) }
}

// declareNeedOfExons refuses all that reads exons, if a dump has left them out.
func declareNeedOfExons(_ context.Context, s *schema) error {
	const ofExons = genetable.TranscriptExons | genetable.TranscriptLength

	for _, a := range s.attributes {
		if a.level == exonLevel || a.details&ofExons != 0 || a.sequence != nil {
			s.refuse(s.needs(datakind.Exons), a.name)
		}
	}
	return nil
}

// withAllLacks adds to a refusal for missing data what the query's other attributes and filters lack.
func (s *schema) withAllLacks(ctx context.Context, d *dataset, asked martquery.Dataset, err error) error {
	refusal, _ := errors.AsType[*ensembl.Error](err)
	if refusal == nil || refusal.Unloaded == nil {
		return err
	}

	add := func(err error) {
		if further, _ := errors.AsType[*ensembl.Error](err); further != nil && further.Unloaded != nil {
			refusal = refusal.And(further)
		}
	}

	for _, name := range asked.Attributes {
		add((&plan{dataset: d}).addColumns(ctx, s, []string{name}, false))
	}
	for _, given := range asked.Filters {
		if f := s.filter(given.Name); f != nil && f.check != nil {
			add(f.check(ctx, d))
		}
	}
	return refusal
}

// checkGroups refuses a query that reads groups of tables which are not loaded yet. It names them all.
func (s *schema) checkGroups(ctx context.Context, asked martquery.Dataset, isCount bool) error {
	reader := genetable.Reader{DB: s.species.Core()}
	if !slices.Contains(s.genome.Incomplete(), reader.DB) {
		return nil
	}

	read := func(source provider) {
		reader.Details |= source.details | detailsOfLevel[source.level]
		if source.table != nil && source.table.request != nil {
			source.table.request(&reader)
		}
	}

	var ofSequences []string
	for _, name := range asked.Attributes {
		a := s.attribute(name)
		if a == nil || isCount {
			continue
		}

		read(a.provider)
		if a.sequence != nil {
			ofSequences = []string{coregroup.DNA, coregroup.Exons}
		}
	}
	for _, given := range asked.Filters {
		if f := s.filter(given.Name); f != nil {
			read(f.provider)
		}
	}

	groups, err := reader.Groups(ctx)
	if refusal := reader.DB.RefuseGroups(append(groups, ofSequences...)...); refusal != nil {
		return refusal
	}
	return err
}
