package gff

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// This file settles which groups of rows are transcripts, once all rows are known. A row belongs to the transcript that
// it names. Rows that name something else go to the transcript that lacks them. What is left is a transcript only if it
// has a CDS, or if its exons are all that the file says about a gene.

// Standings tell how surely a parent is a transcript.
const (
	isNoTranscript = iota
	mayBeTranscript
	isTranscript
)

func (d *transcriptDraft) namePriority() int {
	if d.typ != nil && d.typ.kind != kindUnknown {
		return isTranscript
	}

	gene := d.scope.genes[d.key]
	_, isProtein := d.scope.proteinRows[d.key]

	switch {
	case isProtein:
		return isNoTranscript
	case d.hasOwnRows:
		return isTranscript
	case gene != nil && gene.typ != nil:
		return isNoTranscript
	case d.has(kindExon):
		return isTranscript
	default:
		return mayBeTranscript
	}
}

// dropSecondParents leaves a row with several parents to those that are most surely transcripts. TAIR also names the
// protein as a parent, and Prokka the gene.
func (r *reader) dropSecondParents() {
	for _, parents := range r.sharedRows {
		best := isNoTranscript
		for _, draft := range parents {
			best = max(best, draft.namePriority())
		}

		for _, draft := range parents {
			draft.dropped = draft.dropped || (draft.namePriority() < best && !draft.hasOwnRows)
		}
	}

	r.sharedRows = nil

	// Rows that name only a protein belong to the transcript that it derives from.
	for _, draft := range r.transcripts {
		origin := draft.scope.proteinRows[draft.key]
		if origin == "" || draft.dropped || draft.typ != nil {
			continue
		}

		transcript := draft.scope.transcripts[origin]
		if transcript == nil || transcript.typ == nil {
			continue
		}

		for i := range draft.proteins {
			draft.proteins[i].key = cmp.Or(draft.proteins[i].key, draft.key)
		}

		transcript.take(draft)
	}
}

// shareListedRows gives the rows of a GTF whose transcript_id lists several declared transcripts to each of them.
func (r *reader) shareListedRows() {
	for _, draft := range r.transcripts {
		if draft.typ != nil || draft.dropped || !strings.Contains(draft.key, ",") {
			continue
		}

		var owners []*transcriptDraft
		for _, name := range distinct(strings.Split(draft.key, ",")) {
			owners = append(owners, draft.scope.transcripts[name])
		}

		// A comma may also be a part of a name, as in ADE5,7.
		if slices.ContainsFunc(owners, func(d *transcriptDraft) bool { return d == nil || d.typ == nil }) {
			continue
		}

		rows := unpackParts(nil, draft.parts)
		for _, owner := range owners {
			owner.take(new(draft.withRows(rows)))
		}

		draft.dropped = true
	}
}

// nameProteins lets the ID of a protein or polypeptide row find the protein of its transcript, as FlyBase's FBpp… does.
func (s *scope) nameProteins() {
	for _, id := range slices.Sorted(maps.Keys(s.proteinRows)) {
		transcript := s.transcripts[s.proteinRows[id]]
		if transcript == nil || len(transcript.proteins) != 1 {
			continue
		}

		// A second row does not add a name, so that the time stays linear.
		protein := &transcript.proteins[0]
		if !protein.hasRow {
			protein.OtherIDs = otherIDs(protein.OtherIDs, protein.ID, unescape([]byte(id)))
			protein.hasRow = true
		}
	}
}

// namesNoTranscript reports whether the rows of a draft name no transcript.
func (d *transcriptDraft) namesNoTranscript() bool { return d.typ == nil && d.ID.Name == "" }

// dropEvidence skips the predictions and retired models that WormBase lists among its genes. Their CDS rows name no
// parent, locus or protein, and their source has no gene.
func (r *reader) dropEvidence() {
	if !r.hasOrphans {
		return
	}

	sources, annotated := map[string]bool{}, map[*scope]bool{}

	for _, gene := range r.genes {
		if gene.typ != nil {
			sources[gene.Source] = true
		}
	}

	for _, draft := range r.transcripts {
		if draft.key != "" && draft.has(kindCDS) {
			sources[draft.Source], annotated[draft.scope] = true, true
		}
	}

	hasName := func(protein proteinDraft) bool { return protein.key != "" }

	for _, draft := range r.transcripts {
		isForeign := draft.anonymous && annotated[draft.scope] && !sources[draft.Source]

		if isForeign && !draft.dropped && draft.has(kindCDS) && !slices.ContainsFunc(draft.proteins, hasName) {
			r.skipped.add("CDS without a parent whose source, in column 2, has no genes", draft.Line)
			draft.dropped = true
		}
	}
}

// assignUnnamedRows gives rows that name no transcript to the one transcript of their gene, if that lacks them.
func (r *reader) assignUnnamedRows(draft *transcriptDraft) {
	gene := draft.gene

	if gene.declared == 1 && gene.transcript.lacks(draft) {
		gene.transcript.take(draft)
		return
	}

	// RefSeqGene lists the exons of all isoforms under the gene. GenBank has exons without any gene.
	addsNothing := gene.declared > 0 || (gene.typ == nil && gene.key == "" && r.namesParents)

	if draft.has(kindExon) && !draft.has(kindCDS) && addsNothing {
		r.skipped.add("groups of exon rows without a transcript", draft.Line)
		draft.dropped = true
	}
}

// lacks reports whether the rows of a loose draft complete a transcript.
func (d *transcriptDraft) lacks(loose *transcriptDraft) bool {
	switch {
	case d.dropped:
		return false
	case loose.has(kindCDS) && (d.has(kindCDS) || !d.mayCode()):
		return false
	case !loose.has(kindCDS) && loose.has(kindExon) && d.has(kindExon):
		return false
	}

	isOutside := func(p part) bool { return !d.contains(p.Segment) }

	return d.typ == nil || !slices.ContainsFunc(unpackParts(nil, loose.parts), isOutside)
}

// take moves the rows of another draft here.
func (d *transcriptDraft) take(other *transcriptDraft) {
	var log partLog

	for _, p := range unpackParts(nil, other.parts) {
		p.protein += uint32(len(d.proteins))
		log.add(d, &p)
	}

	log.flush()

	d.proteins = append(d.proteins, other.proteins...)
	d.transSpliced = d.transSpliced || other.transSpliced
	other.dropped = true
}
