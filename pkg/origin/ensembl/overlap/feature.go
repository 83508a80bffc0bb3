package overlap

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// Feature is a feature in a response. JSON, XML and GFF3 all derive from its Fields method.
type Feature interface {
	// Place returns the feature's location.
	Place() *Place
	// Fields writes the feature's fields. Declare each in pkg/origin/describe/schemas/overlap.yaml.
	Fields(*Fields)
	// Term returns the feature's GFF3 type.
	Term() Term
	// Label returns the feature's BED name.
	Label() string
}

// Place is the location of a feature.
type Place struct {
	Sequence   *assembly.Sequence
	Start, End int64 // on the sequence
	Strand     int   // relative to the requested slice
	Reading    int   // strand of that slice
	// Circle is the length of a circular sequence if the feature spans its origin. GFF3 and BED add it to End.
	Circle int64
}

// OnSequence returns the strand relative to the sequence.
func (p *Place) OnSequence() int { return p.Strand * p.Reading }

// fields writes the location fields.
func (p *Place) fields(f *Fields) {
	f.Int("start", p.Start)
	f.Int("end", p.End)
	f.Int("strand", int64(p.Strand))
	f.Text("seq_region_name", p.Sequence.Name)
	f.Text("assembly_name", p.Sequence.System.Version)
}

// Term holds a feature's GFF3-only properties.
type Term struct {
	Name   string // column 3: a Sequence Ontology term
	Source string // column 2 if there is no "source" field; "" means the server's default
	// NoSource leaves column 2 empty, as the Perl server does for objects that it does not treat as features.
	NoSource bool
	// Prefix precedes the value of "id". The default is Name and a colon. If IDIsName is set, the ID is written as the
	// Name attribute instead.
	Prefix   string
	IDIsName bool
	// Parent precedes the value of "Parent".
	Parent string
}

// featureFinder finds the features of one type on a query's slice, in the Perl server's order.
type featureFinder func(context.Context, *query) (features, error)

// listed adapts a function that returns all features at once. Use it for types that always fit in memory.
func listed(find func(context.Context, *query) ([]Feature, error)) featureFinder {
	return func(ctx context.Context, q *query) (features, error) {
		list, err := find(ctx, q)
		if err != nil {
			return nil, err
		}
		return func(_ context.Context, yield func(Feature) error) error {
			for _, f := range list {
				if err := yield(f); err != nil {
					return err
				}
			}
			return nil
		}, nil
	}
}

// query is the request that a source receives.
type query struct {
	ensembl.Call
	Species *genomedb.Species
	Core    *feature.Reader // reads the slice's database
	Slice   assembly.Slice
	finder  *feature.Finder
	genes   *database.Cache
}

// GFF3 reports whether the response format is GFF3, in which some features have different fields.
func (q *query) GFF3() bool { return q.Format == apispec.GFF3 }

// BED reports whether the response format is BED.
func (q *query) BED() bool { return q.Format == apispec.BED }
