package input

import (
	"context"
	"errors"
	"strconv"

	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file lifts variants from another assembly. The server lacks that assembly's bases, so a variant is lifted only
// if all this holds:
//
//  1. It is small, and states its reference allele.
//  2. That allele lies in one aligned block, and in no other.
//  3. The loaded genome has that allele at the new place.
//  4. The whole repeat around an indel lies in that block, with both flanks.
//
// IDs and names on transcripts have no position to lift. Nor has a mitochondrion to which the header gives the genome's
// length, because assemblies share that sequence.

// AssemblyParam is the parameter that names the assembly of a stream's positions.
const AssemblyParam = "input_assembly"

// notLifted returns the error of a variant that cannot be lifted exactly.
func notLifted(format string, args ...any) *ensembl.Error {
	return ensembl.BadRequest("Not lifted: "+format, args...)
}

var (
	errNotLiftable = notLifted("only a small variant with its reference allele can be lifted. Write it as " +
		"chromosome-position-REF-ALT, or give its ID or its name on a transcript")
	errGenomicName = notLifted("a g. name cannot be lifted. Write the variant as chromosome-position-REF-ALT, or give " +
		"its ID or its name on a transcript")
	errUnknownStart = notLifted("the third column may be an ID, or the end of a row that counts from 0. Write . in " +
		"its place, and count the position from 1")
	errMitochondrion = notLifted("an assembly can have two mitochondrial sequences, as hg19 has. If the position " +
		"is that of this genome, write the variant as in m.3243A>G, or give the sequence's length in a line ##contig")
)

// needsLift reports whether the input's positions on a sequence are those of another assembly.
func (r *Reader) needsLift(sequence string) bool {
	if r.Data.Lift == nil {
		return false
	}
	return !r.Options.SharesMitochondrion || !assembly.IsMitochondrion(sequence)
}

// SharesMitochondrion reports whether a header gives its mitochondrion the length of the genome's.
func SharesMitochondrion(ctx context.Context, data *source.Data, h *varfile.Header) (isShared bool, _ error) {
	for c := range h.Contigs() {
		if !assembly.IsMitochondrion(c.Name) {
			continue
		}

		on, err := data.Unambiguous(ctx, c.Name)
		if on == nil || on.Length != c.Length {
			return false, err
		}
		isShared = true
	}
	return isShared, nil
}

// lift moves a variant onto the loaded assembly, and checks it against the genome. If there is any doubt, the variant
// becomes unsupported. It is not dropped, because a wrong reference allele counts for the [AssemblyChecker].
func (r *Reader) lift(ctx context.Context, v *variant.Variant) error {
	err := r.tryLift(ctx, v)
	if refusal, ok := errors.AsType[*ensembl.Error](err); ok {
		v.Unsupported = refusal.Message
		v.Misfit, v.Warnings = "", nil // the refusal says the same
		return nil
	}
	return err
}

func (r *Reader) tryLift(ctx context.Context, v *variant.Variant) error {
	from, err := r.statedSlice(ctx, v)
	if err != nil {
		return err
	}
	to, err := r.liftSlice(ctx, from)
	if err != nil {
		return err
	}

	v.Lift(from, to)
	if err := r.checkLiftedRef(ctx, v, to); err != nil {
		return err
	}
	return r.checkLiftedRepeats(ctx, v, from, to)
}

// statedSlice returns the place of a variant's reference allele on the input's assembly.
func (r *Reader) statedSlice(ctx context.Context, v *variant.Variant) (assembly.Slice, error) {
	ref := v.Stated

	switch {
	case v.Structural:
		return assembly.Slice{}, errNotLiftable
	case ref.MayCountFromZero:
		return assembly.Slice{}, errUnknownStart
	case ref.Bases == "-": // an insertion without an anchor base is placed by its two flanks
		return r.inputSlice(ctx, v.Sequence, ref.Start-1, 2)
	case !variant.IsACGT(ref.Bases):
		return assembly.Slice{}, errNotLiftable
	}
	return r.inputSlice(ctx, v.Sequence, ref.Start, len(ref.Bases))
}

// inputSlice returns an interval of the input's assembly.
func (r *Reader) inputSlice(ctx context.Context, name string, start, length int) (assembly.Slice, error) {
	if assembly.IsMitochondrion(name) {
		return assembly.Slice{}, errMitochondrion
	}

	on, err := r.Data.Lift.Find(ctx, name)
	if err != nil {
		return assembly.Slice{}, err
	}

	// An accession names an assembly itself, which may be the loaded one.
	if on == nil || spelling.IsAccession(name, on.Name) {
		return assembly.Slice{}, notLifted("%.100s is not the name of a mapped chromosome of %s", name, r.Data.Lift.Name)
	}
	return assembly.Slice{On: on, Start: int64(start), End: int64(start + length - 1), Strand: 1}, nil
}

// liftSlice maps an interval of the input's assembly.
func (r *Reader) liftSlice(ctx context.Context, from assembly.Slice) (assembly.Slice, error) {
	to, err := r.Data.Lift.Whole(ctx, from)
	if refusal, ok := errors.AsType[*ensembl.Error](err); ok {
		return to, notLifted("%s", refusal.Message)
	}
	return to, err
}

// checkLiftedRef returns an error unless the genome has a lifted variant's reference allele.
func (r *Reader) checkLiftedRef(ctx context.Context, v *variant.Variant, to assembly.Slice) error {
	if err := r.checkGenome(ctx, v); err != nil || v.Stated.Bases == "-" {
		return err
	}

	// checkGenome accepts an N of the genome for any base, which is too weak a proof here.
	found := r.basesOf(to, v.Strand)
	if r.Genome.Err != nil || found == v.Stated.Bases {
		return r.Genome.Err
	}

	remark := ""
	if v.Evidence.Has(variant.RefIsSwapped) {
		remark = ", which is the alternative allele"
	}
	return notLifted("the reference allele is given as %s, but %s has %s at %s:%s%s", shortened(v.Stated.Bases),
		r.Data.Version, shortened(found), v.Sequence, variant.Places(int(to.Start), int(to.End)), remark)
}

// basesOf returns one strand of a slice of the sequence that r.Genome is on.
func (r *Reader) basesOf(s assembly.Slice, strand int) string {
	return variant.Forward(basesAt(r.Genome, int(s.Start), int(s.Length())), strand)
}

// checkLiftedRepeats refuses an indel whose repeat has another length on the input's assembly. Such an indel may only
// restore the loaded genome, and would become a false frameshift. The alignment's gap can be anywhere in the repeat.
func (r *Reader) checkLiftedRepeats(ctx context.Context, v *variant.Variant, from, to assembly.Slice) error {
	var before, after int64 // the bases by which the repeats and their flanks exceed the reference allele
	for _, a := range v.Each {
		if len(a.Ref) != len(a.Alt) {
			leftFlank, rightFlank := a.Leftmost(r.Genome).Start-1, a.Rightmost(r.Genome).End+1
			before = max(before, to.Start-int64(leftFlank))
			after = max(after, int64(rightFlank)-to.End)
		}
	}
	if r.Genome.Err != nil || before+after == 0 {
		return r.Genome.Err
	}

	if to.Strand < 0 {
		before, after = after, before
	}
	from.Start, from.End = from.Start-before, from.End+after

	_, err := r.Data.Lift.Whole(ctx, from)
	if refusal, ok := errors.AsType[*ensembl.Error](err); ok {
		return notLifted("the assemblies differ around this indel. %s", refusal.Message)
	}
	return err
}

// liftedPlace maps an interval of the input's assembly, given by the name of its sequence.
func (r *Reader) liftedPlace(ctx context.Context, name string, start, length int) (assembly.Slice, error) {
	from, err := r.inputSlice(ctx, name, start, length)
	if err != nil {
		return assembly.Slice{}, err
	}
	return r.liftSlice(ctx, from)
}

// addColonsToLift adds NAME:POSITION:REF:ALT. The loaded genome's bases could shift it by chance, so it counts from 1
// unless the header says otherwise.
func (r *Reader) addColonsToLift(text string) {
	name, err := spdi.Parse(text)
	hasAlleles := name.Deleted != "" && name.Inserted != ""
	if err != nil || !hasAlleles {
		r.KeepPlace(text, errNotLiftable)
		return
	}

	if r.Options.Majority.states(fromZero) {
		name.Position++
	}
	r.Add(r.readRecord(text, []string{name.Sequence, strconv.Itoa(name.Position), text, name.Deleted, name.Inserted}))
}
