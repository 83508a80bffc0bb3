package gff

import (
	"bytes"
	"errors"
	"fmt"
	"math"
)

var errCutRow = errors.New("the file ends inside this row, which names no known parent: " +
	"fetch the file again, or end the row with a line break if it is whole")

func (r *reader) enterScope(column []byte) {
	if r.scope != nil && r.scope.column == string(column) {
		return
	}

	name := unescape(column)

	r.scope = r.scopes[name]
	if r.scope != nil {
		return
	}

	r.scope = &scope{
		Sequence:     &Sequence{Index: len(r.result.Sequences), Name: name, Line: r.line},
		column:       string(column),
		genes:        map[string]*geneDraft{},
		transcripts:  map[string]*transcriptDraft{},
		loci:         map[string]*transcriptDraft{},
		geneticCodes: map[int]int{},
	}
	r.scopes[name] = r.scope
	r.result.Sequences = append(r.result.Sequences, r.scope.Sequence)
}

// collect files the current row under its gene or transcript.
func (r *reader) collect() error {
	row := &r.row
	role := row.role()

	if role == kindSequence && r.describesSequence() {
		r.readSequenceRow()
		return nil
	}

	mayBeParent := row.has(keyID) && row.Start <= row.End
	if role == kindSequence || (role == kindUnknown && !mayBeParent) {
		r.skipped.add(row.typ.skipped, r.line)
		return nil
	}

	if row.Start > row.End && role != kindIntron {
		length := r.scope.Length

		crossesOrigin := r.scope.Circular && int(row.Start) <= length && length <= math.MaxInt32
		if !crossesOrigin {
			return fmt.Errorf("the start %d lies after the end %d: write the lower position first on either strand; "+
				"across the origin of a circle, add the sequence's length to the end", row.Start, row.End)
		}

		row.End += uint32(length)
	}

	switch role {
	case kindGene:
		r.collectGene()
	case kindTranscript, kindUnknown:
		r.collectTranscript(role)
	default:
		return r.collectPart()
	}

	return nil
}

// role returns the row's kind. Ensembl and FlyBase use some types, such as pseudogene, for genes and for transcripts.
func (row *row) role() kind {
	role := row.typ.kind
	if role < kindTranscript || role == kindSequence || row.typ.name == "gene" {
		return role
	}

	id := row.get(keyID)

	switch {
	case bytes.HasPrefix(id, []byte("gene:")) && !row.has(keyParent):
		return kindGene
	case bytes.HasPrefix(id, []byte("transcript:")) && row.has(keyTranscriptID):
		return kindTranscript
	case role == kindGene && (row.has(keyParent) || row.has(keyTranscriptID)):
		return kindTranscript
	default:
		return role
	}
}

func (row *row) isTransSpliced() bool {
	return bytes.Contains(row.get(keyException), []byte("trans-splicing"))
}

// isPiece reports whether the row says that its feature has further rows.
func (row *row) isPiece() bool { return row.has(keyRank) || row.isTransSpliced() }

func (r *reader) collectGene() {
	row := &r.row
	name := row.get(keyID, keyGeneID, keyLocusTag, keyBare, keyName)
	gene := r.scope.genes[string(name)]

	if gene != nil && gene.typ != nil {
		continues := !gene.hasChildren && row.get(keyID, keyGeneID, keyLocusTag) != nil
		if gene.key == string(name) && (continues || gene.overlaps(row.Segment) || row.isPiece()) {
			gene.extend(row.Segment)
			return
		}

		gene = nil
	}

	if gene == nil {
		gene = r.newGene(name)
	}

	r.describeGene(gene)
	r.scope.lastGene, r.scope.lastTranscript = gene, nil
	delete(r.scope.loci, gene.key)

	locus := row.get(keyGeneID, keyLocusTag)
	if locus == nil {
		return
	}

	other := r.scope.genes[string(locus)]
	if other == nil || other.typ == nil {
		r.scope.genes[share(locus, gene.key)] = gene
	}
}

func (r *reader) newGene(name []byte) *geneDraft {
	gene := &geneDraft{Gene: &Gene{Sequence: r.scope.Sequence, Line: r.line}, key: string(name)}
	r.genes = append(r.genes, gene)

	if gene.key != "" {
		r.scope.genes[gene.key] = gene
	}

	return gene
}

// geneNamed returns the gene of the current row. A row that names none belongs to the gene before it, if it lies in it.
func (r *reader) geneNamed(name []byte) *geneDraft {
	row, last := &r.row, r.scope.lastGene
	gene := r.scope.genes[string(name)]

	if gene == nil && last != nil && last.contains(row.Segment) {
		namesNoOther := name == nil || (!last.hasChildren && last.Segment == row.Segment && !row.has(keyParent))
		if namesNoOther {
			gene = last
		}

		if namesNoOther && name != nil {
			r.scope.genes[string(name)] = gene
		}
	}

	if gene == nil {
		gene = r.newGene(name)
		r.describeGeneByChild(gene)
	}

	gene.hasChildren = true

	return gene
}

func (r *reader) newTranscript(name []byte) *transcriptDraft {
	draft := &transcriptDraft{Transcript: &Transcript{Line: r.line}, scope: r.scope, key: string(name)}
	r.transcripts = append(r.transcripts, draft)

	if draft.key != "" {
		r.scope.transcripts[draft.key] = draft
	}

	return draft
}

func (r *reader) collectTranscript(role kind) {
	row := &r.row
	name := row.get(keyID, keyTranscriptID, keyBare)
	parent, _ := cutByte(row.get(keyParent), ',')
	draft := r.scope.transcripts[string(name)]

	if draft != nil && draft.typ != nil {
		otherParent := parent != nil && string(parent) != draft.gene.key
		elsewhere := draft.hasParts && !draft.overlaps(row.Segment) && !row.isPiece()

		switch {
		case role == kindUnknown:
			r.skipped.add(row.typ.skipped, r.line)
			return
		case otherParent, elsewhere:
			draft = nil
		case draft.typ.kind != kindUnknown:
			r.log.add(draft, &part{Segment: row.Segment, kind: kindTranscript})
			return
		}
	}

	if draft == nil {
		draft = r.newTranscript(name)
	}

	draft.typ, draft.Segment, draft.Line = row.typ, row.Segment, r.line
	r.describeTranscript(draft)

	locus := row.get(keyGeneID, keyLocusTag)
	if parent == nil {
		parent = locus
	}

	draft.namesGene = parent != nil
	if draft.namesGene || draft.gene == nil {
		draft.gene = r.geneNamed(parent)
	}

	if role == kindUnknown {
		return
	}

	r.describeProduct(draft.gene)
	r.scope.lastTranscript = draft

	if locus != nil {
		r.scope.loci[share(locus, draft.gene.key)] = draft
	}
}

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
	case r.unterminated && r.namesParents:
		return errCutRow
	default:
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

		group = row.get(keyID, keyProteinID, keyName, keyGeneName)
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

	p := part{
		Segment: row.Segment,
		kind:    row.typ.kind,
		phase:   row.phase,
		ranked:  row.has(keyRank),
		rank:    number(row.get(keyRank, keyExonNumber)),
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
