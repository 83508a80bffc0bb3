package gff

import (
	"bytes"
	"fmt"
	"slices"
)

// collectPart files an exon, CDS, UTR, codon or intron row under its transcripts.
func (r *reader) collectPart() error {
	row := &r.row

	var draft *transcriptDraft
	var err error

	switch {
	case row.has(keyParent):
		// Some programs do not escape the commas in an ID.
		parents := row.get(keyParent)
		if bytes.IndexByte(parents, ',') >= 0 && r.scope.transcripts[string(parents)] == nil {
			return r.collectSharedPart()
		}

		draft, err = r.ownerNamed(parents)
	case row.has(keyTranscriptID) && !bytes.HasPrefix(row.get(keyTranscriptID), []byte("unknown_transcript")):
		draft, err = r.ownerNamed(row.get(keyTranscriptID))
	case r.unterminated && r.namesParents && !r.hasOrphans:
		err = errCutRow
	default:
		r.hasOrphans = true
		draft = r.ownerOfOrphan()
	}

	if err != nil {
		return err
	}

	draft.hasOwnRows = draft.hasOwnRows || row.typ.kind <= kindCDS

	return r.addPart(draft)
}

// collectSharedPart files the current row under each of its parents. Later rows tell which of them are transcripts.
func (r *reader) collectSharedPart() error {
	var parents []*transcriptDraft

	for name := range r.row.list(keyParent) {
		draft, err := r.ownerNamed(name)
		if err != nil {
			return err
		}

		if err := r.addPart(draft); err != nil {
			return err
		}

		parents = append(parents, draft)
	}

	isDoubtful := slices.ContainsFunc(parents, func(d *transcriptDraft) bool {
		return d.typ == nil || d.typ.kind == kindUnknown
	})
	isKnown := len(r.sharedRows) > 0 && slices.Equal(parents, r.sharedRows[len(r.sharedRows)-1])

	if isDoubtful && !isKnown {
		r.sharedRows = append(r.sharedRows, parents)
	}

	return nil
}

// ownerNamed returns the transcript that the current row names. Its own row may come later or never.
func (r *reader) ownerNamed(name []byte) (*transcriptDraft, error) {
	row := &r.row
	r.namesParents = true

	draft := r.scope.transcripts[string(name)]
	gene := row.get(keyGeneID)

	// In GTF, the two IDs together name a transcript.
	if draft != nil && gene != nil && !row.has(keyParent) && draft.gene.key != string(gene) {
		if draft.hasParts() && r.scope.genes[string(gene)] != draft.gene {
			name = fmt.Appendf(nil, "%s\t%s", name, gene)
			draft = r.scope.transcripts[string(name)]
		} else if !draft.hasParts() && !draft.namesGene {
			draft.gene = r.geneNamed(gene)
		}
	}

	if draft != nil && !r.isInCopyOfGene(draft) {
		return draft, nil
	}

	if r.unterminated && row.has(keyParent) && r.scope.genes[string(name)] == nil && len(r.transcripts) > 0 {
		return nil, errCutRow
	}

	last := r.scope.lastTranscript
	awaitsName := last != nil && last.key == "" && !last.hasParts()
	if awaitsName && last.contains(row.Segment) {
		last.key = string(name)
		last.ID = parseID(withoutType(unescape(name)), 0)
		r.scope.transcripts[last.key] = last

		return last, nil
	}

	draft = r.newTranscript(name)
	r.describeTranscriptByPart(draft)

	gene = row.get(keyGeneID, keyLocusTag)
	if gene == nil || (row.has(keyParent) && r.scope.genes[draft.key] != nil) {
		gene = name
	}

	draft.gene = r.geneNamed(gene)

	return draft, nil
}

// isInCopyOfGene reports whether the current row of a GTF lies in a second gene row with the ID of the draft's gene.
func (r *reader) isInCopyOfGene(draft *transcriptDraft) bool {
	gene, last := draft.gene, r.scope.lastGene
	onlyGeneHasRow := draft.typ == nil && gene.typ != nil
	if !onlyGeneHasRow || last == gene || r.row.has(keyParent) || r.row.isTransSpliced() {
		return false
	}

	return last.key == gene.key && last.contains(r.row.Segment)
}

// ownerOfOrphan finds the transcript of a part that names none: by its locus, else by the rows before it.
func (r *reader) ownerOfOrphan() *transcriptDraft {
	row, scope := &r.row, r.scope

	locus := row.get(keyGeneID, keyLocusTag, keyBare)
	group := locus

	if row.has(keyBare) && scope.transcripts[string(locus)] != nil {
		return scope.transcripts[string(locus)]
	}

	if locus == nil {
		last := scope.lastTranscript
		if last != nil && r.fitsInto(last) {
			return last
		}

		// In GFF 2, a name joins rows. In GFF3, unrelated rows share names such as "hypothetical protein".
		group = row.get(keyID, keyProteinID)
		if row.has(keyName) && bytes.IndexByte(row.columns[columnAttributes], '=') < 0 {
			group = row.get(keyName)
		}
	}

	draft := scope.loci[string(group)]
	if draft != nil {
		return draft
	}

	draft = r.newTranscript(nil)
	r.describeTranscriptByPart(draft)
	draft.gene, draft.anonymous = r.geneNamed(locus), locus == nil

	if group != nil {
		scope.loci[string(group)] = draft
	}

	if draft.gene == scope.lastGene {
		draft.Segment = draft.gene.Segment
		scope.lastTranscript = draft
	}

	return draft
}

// fitsInto reports whether the current row, which names no parent, can be a part of a transcript. Where rows name their
// parents, one from another source is not.
func (r *reader) fitsInto(draft *transcriptDraft) bool {
	row := &r.row

	needsProtein := row.typ.kind == kindCDS || row.typ.kind == kindUTR
	isForeign := draft.namesGene && r.source(keyTranscriptSource) != draft.Source

	return draft.contains(row.Segment) && !isForeign && (!needsProtein || draft.mayCode())
}

func (d *transcriptDraft) mayCode() bool {
	return d.typ == nil || d.typ.biotype == "" || d.typ.biotype == proteinCoding
}

func (r *reader) addPart(draft *transcriptDraft) error {
	row := &r.row

	// NCBI writes part=1/2. Only Ensembl, which writes transcript_source, always counts exon_number from the 5' end.
	rank, _ := cutByte(row.get(keyRank, keyExonNumber), '/')

	p := part{
		Segment: row.Segment,
		kind:    row.typ.kind,
		phase:   row.phase,
		ranked:  row.has(keyRank) || row.has(keyTranscriptSource),
		rank:    number(rank),
	}

	switch p.kind {
	case kindExon:
		p.name = row.get(keyExonID, keyID)
		p.version = number(row.get(keyExonVersion, keyVersion))
	case kindCDS:
		if err := r.describeProtein(draft, &p); err != nil {
			return err
		}
	case kindStartCodon:
		r.hasStartCodons = true
	case kindStopCodon:
		r.hasStopCodons = true
	}

	draft.transSpliced = draft.transSpliced || row.isTransSpliced()
	r.log.add(draft, &p)

	return nil
}
