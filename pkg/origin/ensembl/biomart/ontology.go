package biomart

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/genome/reader/ontology"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

// The external databases of GO terms.
const (
	geneOntology = "GO"
	goSlim       = "goslim_goa"
)

// annotation is a GO term of a feature, with one of its evidence codes.
type annotation struct {
	*genetable.Xref
	evidence string
}

// annotationReader gives a feature a record for each term and evidence code. As in Ensembl's build, it leaves out the
// terms that a feature is said NOT to have.
type annotationReader struct {
	database    string
	annotations []annotation
}

func (a *annotationReader) load(context.Context, []*genetable.Gene) error { return nil }

func (a *annotationReader) appendRecords(records []any, r *row) []any {
	a.annotations = a.annotations[:0]

	terms := r.gene.XrefsOf(r.transcript, a.database)
	for i := range terms {
		if len(terms[i].Evidence) == 0 && !terms[i].Negated {
			a.annotations = append(a.annotations, annotation{&terms[i], ""})
		}
		for _, code := range terms[i].Evidence {
			a.annotations = append(a.annotations, annotation{&terms[i], code})
		}
	}

	for i := range a.annotations {
		records = append(records, &a.annotations[i])
	}
	return records
}

func annotationOf(r *row) *annotation { return r.record.(*annotation) }

// termNames holds the Gene Ontology for one request. Only the checks of the attributes that need it open it.
type termNames struct{ all *ontology.GO }

func (t *termNames) open(ctx context.Context, d *dataset) (err error) {
	t.all, err = ontology.OpenGO(ctx, d.genome)
	return err
}

// of returns the zero value if the ontology is not loaded or lacks the row's term.
func (t *termNames) of(r *row) (term ontology.GOTerm) {
	if t.all != nil {
		term, _ = t.all.Term(annotationOf(r).Accession)
	}
	return term
}

// withCheck returns a provider with a further check, which runs if its own has passed.
func (source provider) withCheck(further check) provider {
	own := source.check

	source.check = func(ctx context.Context, d *dataset) (err error) {
		if own != nil {
			err = own(ctx, d)
		}
		if err == nil && further != nil {
			err = further(ctx, d)
		}
		return err
	}
	return source
}

func declareOntology(_ context.Context, s *schema) error {
	s.declareTerms()
	s.declareTermFilters()

	slim := s.recordsOf(goSlim)
	accession := s.add("goslim_goa_accession", "GOSlim GOA Accession(s)", "Accession of a broad GO term", featurePage,
		slim, accessionPart.cell)
	s.add("goslim_goa_description", "GOSlim GOA Description", "Name of a broad GO term", featurePage,
		s.withPart(slim, goSlim, descriptionPart), descriptionPart.cell)

	s.addIDFilter(&attribute{name: goSlim, provider: slim, cell: accession.cell}, "GOSlim GOA ID(s)",
		genetable.ByAccession, goSlim)
	s.addPresenceFilter("with_goslim_goa", "With GOSlim GOA ID(s)", slim)
	return nil
}

// declareTerms declares the columns of GO terms, and the filter that restricts them.
func (s *schema) declareTerms() {
	loaded, _ := s.summary.Database(geneOntology)
	annotations := s.recordsOf(geneOntology)
	annotations.details |= genetable.XrefNegation
	annotations.table.open = func(context.Context, *dataset) (sideReader, error) {
		return &annotationReader{database: loaded.Name}, nil
	}

	var terms termNames
	described := annotations.withCheck(terms.open)

	// Ensembl's cross-references have the names too, so those do without the ontology.
	inXrefs := s.withPart(annotations, geneOntology, descriptionPart)
	named := annotations.withCheck(func(ctx context.Context, d *dataset) error {
		// The names must not change when another query downloads the ontology.
		if d.loadsOnDemand() && inXrefs.check(ctx, d) == nil {
			return nil
		}

		err := terms.open(ctx, d)
		if isUsageError(err) && inXrefs.check(ctx, d) == nil {
			return nil
		}
		return err
	})
	named.details = inXrefs.details

	s.add("go_id", "GO term accession", "Accession of a term of the Gene Ontology", featurePage, annotations,
		textCell(func(r *row) string { return annotationOf(r).Accession }))
	s.add("name_1006", "GO term name", "Name of the term", featurePage, named,
		textCell(func(r *row) string { return cmp.Or(terms.of(r).Name, annotationOf(r).Description) }))
	s.add("definition_1006", "GO term definition", "Definition of the term", featurePage, described,
		textCell(func(r *row) string { return terms.of(r).Definition }))
	s.add("namespace_1003", "GO domain", "biological_process, cellular_component or molecular_function", featurePage,
		described, textCell(func(r *row) string { return terms.of(r).Namespace }))

	codes := annotations.withCheck(s.needsPart(datakind.EvidenceCodes, s.summary.Evidence,
		"evidence codes for the GO terms", advice.Data.NoEvidenceCodes))
	codes.details |= genetable.XrefEvidence
	evidence := s.add("go_linkage_type", "GO term evidence code", "Kind of evidence for the term, such as IEA",
		featurePage, codes, textCell(func(r *row) string { return annotationOf(r).evidence }))

	byCode := s.addListFilter("go_evidence_code", "GO Evidence code", evidence)
	byCode.operators = "=,in"
	byCode.options = func(ctx context.Context, d *dataset) ([]string, error) {
		return holdings.EvidenceCodes(ctx, d.species.Core(), d.loadsOnDemand())
	}
}

// declareTermFilters declares the filters by term. As at Ensembl, they read another side table than the columns, which
// therefore show all terms of the features that pass.
func (s *schema) declareTermFilters() {
	terms := s.recordsOf(geneOntology)
	s.addIDFilter(&attribute{name: "go", provider: terms, cell: accessionPart.cell}, "GO ID(s)", genetable.ByAccession,
		geneOntology)
	s.addPresenceFilter("with_go", "With GO ID(s)", terms)

	for _, f := range []*filter{
		{name: "go_parent_term", display: "Parent term accession", kind: listFilter,
			description: "Keeps the features that have the GO term with this accession, or a term below it"},
		{name: "go_parent_name", display: "Parent term name", kind: textFilter,
			description: "Keeps the features that have the GO term with this name, or a term below it"},
	} {
		f.provider = s.recordsOf(geneOntology).withCheck(new(termNames).open)
		f.details |= genetable.XrefEvidence

		f.test = func(ctx context.Context, d *dataset, parents []string) (condition, error) {
			accessions, err := withDescendants(ctx, d, parents)
			isBelow := equalsAny(accessionPart.cell, accessions)
			return func(r *row) bool { return !r.record.(*genetable.Xref).Negated && isBelow(r) }, err
		}
		f.choose = func(ctx context.Context, d *dataset, parents []string, _ map[string][]string) (*genetable.Choice, error) {
			accessions, err := withDescendants(ctx, d, parents)
			if err != nil {
				return nil, err
			}
			return genetable.Choose(ctx, d.species.Core(), genetable.ByAccession, geneOntology, accessions)
		}
		s.filters = append(s.filters, f)
	}
}

// withDescendants returns the accessions of some terms and of all below them.
func withDescendants(ctx context.Context, d *dataset, parents []string) ([]string, error) {
	all, err := ontology.OpenGO(ctx, d.genome)
	if err != nil {
		return nil, err
	}

	return all.WithDescendants(ctx, rejoined(parents))
}

// rejoined returns some values, and the names that they may have been. Many names of terms contain commas, at which a
// query's values are split and then sorted.
func rejoined(values []string) []string {
	const mostPieces = 5
	if len(values) > mostPieces {
		return values
	}

	var names []string
	for i, first := range values {
		names = append(names, first)

		for _, rest := range rejoined(slices.Delete(slices.Clone(values), i, i+1)) {
			names = append(names, first+","+rest, first+", "+rest)
		}
	}
	return names
}
