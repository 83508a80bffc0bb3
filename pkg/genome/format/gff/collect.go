package gff

import (
	"bytes"
	"errors"
	"fmt"
	"math"
)

var errCutRow = errors.New("the file seems to be cut off in this row: " +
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
		proteinRows:  map[string]string{},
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

	isCutTranscript := r.unterminated && r.namesParents && row.typ.name == "mrna" &&
		r.scope.transcripts[string(row.get(keyID, keyTranscriptID, keyBare))] == nil
	if isCutTranscript {
		return errCutRow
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

// collectProteinRow notes the ID of a protein or polypeptide row, because CDS rows may name it as their parent.
func (r *reader) collectProteinRow() {
	row := &r.row

	if row.attributes.parse(row.columns[columnAttributes]) == nil && row.has(keyID) {
		r.scope.proteinRows[string(row.get(keyID))] = string(row.get(keyDerivesFrom, keyParent))
	}
}

// isOfOtherSource reports whether another program wrote the current row. Gene finders count their genes from g1, so
// a file that joins their results repeats IDs at one place.
func (r *reader) isOfOtherSource(k key, source string) bool {
	own := r.source(k)

	return own != source && own != "" && source != ""
}

func (r *reader) collectGene() {
	row := &r.row
	name := row.get(keyID, keyGeneID, keyLocusTag, keyBare, keyName)
	gene := r.scope.genes[string(name)]

	if gene != nil && gene.typ != nil {
		continues := !gene.hasChildren && row.get(keyID, keyGeneID, keyLocusTag) != nil
		overlaps := gene.overlaps(row.Segment) && !(gene.hasChildren && r.isOfOtherSource(keyGeneSource, gene.Source))

		if gene.key == string(name) && (continues || overlaps || row.isPiece()) {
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

	gene.hasLocus = true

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

	if gene == nil && last != nil && last.contains(row.Segment) && !row.isNestedIn(last) {
		fillsGene := !last.hasChildren && last.Segment == row.Segment
		addsLocusTag := !last.hasLocus && row.get(keyParent, keyGeneID) == nil

		namesNoOther := name == nil || (fillsGene && addsLocusTag)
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
	gene.isNamed = gene.isNamed || name != nil

	return gene
}

// isNestedIn reports whether a row that names no gene is an RNA gene of its own, such as a snoRNA in an intron of SGD.
func (row *row) isNestedIn(gene *geneDraft) bool {
	isRNA := row.typ.kind == kindTranscript && row.typ.biotype != "" && row.typ.biotype != proteinCoding
	if !isRNA || row.has(keyDerivesFrom) || row.Segment == gene.Segment {
		return false
	}

	if row.has(keyGeneName) && gene.Symbol != "" {
		return row.text(keyGeneName) != gene.Symbol
	}

	return gene.isNamed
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
		elsewhere := draft.hasParts() && !draft.overlaps(row.Segment) && !row.isPiece()
		rival := draft.hasParts() && r.isOfOtherSource(keyTranscriptSource, draft.Source)

		switch {
		case role == kindUnknown:
			r.skipped.add(row.typ.skipped, r.line)
			return
		case otherParent, elsewhere, rival:
			draft = nil
		case draft.typ.kind != kindUnknown:
			r.log.add(draft, &part{Segment: row.Segment, kind: kindTranscript})
			return
		}
	}

	if draft == nil && role == kindTranscript && parent == nil {
		draft = r.nameEarlierRows(name)
	}

	if draft == nil {
		draft = r.newTranscript(name)
	}

	draft.typ = row.typ
	draft.Segment = row.Segment
	draft.Line = r.line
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

// nameEarlierRows gives a transcript's name to the earlier exon and UTR rows that named only its locus. It may return
// nil.
func (r *reader) nameEarlierRows(name []byte) *transcriptDraft {
	draft := r.scope.loci[string(r.row.get(keyGeneID, keyLocusTag))]
	if name == nil || draft == nil || draft.typ != nil || len(draft.proteins) > 0 {
		return nil
	}

	draft.key = string(name)
	r.scope.transcripts[draft.key] = draft

	return draft
}
