package input

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// A label is what an HGVS name states beside its reference: APP in NM_000484.4(APP):c.2149G>A.

var (
	assemblyName = regexp.MustCompile(
		`(?i)^(?:GRC[a-z]{1,2}\d+|NCBIM?\d\d|hg\d\d|mm\d\d?|b3[678]|hs37d5|(?:T2T-)?CHM13(?:v[\d.]+)?)$`)

	// geneRecord matches a genomic sequence that exists only for one gene, and so belongs to no assembly.
	geneRecord = regexp.MustCompile(`(?i)^(?:NG|LRG)_\d+(?:\.\d+)?$`)
)

// isOurAssembly reports whether a label names the assembly of the genome.
func (r *Reader) isOurAssembly(label string) bool {
	core, _ := r.Data.Species.Database("core")
	names := []string{r.Data.Version, core.MetaFirst("assembly.name"), core.MetaFirst("assembly.accession"),
		core.MetaFirst("assembly.ucsc_alias")}

	common := commonAssemblies(label)
	if len(common) == 1 && slices.Equal(common, commonAssemblies(r.Data.Version)) { // such as CHM13 and T2T-CHM13v2.0
		return true
	}

	stated := refseq.CanonicalAssembly(label)
	return slices.ContainsFunc(names, func(name string) bool { return refseq.CanonicalAssembly(name) == stated })
}

// isAssembly reports whether a label is a well-known assembly, or one that the database knows.
func (r *Reader) isAssembly(label string) bool {
	inDatabase := label != "0" && r.Data.Assembly.SystemNamed("chromosome", label) != nil
	return inDatabase || assemblyName.MatchString(refseq.CanonicalAssembly(label))
}

// findSequence returns the sequence with a name. If name is the accession of that sequence in another assembly, held
// is the name to use for this one.
func (r *Reader) findSequence(ctx context.Context, name string) (on *assembly.Sequence, held string, err error) {
	on, err = r.Data.Assembly.Find(ctx, name, nil)
	if err != nil || (on != nil && on.System.Default) {
		return on, "", err
	}
	if on != nil { // a sequence of an earlier assembly, which the database keeps for /map
		current, err := r.Data.Assembly.Find(ctx, on.Name, nil)
		if current == nil || current.ID == on.ID {
			return on, "", err
		}
		return current, on.Name, err
	}

	stem, version := cutVersion(name)
	chromosome, isChromosome := refseq.In(r.Data.Version, name)
	if isChromosome {
		on, err = r.Data.Assembly.Find(ctx, chromosome.Name, nil)
		if on != nil && !chromosome.Is(name) {
			held = chromosome.Accession
		}
		if on != nil || err != nil {
			return on, held, err
		}
	}

	if version == "" || !strings.Contains(stem, "_") {
		return nil, "", nil
	}
	on, err = r.Data.Assembly.Find(ctx, stem, nil)
	if on == nil || err != nil || IsLRG(on) { // an LRG never changes
		return on, "", err
	}

	held, err = r.Data.Title(ctx, on)
	return on, held, err
}

// sequenceOf returns the sequence of a g. or m. name, and its other labels.
func (r *Reader) sequenceOf(ctx context.Context, in hgvs.Input) (*assembly.Sequence, []string, error) {
	if in.Head != in.Reference {
		on, err := r.Data.Assembly.Find(ctx, in.Head, nil)
		if on != nil || err != nil {
			return on, nil, err
		}
	}

	names := append([]string{in.Reference}, in.Labels...)
	for i, name := range names {
		on, held, err := r.findSequence(ctx, name)
		switch {
		case err != nil:
			return nil, nil, err
		case held != "":
			return nil, nil, invalid("Could not find the sequence '%s'. This server has the assembly %s, with %s. Positions "+
				"differ between the two", name, r.Data.Version, held)
		case on != nil:
			return on, slices.Delete(names, i, i+1), nil
		case geneRecord.MatchString(name): // the positions count on it, whatever else is named
			return nil, nil, r.unknownSequence(name)
		}
	}
	return nil, nil, r.unknownSequence(in.Reference)
}

// checkGenomicLabels compares the labels of a g. or m. name with its place.
func (r *Reader) checkGenomicLabels(ctx context.Context, labels []string, on *assembly.Sequence,
	at effect.Range) (doubts variant.Warnings, err error) {
	for _, label := range labels {
		switch {
		case r.isOurAssembly(label):
			continue
		case r.isAssembly(label) && r.isAssembly(r.Data.Version):
			return nil, contradiction("The name is of the assembly %s, but this server has %s. Convert its positions, or ask "+
				"a server of %[1]s", label, r.Data.Version)
		case r.isAssembly(label):
			doubts.Add(variant.OtherAssembly, "The name is of the assembly %s. It was read on this server's, which is called %s",
				label, r.Data.Version)
			continue
		}

		other, held, err := r.findSequence(ctx, label)
		switch {
		case err != nil:
			return nil, err
		case held != "":
			return nil, contradiction("%s is of another assembly. This server has %s, with %s", label, r.Data.Version, held)
		case other != nil && other.Name != on.Name:
			return nil, contradiction("The name states two sequences, %s and %s. Write one", on.Name, label)
		case other != nil:
			continue
		}

		ref, err := r.lookUpReference(ctx, label)
		switch {
		case err != nil:
			return nil, err
		case len(ref.transcripts) == 0:
			doubts.Add(variant.AmbiguousInput, "This server knows no assembly, sequence or gene called %s, so that was ignored",
				label)
		case !ref.overlaps(on.Name, variant.RangeOf(at.Start-geneFlank, at.End+geneFlank)):
			doubts.Add(variant.AmbiguousInput, "The name states %s, but its position is not near that. The position was used",
				label)
		}
	}
	return doubts, nil
}

// geneFlank is the distance up to which a variant counts as a gene's.
const geneFlank = 5000

// overlaps reports whether one of the transcripts overlaps an interval.
func (ref hgvsReference) overlaps(sequence string, at effect.Range) bool {
	return slices.ContainsFunc(ref.transcripts, func(t annotation.Placed) bool {
		return t.Sequence == sequence && t.Start <= at.End && t.End >= at.Start
	})
}

// checkLabels compares what a c., n. or p. name states about its reference with the transcript t.
func (r *Reader) checkLabels(ctx context.Context, ref hgvsReference, t annotation.Placed) (variant.Warnings, error) {
	doubts := ref.substitution(t)

	for _, label := range ref.labels {
		partOfSymbol := strings.Contains(t.Symbol, "(") && strings.Contains(t.Symbol, label)
		if isGene(label, t) || partOfSymbol || r.isOurAssembly(label) || geneRecord.MatchString(label) {
			continue
		}

		on, held, err := r.findSequence(ctx, label)
		switch {
		case err != nil:
			return nil, err
		case on != nil && on.Name != t.Sequence:
			return nil, contradiction("The name states %s, but %s is on the sequence %s", label, ref.name, t.Sequence)
		case held != "" || r.isAssembly(label):
			doubts.Add(variant.OtherAssembly,
				"The name states %s, but this server has the assembly %s. The name was counted on %s "+
					"there", label, r.Data.Version, t.ID)
		case on == nil:
			err = r.checkGeneLabel(ctx, label, ref, t, &doubts)
		}
		if err != nil {
			return nil, err
		}
	}
	return doubts, nil
}

// checkGeneLabel checks a label that is not a sequence or an assembly, nor the gene of t by its symbol or ID.
func (r *Reader) checkGeneLabel(ctx context.Context, label string, ref hgvsReference, t annotation.Placed,
	doubts *variant.Warnings) error {
	other, err := r.lookUpReference(ctx, label)
	if err != nil {
		return err
	}

	known := len(other.transcripts) > 0
	includes := slices.ContainsFunc(other.transcripts, func(u annotation.Placed) bool { return u.ID == t.ID })
	crossReferenced := slices.Contains(t.RefSeq, label)

	switch {
	case includes || crossReferenced:
	case known && !other.overlaps(t.Sequence, t.Range):
		return contradiction("The name states %s and %s, which are of different genes. Correct one of them", label, ref.name)
	case known && other.gene && t.Symbol == "": // a transcript of the RefSeq set can lack a symbol
	case known:
		doubts.Add(variant.OtherTranscript,
			"The name also states %s, which is not the same transcript or gene. It was counted on %s",
			label, t.ID)
	default:
		doubts.Add(variant.OtherTranscript, "The name also states %s, which this server does not know. It was counted on %s",
			label,
			t.ID)
	}
	return nil
}
