package vep

import (
	"context"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// recoder translates variants to other notations.
type recoder struct {
	request *request
	data    *source.Data // the request's
	reader  input.Reader

	fields               []string // the requested fields of recoded
	vcf, synonyms, ga4gh bool     // fields that have their own parameters
	reported             int      // number of omitted IDs that are already in the response

	size   result.Size         // of the JSON request, or of the current line
	listed map[listedName]bool // see add
}

// recoding maps each allele of a variant to its names. It may also have the keys warnings and warning_codes.
type recoding map[string]any

// setWarnings sets the keys warnings and warning_codes.
func (to recoding) setWarnings(list variant.Warnings) {
	if len(list) > 0 {
		to["warnings"], to["warning_codes"] = list.Columns()
	}
}

// recode returns the response for the inputs, in input order.
func (r *recoder) recode(ctx context.Context, all []spelling.Entry) (ensembl.Answer, error) {
	found, err := r.lookUpEntries(ctx, all)
	if err != nil {
		return ensembl.Answer{}, err
	}
	list, err := r.recodeAll(ctx, all, found, r.reader.JudgeBatch)
	return ensembl.Answer{Value: list, Tags: []string{"species:" + r.data.Species.Name}}, err
}

// lookUpEntries looks up the inputs that are variant IDs.
func (r *recoder) lookUpEntries(ctx context.Context, all []spelling.Entry) (input.IDLookup, error) {
	var wanted input.WantedIDs
	for _, e := range all {
		wanted.Add(e, spelling.Unknown)
	}
	return wanted.LookUp(ctx, r.data)
}

// recodeAll returns one recoding per distinct input. If all inputs are invalid, or with strict=1 any, it returns the
// first reason as an error. judge rejects the variants of another assembly.
func (r *recoder) recodeAll(ctx context.Context, all []spelling.Entry, found input.IDLookup,
	judge func([]*variant.Variant)) ([]recoding, error) {
	r.listed = map[listedName]bool{}

	variants, err := r.readAll(ctx, all, found)
	if err != nil {
		return nil, err
	}
	judge(variants)
	if err := r.checkValid(variants); err != nil {
		return nil, err
	}

	byInput := map[string]recoding{}
	list := []recoding{}
	for i, v := range variants {
		if err := result.Interrupted(ctx, i); err != nil {
			return nil, err
		}

		if reason := v.WhyNotAnnotated(); reason != "" {
			refused := recoding{"input": v.Input}
			refused.setWarnings(v.Warnings.With(variant.Warning{Code: variant.NotAnnotated, Sentence: reason}))
			list = append(list, refused)
			continue
		}

		if byInput[v.Input] == nil {
			byInput[v.Input] = recoding{}
			list = append(list, byInput[v.Input])
		}
		if err := r.recodeVariant(ctx, v, byInput[v.Input]); err != nil {
			return nil, err
		}
	}
	return list, r.addWarnings(slices.DeleteFunc(variants, isRefused), byInput)
}

func isRefused(v *variant.Variant) bool { return v.WhyNotAnnotated() != "" }

// readAll returns the checked variants of the inputs. Each warns of the unknown IDs before it.
func (r *recoder) readAll(ctx context.Context, all []spelling.Entry, found input.IDLookup) (
	variants []*variant.Variant, _ error) {
	for i, e := range all {
		if err := result.Interrupted(ctx, i); err != nil {
			return nil, err
		}

		r.reader.All = nil
		if err := r.readInput(ctx, e, found); err != nil {
			return nil, err
		}

		for _, v := range r.reader.All {
			v, err := r.checked(ctx, v)
			if err != nil {
				return nil, err
			}
			if !isRefused(v) {
				v.Warnings = append(r.unreported(), v.Warnings...)
			}
			variants = append(variants, v)
		}
	}

	for _, v := range slices.Backward(variants) {
		if !isRefused(v) {
			v.Warnings = append(slices.Clip(v.Warnings), r.unreported()...)
			break
		}
	}
	return variants, nil
}

// checkValid returns the first reason if no input is valid, or with strict=1 if any is not.
func (r *recoder) checkValid(variants []*variant.Variant) error {
	hasValid := slices.ContainsFunc(variants, func(v *variant.Variant) bool { return !isRefused(v) })
	if hasValid && !r.reader.Options.Strict {
		return nil
	}

	if i := slices.IndexFunc(variants, func(v *variant.Variant) bool { return v.Misfit != "" }); i >= 0 {
		return input.SkippedError(variants[i].Input, variants[i].Misfit)
	}
	if len(r.reader.Skipped) > 0 {
		return r.reader.SkipError()
	}
	return nil
}

// recodeVariant adds the names of a variant.
func (r *recoder) recodeVariant(ctx context.Context, v *variant.Variant, to recoding) error {
	if err := r.alleles(ctx, v, to); err != nil {
		return err
	}

	twin, err := r.lrgCounterpart(ctx, v)
	if err != nil || twin == nil {
		return err
	}
	return r.alleles(ctx, twin, to)
}

// unreported returns a warning for each ID that was omitted since the last call.
func (r *recoder) unreported() (list variant.Warnings) {
	for _, reason := range r.reader.Omitted[r.reported:] {
		list = append(list, variant.Warning{Code: variant.InputSkipped, Sentence: reason})
	}
	r.reported = len(r.reader.Omitted)
	return list
}

// addWarnings gives each recoding the warnings of its variants.
func (r *recoder) addWarnings(variants []*variant.Variant, byInput map[string]recoding) error {
	collected := map[string]variant.Warnings{}
	for _, v := range variants {
		list, err := v.AllWarnings(r.request.warnings, r.reader.Options.Strict)
		if err != nil {
			return err
		}

		for _, w := range list {
			if w.Code == variant.InputSkipped { // one for each input, also if two are equal
				collected[v.Input] = append(collected[v.Input], w)
			} else {
				collected[v.Input] = collected[v.Input].With(w)
			}
		}
	}

	for input, list := range collected {
		byInput[input].setWarnings(list)
	}
	return nil
}

// checked returns a variant if it can be recoded, and otherwise the one that keeps its place.
func (r *recoder) checked(ctx context.Context, v *variant.Variant) (*variant.Variant, error) {
	if v.Refusal != "" {
		return v, nil
	}

	ok, err := r.reader.Usable(ctx, v)
	switch {
	case err != nil:
		return nil, err
	case !ok:
		return r.reader.All[len(r.reader.All)-1], nil
	case v.Unsupported != "":
		return r.refuse(v.Input, v.Unsupported), nil
	case len(v.Each) == 0:
		return r.refuse(v.Input, "there is no alternative allele"), nil
	case v.Structural && r.synonyms:
		return r.refuse(v.Input, "a structural variant has no synonyms: remove the var_synonyms parameter"), nil
	}
	return v, nil
}

func (r *recoder) refuse(text, reason string) *variant.Variant {
	return r.reader.KeepPlace(text, input.SkippedError(text, reason))
}

// entries returns the lines of the items, without comments and headers.
func (r *recoder) entries(ctx context.Context, items []string) (all []spelling.Entry, err error) {
	for _, rest := range items {
		for rest != "" {
			var line string
			line, rest = input.CutLine(rest)

			e, err := r.reader.Recognise(ctx, line, spelling.Unknown)
			if err != nil {
				return nil, err
			}
			if e.Format != spelling.Nothing {
				all = append(all, e)
			}
		}
	}
	return all, nil
}

// readInput parses one input. An HGVS name on a gene is resolved on each of the gene's transcripts.
func (r *recoder) readInput(ctx context.Context, e spelling.Entry, found input.IDLookup) error {
	if e.Format == spelling.Region {
		// Limit the length, because every notation would repeat the bases.
		start, _ := spelling.Position(e.Fields[1])
		end, _ := spelling.Position(e.Fields[2])
		if end-start >= hgvs.MaxBases && plainAllele.MatchString(e.Fields[4]) {
			r.refuse(e.Text, fmt.Sprintf("more than %d bases change: write DEL, INS or DUP for the allele", hgvs.MaxBases))
			return nil
		}
	}

	return r.reader.ReadEntry(ctx, e, spelling.Unknown, found)
}
