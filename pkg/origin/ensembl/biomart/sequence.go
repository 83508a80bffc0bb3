package biomart

import (
	"context"
	"math"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// The filters that set the length of a sequence's flanks.
const (
	upstreamFlank   = "upstream_flank"
	downstreamFlank = "downstream_flank"
)

// longestFlank limits the value of each, in bases.
const longestFlank = 1_000_000

// sequenceKind is an attribute that holds a sequence.
type sequenceKind struct {
	name, display, description string
	level                      level

	// product is what the sequence is made of. Without one, it is the stretch of the genome that the feature covers.
	// A gene's CDS reaches from the first to the last coding base of its transcripts.
	product genetable.Product
	// onlyFlank leaves out the sequence itself.
	onlyFlank bool
}

var sequenceKinds = []sequenceKind{
	{name: "transcript_exon_intron", display: "Unspliced (Transcript)", level: transcriptLevel,
		description: "Bases of the transcript with its introns"},
	{name: "gene_exon_intron", display: "Unspliced (Gene)", level: geneLevel,
		description: "Bases of the gene with its introns"},

	{name: "transcript_flank", display: "Flank (Transcript)", level: transcriptLevel, onlyFlank: true,
		description: "Bases before or after the transcript"},
	{name: "gene_flank", display: "Flank (Gene)", level: geneLevel, onlyFlank: true,
		description: "Bases before or after the gene"},
	{name: "coding_transcript_flank", display: "Flank-coding region (Transcript)", level: transcriptLevel,
		product: genetable.CDS, onlyFlank: true,
		description: "Bases of the genome before or after the CDS of the transcript"},
	{name: "coding_gene_flank", display: "Flank-coding region (Gene)", level: geneLevel,
		product: genetable.CDS, onlyFlank: true,
		description: "Bases of the genome before the first or after the last coding base of the gene"},

	{name: "5utr", display: "5' UTR", level: transcriptLevel, product: genetable.UTR5,
		description: "Bases of the spliced transcript before its CDS"},
	{name: "3utr", display: "3' UTR", level: transcriptLevel, product: genetable.UTR3,
		description: "Bases of the spliced transcript after its CDS"},
	{name: "gene_exon", display: "Exon sequences", level: exonLevel,
		description: "Bases of each exon of the gene"},
	{name: "cdna", display: "cDNA sequences", level: transcriptLevel, product: genetable.CDNA,
		description: "Bases of the spliced transcript"},
	{name: "coding", display: "Coding sequence", level: transcriptLevel, product: genetable.CDS,
		description: "Coding bases of the transcript, with the stop codon"},
	{name: "peptide", display: "Peptide", level: transcriptLevel, product: genetable.ProteinWithStop,
		description: "Amino acids of the protein, with * for the stop codon"},
}

// declareSequences adds the sequences and the filters for their flanks.
func declareSequences(_ context.Context, s *schema) error {
	for _, kind := range sequenceKinds {
		a := &attribute{name: kind.name, display: kind.display, description: kind.description, pages: sequencePage,
			provider: provider{level: kind.level, check: checkDNA}, sequence: kind.open}
		if kind.level == geneLevel && kind.product != 0 {
			a.details = genetable.GeneTranscripts
		}
		if kind.product != 0 && kind.product != genetable.CDNA {
			a.provider = a.withCheck(s.needs(datakind.Proteins))
		}
		s.attributes = append(s.attributes, a)
	}

	for _, flank := range []struct{ name, description string }{
		{upstreamFlank, "Number of bases to give before a sequence"},
		{downstreamFlank, "Number of bases to give after a sequence"},
	} {
		s.attributes = append(s.attributes, &attribute{name: flank.name, display: flank.name,
			description: flank.description, pages: sequencePage, pointer: true})
		s.filters = append(s.filters, &filter{name: flank.name, display: flank.name, description: flank.description,
			kind: textFilter, setting: true})
	}
	return nil
}

func checkDNA(ctx context.Context, d *dataset) error {
	return genetable.CheckDNA(ctx, d.species.Core())
}

// sequences reads one kind of sequence for one run of a query.
type sequences struct {
	sequenceKind
	from                 *genetable.Sequences
	upstream, downstream int64
}

func (k sequenceKind) open(ctx context.Context, d *dataset, settings map[string][]string) (sequenceReader, error) {
	upstream, err := flankLength(upstreamFlank, settings[upstreamFlank])
	if err != nil {
		return nil, err
	}
	downstream, err := flankLength(downstreamFlank, settings[downstreamFlank])
	if err != nil {
		return nil, err
	}

	hasFlank := upstream > 0 || downstream > 0
	switch {
	case k.onlyFlank && !hasFlank:
		return nil, ensembl.BadRequest("Attribute %s needs the filter upstream_flank or downstream_flank, with a "+
			"number of bases", k.name)
	case k.onlyFlank && upstream > 0 && downstream > 0:
		return nil, ensembl.BadRequest("Attribute %s takes upstream_flank or downstream_flank, but not both. Send a "+
			"query for each", k.name)
	case k.product == genetable.ProteinWithStop && hasFlank:
		return nil, ensembl.BadRequest("Attribute %s has no flanks. Remove upstream_flank and downstream_flank, or ask "+
			"for the attribute coding", k.name)
	}

	core := d.species.Core()
	a, err := assembly.Of(ctx, core)
	if err != nil {
		return nil, err
	}
	return &sequences{k, genetable.NewSequences(core, a), upstream, downstream}, nil
}

// flankLength reads the values of a flank's filter. R writes 100000 as 1e+05.
func flankLength(name string, values []string) (int64, error) {
	text := strings.TrimSpace(strings.Join(values, ","))
	if text == "" {
		return 0, nil
	}

	bases, err := strconv.ParseFloat(text, 64)
	isWhole := err == nil && bases == math.Trunc(bases)
	if !isWhole || bases < 0 || bases > longestFlank {
		return 0, ensembl.BadRequest("Filter %s is '%.100s'. Write one number of bases from 0 to %d, without commas",
			name, text, longestFlank)
	}
	return int64(bases), nil
}

func (s *sequences) appendSequence(ctx context.Context, b []byte, r *row) ([]byte, error) {
	if s.upstream == 0 && s.downstream == 0 {
		return s.appendMiddle(ctx, b, r)
	}

	ends, exists, err := s.ends(ctx, r)
	if !exists || err != nil {
		return b, err
	}

	b, err = s.from.AppendUpstream(ctx, b, ends.First, s.upstream)
	if err != nil {
		return nil, err
	}
	b, err = s.appendMiddle(ctx, b, r)
	if err != nil {
		return nil, err
	}
	return s.from.AppendDownstream(ctx, b, ends.Last, s.downstream)
}

// appendMiddle appends what lies between the flanks.
func (s *sequences) appendMiddle(ctx context.Context, b []byte, r *row) ([]byte, error) {
	switch {
	case s.onlyFlank:
		return b, nil
	case s.product == 0:
		return s.from.AppendBases(ctx, b, r.gene, s.place(r))
	}

	letters, err := s.from.Product(ctx, r.gene, r.transcript, s.product)
	return append(b, letters...), err
}

// ends returns the places beside which the flanks lie. exists is false if the row has no such sequence.
func (s *sequences) ends(ctx context.Context, r *row) (_ genetable.Ends, exists bool, err error) {
	switch {
	case s.product == 0:
		return genetable.Ends{First: s.place(r), Last: s.place(r)}, true, nil
	case s.level == geneLevel:
		return s.from.CodingEnds(ctx, r.gene)
	}
	return s.from.Ends(ctx, r.transcript, s.product)
}

// place returns the stretch of the genome that the row's feature covers.
func (s *sequences) place(r *row) assembly.Slice {
	switch s.level {
	case geneLevel:
		return r.gene.Slice()
	case transcriptLevel:
		return r.transcript.Slice()
	}
	return r.exon.Slice()
}
