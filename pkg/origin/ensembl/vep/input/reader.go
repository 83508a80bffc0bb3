// Package input is the first stage of /vep. A [Reader] makes variants of text in any format, and checks them against
// the genome.
package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/util/words"
)

// Reader makes variants of the inputs of a request. input.go passes each line to the parser of its format. This file
// collects the results, and finds their sequences.
type Reader struct {
	Data    *source.Data
	Filter  source.Filter
	Options Options
	Genome  *source.Window

	All       []*variant.Variant
	Letters   int              // total length of the alleles in all
	Skipped   []*ensembl.Error // one reason for each input that is refused or omitted
	Omitted   []string         // the reasons for unknown IDs, which have no place in All
	NoVariant bool             // a line was a header or a reference block, which have no result

	line        int              // the number of a stream's line
	isUnordered bool             // see [ensembl.Line.Unordered]
	rowAlleles  string           // see [ensembl.Line.Alleles]
	ofName      variant.Evidence // of the HGVS name that is being read

	lastName     string // the most recently resolved sequence name
	lastSequence *assembly.Sequence

	fields  []string   // the fields of one line
	storage biallelic  // for the first variant after reset
	spare   *biallelic // storage, while it is unused

	inputs *strings.Builder // holds the texts of many records
}

// Reset prepares for a line of a stream. The variants that were read must no longer be used.
func (r *Reader) Reset(line ensembl.Line) {
	r.line, r.isUnordered = line.Number, line.Unordered
	r.rowAlleles = line.Alleles
	r.All = r.All[:0]
	r.Letters = 0
	r.Skipped, r.Omitted = nil, nil
	r.NoVariant = false
	r.spare = &r.storage
}

// split is like strings.Split, but its result is valid only until the next call.
func (r *Reader) split(line string, at byte) []string {
	fields, from := r.fields[:0], 0
	for i := range len(line) { // most fields are too short for strings.IndexByte to pay off
		if line[i] == at {
			fields, from = append(fields, line[from:i]), i+1
		}
	}
	r.fields = append(fields, line[from:])
	return r.fields
}

// join is like Join. Many results share one allocation, because a file has one for each line.
func (r *Reader) join(fields []string) string {
	const sharedBytes = 2 << 10
	text := joinInto(make([]byte, 0, 128), fields)

	if r.inputs == nil || r.inputs.Cap()-r.inputs.Len() < len(text) {
		r.inputs = new(strings.Builder)
		r.inputs.Grow(max(len(text), sharedBytes))
	}

	start := r.inputs.Len()
	r.inputs.Write(text)
	return r.inputs.String()[start:]
}

// refuse gives an input an error in place of a result.
func (r *Reader) refuse(v *variant.Variant, format string, args ...any) *variant.Variant {
	return r.KeepPlace(v.Input, SkippedError(v.Input, fmt.Sprintf(format, args...)))
}

// SkippedError words the reason why an input has no result as the Perl server does.
func SkippedError(input, reason string) *ensembl.Error {
	const longestShown = 1000 // the reason must not get lost behind the input
	if len(input) > longestShown {
		input = variant.Abridged(input)
	}
	return ensembl.BadRequest("variant skipped (%s): %s", input, reason)
}

// KeepPlace adds and returns the variant that stands for an input with an error.
func (r *Reader) KeepPlace(input string, reason *ensembl.Error) *variant.Variant {
	v := &variant.Variant{Input: input, Refusal: reason.Message}
	r.Skipped = append(r.Skipped, reason)
	r.All = append(r.All, v)
	return v
}

// omit leaves out an ID that names nothing, which is how Ensembl says "not found".
func (r *Reader) omit(reason *ensembl.Error) {
	r.Skipped = append(r.Skipped, reason)
	r.Omitted = append(r.Omitted, reason.Message)
}

// Add appends a variant to the request. It ignores nil.
func (r *Reader) Add(v *variant.Variant) {
	if v == nil {
		return
	}

	r.Letters += len(v.Alleles)
	if r.Letters > 2*MaxAlleleLength {
		r.refuse(v, "the alleles of this request have more than %d bases together. Send long variants one by one, or as "+
			"a stream", 2*MaxAlleleLength)
		return
	}
	r.All = append(r.All, v)
}

// MaxAlleleLength limits explicit alleles, which the response repeats for each transcript.
const MaxAlleleLength = 1_000_000

// FinishBatch validates the variants of a JSON request, and returns those that get a result.
func (r *Reader) FinishBatch(ctx context.Context) ([]*variant.Variant, error) {
	err := r.Validate(ctx)
	if err != nil && !errors.As(err, new(*ensembl.Error)) {
		return nil, err
	}
	r.JudgeBatch(r.All)

	var snvs snvCounts
	snvs.add(r.All)
	if snvs.areMixed() {
		if err := r.WarnOfOrder(ctx, r.All); err != nil {
			return nil, err
		}
	}

	// If another assembly explains why no input is valid, each of them says so.
	isExplained := slices.ContainsFunc(r.All, func(v *variant.Variant) bool { return v.Refusal != "" && v.Misfit != "" })
	if err != nil && (r.Options.Strict || !isExplained) {
		return nil, err
	}
	return r.All, nil
}

// NeedsList reports whether the results of some variants can depend on the other inputs of their batch.
func NeedsList(all []*variant.Variant) bool { return slices.ContainsFunc(all, dependsOnAssembly) }

// Validate refuses the invalid variants. If all are invalid, or with strict=1 any, it returns the first reason as an
// error.
func (r *Reader) Validate(ctx context.Context) error {
	all := r.All
	r.All = all[:0]
	valid := 0
	for i, v := range all {
		if err := result.Interrupted(ctx, i); err != nil {
			return err
		}
		if v.Refusal != "" {
			r.All = append(r.All, v)
			continue
		}

		ok, err := r.Usable(ctx, v)
		if err != nil {
			return err
		}
		if ok {
			r.All = append(r.All, v)
			valid++
		}
	}

	if len(r.Skipped) > 0 && (valid == 0 || r.Options.Strict) {
		return r.SkipError()
	}
	return nil
}

// Usable validates a variant and resolves its sequence.
func (r *Reader) Usable(ctx context.Context, v *variant.Variant) (bool, error) {
	if v.Refusal != "" || !r.check(v) {
		return false, nil
	}

	if r.Options.EitherOrder {
		if ok, err := r.order(ctx, v); !ok || err != nil {
			return false, err
		}
	}

	for _, a := range v.Each {
		a.Rules = r.Data.Rules
	}

	if reason := r.whyTooLarge(v); reason != "" {
		v.Unsupported, v.TooLarge = reason, true
	}
	if v.Unsupported != "" {
		return true, nil
	}

	if r.needsLift(v.Sequence) && !v.Stored {
		if err := r.lift(ctx, v); err != nil || v.Unsupported != "" {
			return true, err
		}
		return r.locate(ctx, v)
	}

	ok, err := r.locate(ctx, v)
	if !ok || err != nil {
		return false, err
	}
	return true, r.checkGenome(ctx, v)
}

// sequenceNamed returns a sequence of the genome, or nil. Most lines name that of the line before.
func (r *Reader) sequenceNamed(ctx context.Context, name string) (*assembly.Sequence, error) {
	if name != r.lastName {
		on, err := r.Data.Assembly.Find(ctx, name, nil)
		if err != nil {
			return nil, err
		}
		r.lastName, r.lastSequence = name, on
	}
	return r.lastSequence, nil
}

// locate resolves a variant's sequence. If the source does not cover that sequence, the variant is mapped to the top
// level, for example from a patch to its chromosome.
func (r *Reader) locate(ctx context.Context, v *variant.Variant) (ok bool, err error) {
	if v.On == nil {
		if v.On, err = r.sequenceNamed(ctx, v.Sequence); err != nil {
			return false, err
		}
	}

	if r.Data.Cache != nil && r.Data.Cache.Has(v.Sequence) && v.On != nil {
		return true, nil
	}
	if v.On == nil {
		r.refuse(v, "Could not fetch slice for chromosome %s. Write its name as %s has it", v.Sequence, r.Data.Version)
		return false, nil
	}
	if r.Data.Cache == nil && (r.Data.Species.Core().FromAnnotation() || r.Data.Assembly.Reference(v.On) || IsLRG(v.On)) {
		return true, nil
	}

	low, high := int64(min(v.Start, v.End)), int64(max(v.Start, v.End))
	parts, err := r.Data.Assembly.Convert(ctx, assembly.Slice{On: v.On, Start: low, End: high, Strand: 1},
		assembly.System{Name: "toplevel"})
	if err != nil {
		return false, err
	}
	converts := len(parts) == 1 && parts[0].To.Strand >= 0
	if !converts || (parts[0].Same && !v.Stored) {
		r.rejectUncovered(v)
		return false, nil
	}

	v.Name = v.Identity()
	v.Move(int(parts[0].To.Start - low))
	v.On = parts[0].To.On
	v.Sequence = v.On.Name
	return true, nil
}

// Options tell how inputs are read.
type Options struct {
	Strict        bool // warnings and skipped inputs are errors
	NamesOnly     bool // the request is the recoder's, which predicts no consequences
	Minimal       bool
	AmbiguousHGVS bool
	EitherOrder   bool      // either allele may be the reference allele
	OwnAssembly   bool      // the request names the genome's assembly, so no verdict is given
	Majority      *Majority // nil for an input that stands alone

	OnPage              bool // the user has the buttons of the page Annotate, and no parameters
	SharesMitochondrion bool // in a lift, the mitochondrion's positions stay as they are
}

// rejectUncovered refuses a variant on a sequence that the source does not cover.
func (r *Reader) rejectUncovered(v *variant.Variant) {
	r.refuse(v, "Chromosome %s not found in annotation sources or synonyms and could not transform to toplevel",
		v.Sequence)
}

// IsLRG reports whether on is a Locus Reference Genomic (LRG) sequence, a stable reference for one gene.
func IsLRG(on *assembly.Sequence) bool { return strings.EqualFold(on.System.Name, "lrg") }

// defaultMaxSize is VEP's limit for the size of a variant.
const defaultMaxSize = 10_000_000

// whyTooLarge returns the reason if a variant exceeds the limit of its size, or "".
func (r *Reader) whyTooLarge(v *variant.Variant) string {
	if r.Data.MaxSize < 0 {
		return ""
	}

	limit := cmp.Or(r.Data.MaxSize, defaultMaxSize)
	if !v.Structural {
		limit = max(limit, defaultMaxSize)
	}
	if v.End-v.Start > limit { // as in VEP, one base more than the limit passes
		return fmt.Sprintf("The variant spans %s, and the limit is %d. Raise it with --max-sv-size of origin "+
			"annotate, or ask the server's operator to", words.Count(v.End-v.Start+1, "base"), limit)
	}
	return ""
}
