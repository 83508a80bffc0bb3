package vep

import (
	"context"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/annotation/database"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/hgvs"
)

// open creates a query for the species in the path.
func (m *module) open(ctx context.Context, c ensembl.Call) (*query, error) {
	name := c.Path["species"]
	s, ok := c.Genome.Resolve(name)
	if !ok {
		return nil, ensembl.BadRequest("Can not find internal name for species '%s'", name)
	}
	core, ok := s.Database("core")
	if !ok {
		return nil, ensembl.BadRequest("This server has no core database of %[1]s. Its operator can add one: origin "+
			"load --species %[1]s --kinds core", s.Name)
	}
	a, err := assembly.Of(ctx, core)
	if err != nil {
		return nil, err
	}
	return &query{species: s, recent: &recentReads{}, scratch: new(scratch), assembly: a, caches: c.VEPCache,
		version: core.MetaFirst("assembly.default"), rules: effect.RulesOf(core.Release()),
		strict: batch.Flag(c, "strict")}, nil
}

// prepare parses the options and opens the annotation source that they select.
func (m *module) prepare(ctx context.Context, c ensembl.Call, q *query) (err error) {
	if q.options, err = readOptions(c); err != nil {
		return err
	}
	m.preparePlugins(c, q)
	databases, err := m.databases.Source(ctx, c.Genome, q.species, q.collection)
	if err != nil {
		return err
	}

	databases = databases.Only(q.details())
	q.source, q.transcripts = databases, databases
	cache, ok, err := c.VEPCache.Source(q.species.Name, q.version, q.collection, databases.Bases)
	if ok && err == nil {
		q.cache, q.source = cache, cache

		release, _ := strconv.Atoi(cache.Info().Release)
		q.rules = effect.RulesOf(release)
	}
	if _, loaded := q.species.Database("otherfeatures"); q.collection == annotation.RefSeq && !ok && !loaded {
		// Without transcripts, every variant would be reported as intergenic.
		return ensembl.BadRequest("This server has no RefSeq transcripts of %[1]s. Its operator can add them: "+
			"origin load --species %[1]s --kinds otherfeatures, or origin serve --vep-cache DIR", q.species.Name)
	}
	return err
}

// details returns the fields of transcripts that the options need. Picking compares CCDS IDs, and scores may be listed
// by RefSeq accession.
func (q *query) details() database.Details {
	shown := q.ccds || q.refseq || q.uniprot
	return database.Details{References: shown || q.choice != everything || len(q.scores) > 0, Domains: q.domains}
}

var plainAllele = regexp.MustCompile(`(?i)^[ATGC-]+$`)

func (m *module) getRegion(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	q, err := m.open(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	text, allele := c.Path["region"], c.Path["allele"]
	if whole, ok := wholeVariant(text, allele); ok {
		return m.get(ctx, c, q, whole, spelling.Unknown)
	}

	if err := assembly.CheckLocation(text); err != nil {
		return ensembl.Answer{}, err
	}
	l, ok, err := assembly.ReadLocation(text)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("Could not decode region %s", text)
	}
	on, err := q.assembly.Find(ctx, l.Name, nil)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if on == nil {
		return ensembl.Answer{}, ensembl.BadRequest("No slice found for location %s", l.Name)
	}
	structural := codes.MatchString(allele)
	if !plainAllele.MatchString(allele) && !structural {
		return ensembl.Answer{}, ensembl.BadRequest("Allele must be A,T,G,C or SO term [got: %s]", allele)
	}
	v := &variant{sequence: on.Name, on: on, strand: 1, Range: effect.Range{Start: int(l.Start.Value),
		End: int(l.End.Value)}}
	if !l.End.Given() {
		v.End = v.Start
	}
	if err := m.prepare(ctx, c, q); err != nil {
		return ensembl.Answer{}, err
	}
	if !structural {
		if v.End-v.Start >= maxAlleleLength {
			return ensembl.Answer{},
				ensembl.BadRequest("%s has more than %d bases. Write DEL, DUP or TDUP instead of the allele's bases", text,
					maxAlleleLength)
		}
		found, err := q.reference(ctx, on, v.Range, l.Strand)
		if err != nil {
			return ensembl.Answer{}, err
		}
		if found == allele {
			return ensembl.Answer{}, ensembl.BadRequest("request for consequence of [%s] matches reference [%[1]s]", allele)
		}
		allele = orDash(found) + "/" + allele
		if l.Strand < 0 {
			v.strand = -1
		}
	}

	columns := []string{on.Name, itoa(v.Start), itoa(v.End), allele, itoa(v.strand)}
	q.add(q.readVEP(join(columns), columns))
	return q.respond(ctx)
}

// wholeVariant returns the variant if the path segments are not a region and an allele, but another format.
func wholeVariant(region, allele string) (text string, ok bool) {
	if allele != "" {
		// In 7_100_A/T, the first segment ends with the reference allele.
		endsWithRef := strings.TrimRight(region, "ACGTNacgtn") != region || strings.HasSuffix(region, " -")
		if !endsWithRef {
			return "", false
		}

		text = rejoined(region, allele)
		return text, text != region
	}

	switch spelling.Recognise(region, spelling.Unknown).Format {
	case spelling.VCF, spelling.Default, spelling.Region, spelling.ClinGen:
		return region, true
	case spelling.SPDI:
		return region, strings.Count(region, ":") == 3
	case spelling.HGVS:
		return region, hgvs.Resembles(region)
	case spelling.ID:
		return region, strings.HasPrefix(region, "rs")
	}
	return "", false
}

// rejoined returns the variant in a path segment. It includes the next segment if the slash is a part of the variant.
func rejoined(segment, next string) string {
	if next == "" {
		return segment
	}

	whole := segment + "/" + next
	switch spelling.Recognise(whole, spelling.Unknown).Format {
	case spelling.VCF, spelling.Default, spelling.Region:
		return whole
	}
	return segment
}

// get answers a GET whose path holds a variant in any format.
func (m *module) get(ctx context.Context, c ensembl.Call, q *query, text string, usual spelling.Format) (
	ensembl.Answer, error) {
	if err := m.prepare(ctx, c, q); err != nil {
		return ensembl.Answer{}, err
	}

	text = rejoined(text, c.Path["rest"])
	found, err := q.lookUp(ctx, []string{text}, usual)
	if err == nil {
		err = q.readOne(ctx, text, usual, found)
	}
	if err != nil {
		return ensembl.Answer{}, err
	}
	return q.respond(ctx)
}

var codes = regexp.MustCompile(`INS|DUP|DEL|TDUP`)

// openBatch creates a query for a POST. list is the name of the body's list field.
func (m *module) openBatch(ctx context.Context, c ensembl.Call, list string) (*query, error) {
	q, err := m.open(ctx, c)
	if err != nil || list != "ids" {
		return q, err
	}

	if _, ok := q.species.Database("variation"); !ok {
		return nil, q.lacksVariation()
	}
	return q, nil
}

// list creates a prepared query and returns the elements of a JSON POST.
func (m *module) list(ctx context.Context, c ensembl.Call, field string) (*query, []string, error) {
	q, err := m.openBatch(ctx, c, field)
	if err != nil {
		return nil, nil, err
	}
	if _, ok := c.Body[field]; !ok {
		return nil, nil, ensembl.BadRequest(" Cannot find \"%s\" key in your POST. Please check the format of your "+
			"message against the documentation", field)
	}
	items, _, err := batch.List(c, field, c.Limits.WithDefaults().PostVEP)
	if err != nil {
		return nil, nil, err
	}
	return q, items, m.prepare(ctx, c, q)
}

// post returns the handler of a JSON POST whose variants are in the field list.
func (m *module) post(list string) func(context.Context, ensembl.Call) (ensembl.Answer, error) {
	return func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
		q, items, err := m.list(ctx, c, list)
		if err != nil {
			return ensembl.Answer{}, err
		}
		if list == "ids" && c.PerElement {
			return ensembl.Answer{Elements: q.perElement(items)}, nil
		}

		if err := q.readAll(ctx, items, usualFormat(list)); err != nil {
			return ensembl.Answer{}, err
		}
		return q.respond(ctx)
	}
}

func (m *module) getID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	q, err := m.openBatch(ctx, c, "ids")
	if err != nil {
		return ensembl.Answer{}, err
	}

	name := c.Path["id"]
	if name == "" || name == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("rs_id is a required parameter for this endpoint")
	}
	return m.get(ctx, c, q, name, spelling.ID)
}

func (m *module) getHGVS(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	q, err := m.open(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	name := c.Path["hgvs_notation"]
	if name == "" || name == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("HGVS is a required parameter for this endpoint")
	}
	return m.get(ctx, c, q, name, spelling.HGVS)
}
