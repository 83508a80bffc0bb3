package gff

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
)

// assemble turns the drafts into genes.
func (r *reader) assemble(ctx context.Context) error {
	r.dropSecondParents()
	r.shareListedRows()
	r.dropEvidence()

	for _, draft := range r.transcripts {
		r.settleGene(draft)
	}

	for _, draft := range r.transcripts {
		r.prune(draft)
	}

	for _, scope := range r.scopes {
		scope.nameProteins()
	}

	r.separateCopies()
	r.findOnSeveralSequences()

	for _, scope := range r.scopes {
		scope.close()
	}

	for i, draft := range r.transcripts {
		if i%checkInterval == 0 && ctx.Err() != nil {
			return ctx.Err()
		}

		r.build(draft)

		// The drafts give way to the result, so that the two are never whole in memory together.
		r.transcripts[i], draft.gene.transcript = nil, nil
	}

	r.separateGenes()

	for _, gene := range r.genes {
		r.finishGene(gene)
	}

	r.alignRecords()

	count := len(r.transcripts)
	r.genes, r.transcripts = nil, nil

	if r.shortenedEnsemblIDs {
		r.restoreEnsemblIDs(count)
	}
	r.nameFeatures(count)
	r.nameOmitted()

	slices.SortFunc(r.result.Genes, func(a, b *Gene) int {
		return cmp.Or(a.Sequence.Index-b.Sequence.Index, cmp.Compare(a.Start, b.Start), a.Line-b.Line)
	})

	return nil
}

// close sets the sequence's genetic code and frees the names.
func (s *scope) close() {
	most := 0

	for code, count := range s.geneticCodes {
		commoner := count > most || (count == most && code < s.GeneticCode)
		if code != 0 && commoner {
			s.GeneticCode, most = code, count
		}
	}

	*s = scope{Sequence: s.Sequence}
}

// settleGene chooses the gene of a transcript, now that all rows are known.
func (r *reader) settleGene(draft *transcriptDraft) {
	if draft.dropped {
		return
	}

	if !draft.hasParts() && (draft.typ == nil || draft.typ.kind == kindUnknown) {
		what := "groups of intron or codon rows without a transcript"
		if draft.typ != nil {
			what = draft.typ.skipped
		}

		r.skipped.add(what, draft.Line)
		draft.dropped = true

		return
	}

	scope := draft.scope

	if draft.typ == nil {
		draft.replacePrefixless()
	}

	if draft.typ == nil && draft.byParent {
		parent := scope.genes[draft.key]
		written := unescape([]byte(draft.key))

		if parent != nil && parent.typ != nil {
			draft.gene = parent
		} else if draft.ID.Name == "" {
			draft.ID = parseID(withoutType(written), 0)
			draft.OtherIDs = otherIDs(draft.OtherIDs, draft.ID, written)
		}
	}

	if draft.gene.typ == nil {
		// The parent may be a gene whose row came later under another name, or a transcript.
		gene, parent := scope.genes[draft.gene.key], scope.transcripts[draft.gene.key]

		if gene != nil && gene.typ != nil {
			draft.gene = gene
		} else if parent != nil && parent.typ != nil && parent.typ.kind != kindUnknown {
			draft.gene = parent.gene
		}
	}

	gene := draft.gene

	if !draft.namesNoTranscript() {
		gene.declared++
		gene.transcript = draft
	}

	if draft.precursor {
		gene.precursor = draft.Segment
	}
}

var brakerPrefix = regexp.MustCompile(`^(file_\d+_)+`)

// replacePrefixless mends BRAKER 2, whose parts name file_1_g1.t1 while the transcript's row says g1.t1.
func (d *transcriptDraft) replacePrefixless() {
	prefix := brakerPrefix.FindString(d.key)

	declared := d.scope.transcripts[d.key[len(prefix):]]
	isEmptyRow := declared != nil && declared.typ != nil && !declared.hasParts()
	if prefix == "" || !isEmptyRow {
		return
	}

	declared.dropped = true
	d.typ, d.Segment = declared.typ, declared.Segment
	d.OtherIDs = otherIDs(d.OtherIDs, d.ID, declared.ID.Name)

	gene := d.scope.genes[strings.TrimPrefix(d.gene.key, prefix)]
	if gene != nil {
		gene.OtherIDs = otherIDs(gene.OtherIDs, gene.ID, d.gene.ID.Name)
		d.gene = gene
	}
}

// prune drops a draft that is a part of another transcript.
func (r *reader) prune(draft *transcriptDraft) {
	if draft.dropped {
		return
	}

	gene := draft.gene

	if draft.typ != nil {
		isMicroRNA := cmp.Or(draft.Biotype, draft.typ.biotype) == "miRNA"
		if isMicroRNA && !draft.precursor && gene.precursor.contains(draft.Segment) {
			r.skipped.add("mature microRNAs, whose precursor is the transcript", draft.Line)
			draft.dropped = true
		}

		return
	}

	if draft.namesNoTranscript() {
		r.assignUnnamedRows(draft)
	}

	if !draft.dropped && !draft.has(kindExon) && !draft.has(kindCDS) {
		r.skipped.add("groups of UTR rows without a transcript", draft.Line)
		draft.dropped = true
	}
}

// build adds the transcripts of a draft to its gene. It omits those whose rows contradict each other.
func (r *reader) build(draft *transcriptDraft) {
	if draft.dropped {
		return
	}

	err := r.splicer.load(draft, r.inferred)

	for i := range r.splicer.all {
		if r.splicer.all[i].kind <= kindCDS {
			r.check.usedParts++
		}
	}

	if err != nil || r.scattered[draft] != nil {
		r.omit(draft, product{}, err)
		return
	}

	products, err := r.splicer.products()
	if err != nil {
		r.omit(draft, product{}, err)
		return
	}

	template := *draft.Transcript

	for i, product := range products {
		transcript := draft.Transcript

		if i > 0 {
			transcript = new(template)
			transcript.OtherIDs = nil
			r.inferred.add("transcripts for further proteins of one parent", draft.Line)
		} else if draft.typ == nil {
			r.inferred.add("transcripts for exon or CDS rows without one", draft.Line)
		}

		if err := r.buildTranscript(draft, transcript, product); err != nil {
			r.omit(draft, product, err)
			continue
		}

		r.checkTranscript(draft, transcript, product, len(products) == 1)

		if draft.typ != nil && (template.Start < transcript.Start || template.End > transcript.End) {
			r.inferred.add("shorter spans for transcripts that reach beyond their exons", draft.Line)
		}

		draft.gene.Transcripts = append(draft.gene.Transcripts, transcript)
	}
}

func (r *reader) buildTranscript(draft *transcriptDraft, transcript *Transcript, product product) error {
	gene, protein := draft.gene, product.protein
	typ := cmp.Or(draft.typ, gene.typ, &rowType{})
	pseudo := gene.pseudo || draft.pseudo || (protein != nil && protein.pseudo)

	// A pseudogene codes only if its protein is published. Bakta publishes all.
	coding := protein != nil && (!pseudo || protein.ID.Name != "" || r.bakta)

	pieces, err := r.splicer.splice(transcript, product, coding)
	if err != nil {
		return err
	}

	if coding {
		if err := r.splicer.contradiction(transcript); err != nil {
			return err
		}

		if err := r.placeCDS(transcript, protein, pieces); err != nil {
			return err
		}
	} else if protein != nil {
		r.skipped.add("CDS of pseudogenes", draft.Line)
	}

	if protein == nil && !pseudo && cmp.Or(transcript.Biotype, typ.biotype) == proteinCoding {
		r.skipped.add("proteins of coding transcripts without CDS rows", draft.Line)
		gene.hasBareMRNA = true

		// Some programs call every transcript an mRNA.
		transcript.LacksCDS = gene.Biotype == proteinCoding || isRefSeqRNA(transcript.ID.Name)
	}

	transcript.NumberingDiffers = draft.discrepancy.shiftsNumbers(transcript)

	if transcript.Biotype == "" {
		transcript.Biotype = transcriptBiotype(typ, gene.Biotype, coding, pseudo)
	} else {
		r.result.HasTranscriptBiotypes = true
	}

	transcript.Biotype = receptorBiotype(transcript.Biotype, gene.Symbol)

	return nil
}

// finishGene derives from the transcripts what the gene lacks, and adds it to the result.
func (r *reader) finishGene(gene *geneDraft) {
	mayCode := gene.hasBareMRNA || (len(gene.Transcripts) == 0 && gene.typ != nil && gene.typ.name == "gene")
	declaredCoding := gene.Biotype == proteinCoding || (gene.Biotype == "" && mayCode)

	if len(gene.Transcripts) == 0 {
		if gene.typ == nil || gene.lostTranscript {
			return
		}

		span := Segment{gene.Start, gene.End, cmp.Or(gene.Strand, 1)}
		gene.Transcripts = []*Transcript{{
			Segment: span,
			Biotype: transcriptBiotype(gene.typ, gene.Biotype, false, gene.pseudo),
			Source:  gene.Source,
			Exons:   []Exon{{Segment: span}},
			Line:    gene.Line,
		}}
		gene.Transcripts[0].LacksCDS = gene.Biotype == proteinCoding && !gene.pseudo
		r.inferred.add("non-coding transcripts of one exon for genes without any", gene.Line)
	}

	if gene.typ == nil {
		r.inferred.add("genes for transcripts without one", gene.Line)
	}

	first := gene.Transcripts[0]
	gene.Segment = first.Segment
	biotype := first.Biotype

	for _, transcript := range gene.Transcripts {
		gene.extend(transcript.Segment)

		if transcript.Biotype == proteinCoding {
			biotype = proteinCoding
		}
	}

	r.result.HasGeneBiotypes = r.result.HasGeneBiotypes || gene.Biotype != ""
	gene.Biotype = receptorBiotype(cmp.Or(gene.Biotype, biotype), gene.Symbol)
	gene.Description = strings.TrimSpace(gene.Description)
	r.checkGene(gene, declaredCoding)
	r.result.Genes = append(r.result.Genes, gene.Gene)
}
