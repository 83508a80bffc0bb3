package vep

import (
	"cmp"
	"context"
	"fmt"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/assembly"
)

// reader makes variants of the inputs of a request. input.go passes each line to the parser of its format. This file
// collects the results, and finds their sequences.
type reader struct {
	*request
	genome *window

	all       []*variant
	letters   int      // total length of the alleles in all
	skipped   []string // one reason for each skipped variant
	noVariant bool     // a line was a header or a reference block, which have no result

	lastName     string // the most recently resolved sequence name
	lastSequence *assembly.Sequence

	fields  []string   // the fields of one line
	storage biallelic  // for the first variant after reset
	spare   *biallelic // storage, while it is unused
}

func newReader(q *request) *reader { return &reader{request: q, genome: new(window)} }

// reset forgets the inputs that were read. Their variants must no longer be used.
func (r *reader) reset() {
	r.all, r.letters, r.skipped, r.noVariant = r.all[:0], 0, nil, false
	r.spare = &r.storage
}

// split is like strings.Split, but its result is valid only until the next call.
func (r *reader) split(line string, at byte) []string {
	fields, from := r.fields[:0], 0
	for i := range len(line) { // most fields are too short for strings.IndexByte to pay off
		if line[i] == at {
			fields, from = append(fields, line[from:i]), i+1
		}
	}
	r.fields = append(fields, line[from:])
	return r.fields
}

func (r *reader) skip(v *variant, format string, args ...any) {
	const longestShown = 1000 // the reason must not get lost behind the input
	input := v.input
	if len(input) > longestShown {
		input = abridged(input)
	}
	r.skipped = append(r.skipped, fmt.Sprintf("variant skipped (%s): %s", input, fmt.Sprintf(format, args...)))
}

// refuse is like skip, but in a JSON batch the input keeps its place, as a result with a warning.
func (r *reader) refuse(v *variant, format string, args ...any) {
	r.skip(v, format, args...)
	r.all = append(r.all, &variant{input: v.input, refusal: r.skipped[len(r.skipped)-1]})
}

// add appends a variant to the request. It ignores nil.
func (r *reader) add(v *variant) {
	if v == nil {
		return
	}

	r.letters += len(v.alleles)
	if r.letters > 2*maxAlleleLength {
		r.refuse(v, "the alleles of this request have more than %d bases together. Send long variants one by one, or as "+
			"a stream", 2*maxAlleleLength)
		return
	}
	r.all = append(r.all, v)
}

// maxAlleleLength limits explicit alleles, which the response repeats for each transcript.
const maxAlleleLength = 1_000_000

// finishBatch validates the variants of a JSON request, and returns those that get a result.
func (r *reader) finishBatch(ctx context.Context) ([]*variant, error) {
	if err := r.validate(ctx); err != nil {
		return nil, err
	}

	r.checkAssembly(r.all)
	return r.all, nil
}

// whyNotAnnotated returns the reason that a validated variant gets in place of consequences, or "".
func (v *variant) whyNotAnnotated() string { return cmp.Or(v.refusal, v.unsupported) }

// validate removes the invalid variants. If all are invalid, or with strict=1 any, it returns the first reason as an
// error.
func (r *reader) validate(ctx context.Context) error {
	all := r.all
	r.all = all[:0]
	valid := 0
	for i, v := range all {
		if err := interrupted(ctx, i); err != nil {
			return err
		}
		if v.refusal != "" {
			r.all = append(r.all, v)
			continue
		}

		ok, err := r.usable(ctx, v)
		if err != nil {
			return err
		}
		if ok {
			r.all = append(r.all, v)
			valid++
		}
	}

	if len(r.skipped) > 0 && (valid == 0 || r.strict) {
		return ensembl.BadRequest("%s", r.skipped[0])
	}
	return nil
}

// usable validates a variant and resolves its sequence.
func (r *reader) usable(ctx context.Context, v *variant) (bool, error) {
	if v.refusal != "" || !r.check(v) {
		return false, nil
	}

	for _, a := range v.each {
		a.Rules = r.rules
	}

	if reason := r.whyTooLarge(v); reason != "" {
		v.unsupported, v.tooLarge = reason, true
	}
	if v.unsupported != "" {
		return true, nil
	}

	ok, err := r.locate(ctx, v)
	if !ok || err != nil {
		return false, err
	}
	return true, r.checkGenome(ctx, v)
}

// locate resolves a variant's sequence. If the source does not cover that sequence, the variant is mapped to the top
// level, for example from a patch to its chromosome.
func (r *reader) locate(ctx context.Context, v *variant) (ok bool, err error) {
	if v.on == nil {
		if v.sequence != r.lastName {
			on, err := r.assembly.Find(ctx, v.sequence, nil)
			if err != nil {
				return false, err
			}
			r.lastName, r.lastSequence = v.sequence, on
		}
		v.on = r.lastSequence
	}

	if r.cache != nil && r.cache.Has(v.sequence) && v.on != nil {
		return true, nil
	}
	if v.on == nil {
		r.skip(v, "Could not fetch slice for chromosome %s", v.sequence)
		return false, nil
	}
	if r.cache == nil && (r.species.Core().FromAnnotation() || r.assembly.Reference(v.on) || isLRG(v.on)) {
		return true, nil
	}

	low, high := int64(min(v.Start, v.End)), int64(max(v.Start, v.End))
	parts, err := r.assembly.Convert(ctx, assembly.Slice{On: v.on, Start: low, End: high, Strand: 1},
		assembly.System{Name: "toplevel"})
	if err != nil {
		return false, err
	}
	converts := len(parts) == 1 && parts[0].To.Strand >= 0
	if !converts || (parts[0].Same && !v.stored) {
		return false, r.rejectUncovered(ctx, v)
	}

	v.name = v.identity()
	v.move(int(parts[0].To.Start - low))
	v.on = parts[0].To.On
	v.sequence = v.on.Name
	return true, nil
}

// move adds an offset to all coordinates of v.
func (v *variant) move(by int) {
	v.Start, v.End = v.Start+by, v.End+by
	v.stated.start += by
	for _, a := range v.each {
		a.Start, a.End = a.Start+by, a.End+by
		if a.Kind == effect.Breakpoint && a.mate == "" {
			a.Break = a.Range
		}
	}
}
