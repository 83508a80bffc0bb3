package vep

import (
	"context"
	"slices"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/hgvs"
)

// recoder translates variants to other notations.
type recoder struct {
	*reader
	fields               []string // the requested fields of recoded
	vcf, synonyms, ga4gh bool     // fields that have their own parameters
	reported             int      // number of skip reasons already in the response

	size   resultSize
	listed map[listedName]bool // see add
}

// recoding maps each allele of a variant to its names. It may also have the keys warnings and warning_codes.
type recoding map[string]any

// setWarnings sets the keys warnings and warning_codes.
func (to recoding) setWarnings(list warnings) {
	if len(list) > 0 {
		to["warnings"], to["warning_codes"] = list.columns()
	}
}

// recode returns the response for the inputs, in input order.
func (r *recoder) recode(ctx context.Context, all []spelling.Entry) (ensembl.Answer, error) {
	found, err := r.lookUpEntries(ctx, all)
	if err != nil {
		return ensembl.Answer{}, err
	}
	list, err := r.recodeAll(ctx, all, found)
	return ensembl.Answer{Value: list, Tags: []string{"species:" + r.species.Name}}, err
}

// lookUpEntries looks up the inputs that are variant IDs.
func (r *recoder) lookUpEntries(ctx context.Context, all []spelling.Entry) (idLookup, error) {
	var wanted wantedIDs
	for _, e := range all {
		wanted.add(e, spelling.Unknown)
	}
	return r.lookUpIDs(ctx, wanted.names, wanted.clinGenIDs)
}

// recodeAll returns one recoding per distinct input. If all inputs are invalid, or with strict=1 any, it returns the
// first reason as an error.
func (r *recoder) recodeAll(ctx context.Context, all []spelling.Entry, found idLookup) ([]recoding, error) {
	r.size, r.listed = resultSize{}, map[listedName]bool{}

	var variants []*variant
	byInput := map[string]recoding{}
	list := []recoding{}
	for i, e := range all {
		if err := interrupted(ctx, i); err != nil {
			return nil, err
		}

		r.all = nil
		if err := r.readInput(ctx, e, found); err != nil {
			return nil, err
		}

		for _, v := range r.all {
			ok, err := r.recodes(ctx, v)
			if err != nil {
				return nil, err
			}
			if !ok {
				continue
			}

			if byInput[v.input] == nil {
				byInput[v.input] = recoding{}
				list = append(list, byInput[v.input])
			}
			if err := r.recodeVariant(ctx, v, byInput[v.input]); err != nil {
				return nil, err
			}
			variants = append(variants, v)
		}
	}

	if len(r.skipped) > 0 && (len(list) == 0 || r.strict) {
		return nil, ensembl.BadRequest("%s", r.skipped[0])
	}
	if len(variants) > 0 {
		last := variants[len(variants)-1]
		last.warnings = append(slices.Clip(last.warnings), r.unreported()...)
	}
	return list, r.addWarnings(variants, byInput)
}

// recodeVariant adds the names of a variant, and warns of the inputs that were skipped before it.
func (r *recoder) recodeVariant(ctx context.Context, v *variant, to recoding) error {
	v.warnings = append(r.unreported(), v.warnings...)

	if err := r.alleles(ctx, v, to); err != nil {
		return err
	}

	twin, err := r.lrgCounterpart(ctx, v)
	if err != nil || twin == nil {
		return err
	}
	return r.alleles(ctx, twin, to)
}

// unreported returns a warning for each input that was skipped since the last call.
func (r *recoder) unreported() (list warnings) {
	for _, reason := range r.skipped[r.reported:] {
		list = append(list, warning{inputSkipped, reason})
	}
	r.reported = len(r.skipped)
	return list
}

// addWarnings gives each recoding the warnings of its variants.
func (r *recoder) addWarnings(variants []*variant, byInput map[string]recoding) error {
	r.checkAssembly(variants)

	collected := map[string]warnings{}
	for _, v := range variants {
		list, err := r.warningsOf(v)
		if err != nil {
			return err
		}

		for _, w := range list {
			if w.code == inputSkipped { // one for each input, also if two are equal
				collected[v.input] = append(collected[v.input], w)
			} else {
				collected[v.input] = collected[v.input].with(w)
			}
		}
	}

	for input, list := range collected {
		byInput[input].setWarnings(list)
	}
	return nil
}

// recodes reports whether a variant can be recoded.
func (r *recoder) recodes(ctx context.Context, v *variant) (bool, error) {
	if ok, err := r.usable(ctx, v); !ok || err != nil {
		return false, err
	}
	switch {
	case v.unsupported != "":
		r.skip(v, "%s", v.unsupported)
	case len(v.each) == 0:
		r.skip(v, "there is no alternative allele")
	case v.structural && r.synonyms:
		r.skip(v, "a structural variant has no synonyms: remove the var_synonyms parameter")
	default:
		return true, nil
	}
	return false, nil
}

// entries returns the lines of the items, without comments and headers.
func (r *recoder) entries(ctx context.Context, items []string) (all []spelling.Entry, err error) {
	for _, rest := range items {
		for rest != "" {
			var line string
			line, rest = cutLine(rest)

			e, err := r.recognise(ctx, line, spelling.Unknown)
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
func (r *recoder) readInput(ctx context.Context, e spelling.Entry, found idLookup) error {
	if e.Format == spelling.Region {
		// Limit the length, because every notation would repeat the bases.
		start, _ := spelling.Position(e.Fields[1])
		end, _ := spelling.Position(e.Fields[2])
		if end-start >= hgvs.MaxBases && plainAllele.MatchString(e.Fields[4]) {
			r.skip(&variant{input: e.Text}, "more than %d bases change: write DEL, INS or DUP for the allele", hgvs.MaxBases)
			return nil
		}
	}

	return r.readEntry(ctx, e, spelling.Unknown, found)
}
