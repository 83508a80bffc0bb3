package gff

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

var errCDSOutsideTranscript = errors.New("a CDS row lies outside the exons and the transcript's own row: " +
	"correct its position or its parent")

// omit leaves out a product of the draft that the splicer has loaded, or the whole draft if the product is empty.
func (r *reader) omit(draft *transcriptDraft, product product, cause error) {
	omitted := r.scattered[draft]
	if omitted == nil {
		omitted = &Omitted{Cause: cause.Error(), Line: draft.Line}
	}

	if len(omitted.Places) == 0 {
		r.result.Omitted = append(r.result.Omitted, omitted)
	}

	// In an operon, each protein has its own place.
	rows := r.splicer.all
	if len(product.rows) > 0 && len(product.rows) < len(r.splicer.parts[kindCDS]) {
		rows = slices.Concat(product.rows, r.splicer.parts[kindExon])
	}

	span := rows[0].Segment
	for _, row := range rows {
		span.extend(row.Segment)
		if row.kind < kindIntron {
			omitted.Exons = append(omitted.Exons, Place{draft.scope.Sequence, row.Segment})
		}
	}

	gene := draft.gene
	gene.lostTranscript = true

	protein := &CDS{}
	if product.protein != nil {
		protein = product.protein.CDS
	} else if len(draft.proteins) > 0 {
		protein = draft.proteins[0].CDS
	}

	omitted.ID = cmp.Or(omitted.ID, draft.ensembl.Name, draft.ID.Name, protein.ID.Name, gene.ID.Name,
		fmt.Sprint(draft.scope.Name, "_", span.Start))
	omitted.Places = append(omitted.Places, Place{draft.scope.Sequence, span})
	omitted.Names = append(omitted.Names, omitted.ID, draft.ID.Name, protein.ID.Name, gene.ID.Name, gene.Symbol)
	omitted.Names = append(omitted.Names, protein.ensembl.Name, gene.ensembl.Name)
	omitted.Names = append(omitted.Names, draft.OtherIDs...)

	if draft.ID.Version > 0 {
		omitted.Names = append(omitted.Names, fmt.Sprint(draft.ID.Name, ".", draft.ID.Version))
	}
}

// missingParent returns the name of a parent that has no row on the draft's sequence, or "".
func (r *reader) missingParent(draft *transcriptDraft) string {
	gene := draft.gene

	switch {
	case draft.dropped:
		return ""
	case draft.typ == nil && draft.byParent && gene.typ != nil:
		return ""
	case draft.typ == nil:
		return draft.key
	case gene.typ != nil || r.result.Format != "GFF3":
		return ""
	}

	parent := draft.scope.transcripts[gene.key]
	if parent != nil && parent.typ != nil {
		return ""
	}

	return gene.key
}

// findOnSeveralSequences finds the transcripts that have rows, or their parent's row, on another sequence. A name alone
// may recur on several sequences, as it does for copies.
func (r *reader) findOnSeveralSequences() {
	orphans := map[string][]*transcriptDraft{}

	for _, draft := range r.transcripts {
		name := r.missingParent(draft)
		if name == "" {
			continue
		}

		orphans[name] = append(orphans[name], draft)
		draft.lacksParent = draft.gene.typ == nil && r.result.Format == "GFF3"
	}

	if len(orphans) == 0 {
		return
	}

	r.scattered = map[*transcriptDraft]*Omitted{}

	// claim returns the one omitted transcript that the orphans of a parent make, or nil.
	claim := func(name string, home *Sequence, line int, isGene bool) (omitted *Omitted) {
		for _, draft := range orphans[name] {
			// A gene's name in a GTF's transcript_id is no reference to the gene.
			namesOther := isGene && draft.typ == nil && !draft.byParent
			if draft.scope.Sequence == home || namesOther {
				continue
			}

			if omitted == nil || draft.typ != nil {
				omitted = &Omitted{Line: draft.Line, Cause: fmt.Sprintf("the row lies on %q, but its parent in line %d "+
					"lies on %q: write the same sequence in column 1", draft.scope.Name, line, home.Name)}
			}

			r.scattered[draft] = omitted
		}

		delete(orphans, name)

		return omitted
	}

	for _, draft := range r.transcripts {
		if draft.dropped || draft.typ == nil || draft.typ.kind == kindUnknown {
			continue
		}

		omitted := claim(draft.key, draft.scope.Sequence, draft.Line, false)
		if omitted != nil {
			omitted.ID = cmp.Or(draft.ensembl.Name, draft.ID.Name)
			r.scattered[draft] = omitted
		}
	}

	for _, gene := range r.genes {
		if gene.typ == nil {
			continue
		}

		omitted := claim(gene.key, gene.Sequence, gene.Line, true)
		if omitted == nil {
			continue
		}

		gene.lostTranscript = true
		omitted.Names = append(omitted.Names, gene.Symbol)

		// Without a transcript's row, the parts on the gene's own sequence are the rest of the same transcript.
		rest := r.scopes[gene.Sequence.Name].transcripts[gene.key]
		if rest != nil && rest.typ == nil {
			r.scattered[rest] = omitted
		}
	}
}

// nameOmitted leaves an omitted transcript the names that no loaded feature has.
func (r *reader) nameOmitted() {
	if len(r.result.Omitted) == 0 {
		return
	}

	taken := map[string]bool{"": true}
	take := func(name string, others ...string) {
		taken[strings.ToUpper(name)] = true
		for _, other := range others {
			taken[strings.ToUpper(other)] = true
		}
	}

	for _, gene := range r.result.Genes {
		take(gene.ID.Name, gene.OtherIDs...)
		take(gene.Symbol, gene.Short.Name)

		for _, t := range gene.Transcripts {
			take(t.ID.Name, t.OtherIDs...)
			take(t.Short.Name)

			if t.CDS != nil {
				take(t.CDS.ID.Name, t.CDS.Short.Name)
			}
		}
	}

	for _, omitted := range r.result.Omitted {
		free := slices.DeleteFunc(omitted.Names, func(name string) bool { return taken[strings.ToUpper(name)] })
		slices.Sort(free)
		omitted.Names = slices.Compact(free)
	}

	slices.SortStableFunc(r.result.Omitted, func(a, b *Omitted) int { return a.Line - b.Line })
}
