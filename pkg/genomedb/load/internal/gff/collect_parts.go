package gff

import (
	"bytes"
	"fmt"
)

// collectPart files an exon, CDS, UTR, codon or intron row under its transcripts.
func (r *reader) collectPart() error {
	row := &r.row

	switch {
	case row.has(keyParent):
		// Some programs do not escape the commas in an ID.
		parents := row.get(keyParent)
		if bytes.IndexByte(parents, ',') < 0 || r.scope.transcripts[string(parents)] != nil {
			return r.addPartTo(parents)
		}

		for parent := range row.list(keyParent) {
			if err := r.addPartTo(parent); err != nil {
				return err
			}
		}

		return nil
	case row.has(keyTranscriptID) && !bytes.HasPrefix(row.get(keyTranscriptID), []byte("unknown_transcript")):
		return r.addPartTo(row.get(keyTranscriptID))
	case r.unterminated && r.namesParents && !r.hasOrphans:
		return errCutRow
	default:
		r.hasOrphans = true
		return r.addPart(r.ownerOfOrphan())
	}
}

// addPartTo adds the current row to the transcript of the given name, whose own row may come later or never.
func (r *reader) addPartTo(name []byte) error {
	row := &r.row
	r.namesParents = true

	draft := r.scope.transcripts[string(name)]
	gene := row.get(keyGeneID)

	// In GTF, the two IDs together name a transcript.
	if draft != nil && gene != nil && !row.has(keyParent) && draft.gene.key != string(gene) {
		if draft.hasParts && r.scope.genes[string(gene)] != draft.gene {
			name = fmt.Appendf(nil, "%s\t%s", name, gene)
			draft = r.scope.transcripts[string(name)]
		} else if !draft.hasParts && !draft.namesGene {
			draft.gene = r.geneNamed(gene)
		}
	}

	if draft != nil {
		return r.addPart(draft)
	}

	if r.unterminated && row.has(keyParent) && r.scope.genes[string(name)] == nil && len(r.transcripts) > 0 {
		return errCutRow
	}

	last := r.scope.lastTranscript
	if last != nil && last.key == "" && !last.hasParts && last.contains(row.Segment) {
		last.key = string(name)
		last.ID = parseID(withoutType(unescape(name)), 0)
		r.scope.transcripts[last.key] = last

		return r.addPart(last)
	}

	draft = r.newTranscript(name)
	r.describeTranscriptByPart(draft)

	gene = row.get(keyGeneID, keyLocusTag)
	if gene == nil || (row.has(keyParent) && r.scope.genes[draft.key] != nil) {
		gene = name
	}

	draft.gene = r.geneNamed(gene)

	return r.addPart(draft)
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
		if last != nil && last.contains(row.Segment) && (row.typ.kind != kindCDS || last.mayCode()) {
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
	draft.gene = r.geneNamed(locus)

	if group != nil {
		scope.loci[string(group)] = draft
	}

	if draft.gene == scope.lastGene {
		draft.Segment = draft.gene.Segment
		scope.lastTranscript = draft
	}

	return draft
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

	draft.hasParts = draft.hasParts || p.kind <= kindUTR
	draft.transSpliced = draft.transSpliced || row.isTransSpliced()
	r.log.add(draft, &p)

	return nil
}
