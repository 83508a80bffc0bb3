package genetable

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
)

// Product is a sequence that is made of a transcript's exons.
type Product int

const (
	CDNA            Product = iota + 1
	CDS                     // with its stop codon; N pads a partial first codon
	Protein                 // of the canonical translation
	ProteinWithStop         // ends in * if the CDS ends in a stop codon
	UTR5
	UTR3
)

// Sequences reads the sequences of one export's rows. They equal those of package feature, which makes them.
//
// The first request for a transcript loads the models of its whole page, and the first for a gene reads all its bases.
// It keeps one page and one gene. It is not safe for concurrent use, and needs no [Details].
type Sequences struct {
	reader feature.Reader
	models map[int64]*feature.Transcript // of one page, by key
	window window
}

// NewSequences returns a reader for the rows of a database that passes [CheckDNA].
func NewSequences(db *genomedb.Database, a *assembly.Assembly) *Sequences {
	return &Sequences{reader: feature.Reader{DB: db, Assembly: a}, window: window{assembly: a}}
}

// CheckDNA returns a [genomedb.Refusal] if a database has no bases. All its sequences would consist of N.
func CheckDNA(ctx context.Context, db *genomedb.Database) error {
	sequences, err := assembly.Of(ctx, db)
	if err != nil || sequences.HasDNA() {
		return err
	}
	return db.RefuseWithoutDNA()
}

func (s *Sequences) model(ctx context.Context, t *Transcript) (_ *feature.Transcript, err error) {
	if s.models[t.key] == nil {
		s.models, err = s.reader.TranscriptsByKey(ctx, slices.Sorted(maps.Keys(t.page)))
		if err != nil {
			return nil, err
		}
	}

	model := s.models[t.key]
	if model == nil {
		return nil, fmt.Errorf("%s: transcript %s was removed while it was read", s.reader.DB.Name, t.ID)
	}
	return model, nil
}

// Product returns a sequence of a gene's transcript. It is empty if the transcript has no such product.
func (s *Sequences) Product(ctx context.Context, g *Gene, t *Transcript, product Product) ([]byte, error) {
	model, err := s.model(ctx, t)
	if err != nil {
		return nil, err
	}
	maker := s.reader.SequencesOf(func(ctx context.Context, at assembly.Slice) ([]byte, error) {
		if g.isPart && len(g.transcripts) == 1 { // the next row is of a distant gene, so the introns would be wasted
			return s.reader.Assembly.Bases(ctx, at)
		}
		return s.window.append(ctx, nil, at, g.Slice())
	})

	start, end, isCoding := model.Coding()
	switch {
	case product == CDNA:
		return maker.Spliced(ctx, model, false)
	case !isCoding:
		return nil, nil
	case product == CDS:
		return maker.Coding(ctx, model, model.Translation)
	case product == Protein:
		return maker.Protein(ctx, model, model.Translation)
	case product == ProteinWithStop:
		return maker.ProteinWithStop(ctx, model, model.Translation)
	}

	cdna, err := maker.Spliced(ctx, model, false)
	length := int64(len(cdna))
	if product == UTR5 {
		return cdna[:min(start-1, length)], err
	}
	return cdna[min(end, length):], err
}

// Ends are the stretches of the genome at which a sequence begins and ends, each in its reading direction.
type Ends struct{ First, Last assembly.Slice }

// Ends returns those of a transcript's product. ok is false if it has none.
func (s *Sequences) Ends(ctx context.Context, t *Transcript, product Product) (_ Ends, ok bool, err error) {
	model, err := s.model(ctx, t)
	if err != nil {
		return Ends{}, false, err
	}

	var parts []assembly.Slice
	switch product {
	case CDNA:
		for _, exon := range model.Exons {
			parts = append(parts, exon.At)
		}
	case UTR5:
		parts = model.UTR5()
	case UTR3:
		parts = model.UTR3()
	default:
		parts = model.CodingParts()
	}

	if len(parts) == 0 {
		return Ends{}, false, nil
	}
	return Ends{parts[0], parts[len(parts)-1]}, true, nil
}

// CodingEnds returns the outermost ends of the CDS of a gene's loaded transcripts. ok is false if none is coding.
func (s *Sequences) CodingEnds(ctx context.Context, g *Gene) (outer Ends, ok bool, err error) {
	inGene := func(at assembly.Slice) assembly.Span { return g.Slice().Within(at.Start, at.End) }

	for _, t := range g.transcripts {
		ends, isCoding, err := s.Ends(ctx, t, CDS)
		if err != nil {
			return Ends{}, false, err
		}
		if !isCoding {
			continue
		}

		if !ok || inGene(ends.First).Start < inGene(outer.First).Start {
			outer.First = ends.First
		}
		if !ok || inGene(ends.Last).End > inGene(outer.Last).End {
			outer.Last = ends.Last
		}
		ok = true
	}
	return outer, ok, nil
}

// Slice returns the feature's place on the genome.
func (f *Feature) Slice() assembly.Slice {
	return assembly.Slice{On: f.On, Start: f.Start, End: f.End, Strand: int(f.Strand)}
}
