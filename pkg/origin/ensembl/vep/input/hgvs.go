package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// invalid is the error of a name that cannot be resolved.
func invalid(format string, args ...any) error {
	return &hgvs.Error{Sentence: fmt.Sprintf(format, args...)}
}

// contradiction is the error of a name that disagrees with itself or with the genome.
func contradiction(format string, args ...any) error {
	return &hgvs.Error{Sentence: fmt.Sprintf(format, args...), Contradiction: true}
}

// notations adds variants given in HGVS notation.
func (r *Reader) notations(ctx context.Context, names []string) error {
	for _, text := range names {
		text = echoed(text)
		if text == "" {
			continue
		}

		r.ofName = variant.NoEvidence
		found, err := r.notation(ctx, text)
		why, isWrongName := errors.AsType[*hgvs.Error](err)
		unloaded, isUnloaded := errors.AsType[unloadedName](err)

		switch {
		case isWrongName && why.Contradiction:
			r.refuse(&variant.Variant{Input: text}, "%s", why.Sentence).Evidence = r.ofName
		case isUnloaded:
			genomedb.TraceOf(ctx).Miss(text)
			r.KeepPlace(text, cmp.Or(unloaded.lack, ensembl.BadRequest("%s", why.Sentence)))
		case isWrongName:
			genomedb.TraceOf(ctx).Miss(text)
			reason := ensembl.BadRequest("Unable to parse HGVS notation '%s': %s", text, why.Sentence)
			r.KeepPlace(text, reason).Evidence = r.ofName
		case err != nil:
			return err
		}

		for _, v := range found {
			r.Add(v)
		}
	}
	return nil
}

// echoed returns a name as the response repeats it. Like the Perl server, it removes white space, unless that has a
// meaning.
func echoed(text string) string {
	text = strings.TrimSpace(text)
	compact := strings.Join(strings.Fields(text), "")
	if compact == text || !strings.Contains(text, ":") {
		return text
	}

	meaning := func(text string) string {
		in, err := hgvs.Read(text)
		in.Text, in.Protein.Text = "", ""
		return fmt.Sprintf("%#v %v", in, err == nil)
	}
	if meaning(compact) == meaning(text) {
		return compact
	}
	return text
}

// notation resolves an HGVS name to one variant, or to several with ambiguous_hgvs. An invalid name yields a
// [*hgvs.Error].
func (r *Reader) notation(ctx context.Context, text string) ([]*variant.Variant, error) {
	in, err := hgvs.Read(text)
	if err != nil {
		return nil, err
	}

	if isOnSequence(in) {
		return r.onSequence(ctx, in)
	}

	ref, err := r.referenceOf(ctx, in)
	if err != nil {
		return nil, err
	}

	in.Reference = ref.name
	return r.onGenes(ctx, in, ref)
}

// isOnSequence reports whether a name counts on a sequence of the genome, and not on a transcript or protein.
func isOnSequence(in hgvs.Input) bool { return in.Numbering == 'g' || in.Numbering == 'm' }

// onSequence resolves a g. or m. name.
func (r *Reader) onSequence(ctx context.Context, in hgvs.Input) ([]*variant.Variant, error) {
	// Resolving the name would need the bases of the input's assembly.
	if r.Data.Lift != nil && in.Numbering == 'g' {
		return nil, contradiction("%s", errGenomicName.Message)
	}

	on, labels, err := r.sequenceOf(ctx, in)
	if err != nil {
		return nil, err
	}

	// On a chromosome, m. is only a misspelt g.
	if r.Data.Lift != nil && !assembly.IsMitochondrion(on.Name) {
		return nil, contradiction("%s", errGenomicName.Message)
	}

	doubts, err := r.checkGenomicLabels(ctx, labels, on, variant.RangeOf(in.Start.Base, in.End.Base))
	if err != nil {
		return nil, err
	}

	bases := source.NewWindow(ctx, r.Data.Source, on.Name)
	r.ofName = evidenceOf(in, on, bases)

	found, err := effect.Resolve(in.Name, bases)
	if bases.Err != nil || err != nil {
		return nil, cmp.Or(bases.Err, err)
	}
	if reachesPastEnd(in.Name, found.Variant, 1, on) {
		return nil, contradiction("%s has %d bases in %s. Write a position before its end", on.Name, on.Length,
			r.Data.Version)
	}

	v := r.located(in.Text, on.Name, 1, found, doubts)
	v.Evidence = r.ofName
	if err := r.warnOfCopiedExon(ctx, in.Name, v, found.Variant); err != nil {
		return nil, err
	}
	return []*variant.Variant{v}, r.checkProteinNearby(ctx, in.Protein, v, found.Variant, bases)
}

// evidenceOf compares the bases that a g. name states with the genome's.
func evidenceOf(in hgvs.Input, on *assembly.Sequence, bases *source.Window) variant.Evidence {
	// The mitochondrion of an m. name and an LRG are the same in all assemblies.
	if in.Numbering != 'g' || IsLRG(on) {
		return variant.NoEvidence
	}

	start, end := in.Start.Base, in.Start.Base+len(in.Ref)-1
	if !variant.IsACGT(in.Ref) || start < 1 || int64(end) > on.Length {
		return evidenceOfStart(start, on)
	}

	if basesAt(bases, start, len(in.Ref)) == in.Ref {
		return variant.RefFits
	}
	return misfitAt(bases, start, in.Ref, in.Alt)
}

// reachesPastEnd reports whether a name covers positions after the last base of its sequence. Package effect cannot
// tell, because it does not know the length.
func reachesPastEnd(name hgvs.Name, found effect.Variant, strand int, on *assembly.Sequence) bool {
	end := found.End
	if name.Type == hgvs.Duplication && strand > 0 { // the copy is inserted before the original
		end += len(found.Alt)
	}
	return int64(end) > on.Length
}

// onTranscripts resolves a c., n. or p. name on the first transcript that matches. With ambiguous_hgvs it uses all
// transcripts, in genomic order, and returns each allele once.
func (r *Reader) onTranscripts(ctx context.Context, in hgvs.Input, ref hgvsReference) ([]*variant.Variant, error) {
	transcripts := ref.transcripts
	switch {
	case r.Options.AmbiguousHGVS:
		transcripts = byPlace(slices.SortedFunc(slices.Values(transcripts), func(a, b annotation.Placed) int {
			return a.Key - b.Key
		}))
	case in.Numbering != 'p':
		transcripts = transcripts[:1]
	}

	var list []*variant.Variant
	reasons := map[*annotation.Transcript]*hgvs.Error{}
	for _, t := range transcripts {
		found, err := r.onOneTranscript(ctx, in, &ref, t)
		why, isWrongName := errors.AsType[*hgvs.Error](err)

		switch {
		case isWrongName:
			reasons[t.Transcript] = why
		case err != nil:
			return nil, err
		case !r.Options.AmbiguousHGVS:
			return found, nil
		default:
			list = append(list, found...)
		}
	}

	if len(list) > 0 {
		return r.distinctAlleles(ctx, list)
	}

	// The reason is that of the most preferred transcript whose protein is long enough.
	telling := ref.transcripts[0]
	if in.Numbering == 'p' {
		hasPosition := func(t annotation.Placed) bool { return t.Protein != "" && in.Start.Base <= len(t.Protein)+1 }
		telling = ref.transcripts[max(slices.IndexFunc(ref.transcripts, hasPosition), 0)]
	}
	return nil, ref.explain(reasons[telling.Transcript], telling)
}

// onOneTranscript returns the variants of a name on one of the transcripts of ref. There is at least one.
func (r *Reader) onOneTranscript(ctx context.Context, in hgvs.Input, ref *hgvsReference,
	t annotation.Placed) (list []*variant.Variant, err error) {
	doubts, err := r.checkLabels(ctx, *ref, t)
	if err != nil {
		return nil, err
	}

	doubts.AddModelWarnings(t.Transcript,
		variant.ModelUse{Numbers: true, Coding: in.Numbering == 'c', Protein: in.Numbering == 'p'})

	bases := source.NewWindow(ctx, r.Data.Source, t.Sequence)
	var found []effect.Located
	if in.Numbering == 'p' {
		found, err = r.locateProtein(in, ref, t, bases)
	} else {
		found, err = locateBases(in, ref.gene, t, bases)
	}
	if bases.Err != nil || err != nil {
		return nil, cmp.Or(bases.Err, err)
	}

	on, err := r.Data.Assembly.Find(ctx, t.Sequence, nil)
	if err != nil {
		return nil, err
	}

	for _, f := range found {
		if on != nil && reachesPastEnd(in.Name, f.Variant, t.Strand, on) {
			return nil, contradiction("The name reaches past the end of the sequence of %s", t.ID)
		}

		v := r.located(in.Text, t.Sequence, t.Strand, f, doubts)
		if r.Options.NamesOnly && ref.gene && !ensemblAccession.MatchString(ref.name) { // as the Perl server does
			v.Warn(variant.AmbiguousInput, "Possible invalid use of gene or protein identifier '%s' as HGVS reference; "+
				"%s may resolve to multiple genomic locations", ref.name, in.Text)
		}

		if err := r.warnOfCopiedExon(ctx, in.Name, v, f.Variant); err != nil {
			return nil, err
		}
		if err := checkProtein(in.Protein, v, f.Variant, t.Transcript, bases); err != nil {
			return nil, cmp.Or(bases.Err, err)
		}
		list = append(list, v)
	}
	return list, bases.Err
}

// locateBases resolves a c. or n. name. chosen means that the name has a gene in place of the transcript.
func locateBases(in hgvs.Input, chosen bool, t annotation.Placed, bases *source.Window) ([]effect.Located, error) {
	// With a gene, the Perl server counts both numberings in the one that the chosen transcript has.
	name := in.Name
	if chosen && t.CodingStart > 0 {
		name.Numbering = 'c'
	}

	found, err := t.Resolve(name, bases)
	if found.Misfit != "" && chosen {
		return nil, contradiction("%s. The name may be of another transcript of the gene: write its ID", found.Misfit)
	}
	if found.Misfit != "" {
		return nil, contradiction("%s", found.Misfit)
	}
	return []effect.Located{found}, err
}

// located builds the variant of a resolved name, with the warnings about its reference and its own.
func (r *Reader) located(text, sequence string, strand int, found effect.Located,
	doubts variant.Warnings) *variant.Variant {
	var v *variant.Variant
	if class, structural := structuralClasses[found.Kind]; structural {
		v = &variant.Variant{Input: text, Name: text, Sequence: sequence, Strand: 1, Range: found.Range, Stored: true,
			Class: class}
		v.SetStructural()
	} else {
		v = r.named(text, sequence, strand, found.Variant)
	}

	v.Warnings = doubts
	if found.Ambiguity != "" {
		v.Warn(variant.AmbiguousInput, "%s", found.Ambiguity)
	}
	if found.Mismatch != "" {
		v.Warn(variant.RefMismatch, "%s", found.Mismatch)
	}
	return v
}

// warnOfCopiedExon warns if a duplication repeats a whole exon within a transcript. Its variant is an insertion into an
// intron, whose consequences do not show that the copy is spliced in.
func (r *Reader) warnOfCopiedExon(ctx context.Context, name hgvs.Name, v *variant.Variant,
	inserted effect.Variant) error {
	const shortest = 20 // an exon with both its splice sites is longer; most names need no query
	if name.Type != hgvs.Duplication || len(inserted.Alt) < shortest || r.Options.NamesOnly {
		return nil
	}

	original := variant.RangeOf(inserted.Start, inserted.Start+len(inserted.Alt)-1)
	if v.Strand < 0 {
		original = variant.RangeOf(inserted.Start-len(inserted.Alt), inserted.End)
	}

	transcripts, err := r.Data.Source.Transcripts(ctx, v.Sequence, original.Start, original.End)
	if err != nil {
		return err
	}

	isCopied := func(exon effect.Range) bool { return original.Start < exon.Start && exon.End < original.End }
	for _, t := range transcripts {
		within := t.Start <= original.Start && original.End <= t.End
		if within && r.Filter.Wants(t) && slices.ContainsFunc(t.Exons, isCopied) {
			v.Warn(variant.AmbiguousInput,
				"The name duplicates a whole exon of %s, but the consequences are those of inserting the "+
					"copy. For those of the duplicated exons, ask for the region %s:%d-%d with the allele DUP", t.ID, v.Sequence,
				original.Start, original.End)
			break
		}
	}
	return nil
}

// structuralClasses are the classes of names that are too long to be spelled out.
var structuralClasses = map[effect.Kind]string{
	effect.Deletion: "deletion", effect.TandemDuplication: "tandem_duplication", effect.Inversion: "inversion",
}

// byPlace returns the transcripts sorted by position, which is the Perl server's order for ambiguous names.
func byPlace(transcripts []annotation.Placed) []annotation.Placed {
	return slices.SortedStableFunc(slices.Values(transcripts), func(a, b annotation.Placed) int {
		return cmp.Or(a.Start-b.Start, a.End-b.End)
	})
}

// named builds a variant from a resolved name, with its alleles on the given strand.
func (r *Reader) named(text, sequence string, strand int, found effect.Variant) *variant.Variant {
	turn := func(bases string) string {
		if strand < 0 {
			bases = string(bio.ReverseComplement([]byte(bases)))
		}
		return variant.OrDash(bases)
	}
	v := &variant.Variant{Input: text, Name: text, Sequence: sequence, Strand: strand, Range: found.Range, Stored: true,
		Alleles: turn(found.Ref) + "/" + turn(found.Alt)}
	v.SetAlleles(v.Alleles, r.Options.Minimal)
	return v
}
