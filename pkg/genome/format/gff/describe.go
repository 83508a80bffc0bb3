package gff

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// share returns value as a string. It uses the memory of known if that ends with it, as "gene:X" ends with "X".
func share(value []byte, known string) string {
	offset := len(known) - len(value)
	if offset >= 0 && known[offset:] == string(value) {
		return known[offset:]
	}

	return string(value)
}

// shareText is share for a value that may have escapes.
func shareText(value []byte, known string) string {
	for _, c := range value {
		if c == '%' || !isPlain(c) {
			return strings.TrimSpace(unescape(value))
		}
	}

	return share(value, known)
}

func (r *reader) source(k key) string {
	source := r.row.get(k)
	if source == nil && string(r.row.columns[columnSource]) != "." {
		source = r.row.columns[columnSource]
	}

	return r.word(source)
}

// describeGene reads a gene's own row.
func (r *reader) describeGene(gene *geneDraft) {
	row := &r.row

	gene.typ = row.typ
	gene.Segment = row.Segment
	gene.Line = r.line
	gene.Symbol = row.text(keyGeneName, keyName)
	gene.Description = cmp.Or(row.text(keyDescription, keyProduct, keyFullName), gene.Description)
	gene.Biotype = ensemblBiotype(r.word(row.get(keyGeneBiotype, keyBiotype)))
	gene.Source = r.source(keyGeneSource)
	gene.LogicName = r.word(row.get(keyLogicName))
	gene.Xrefs = r.geneXrefs(r.xrefs())
	gene.extraCopy = row.isTrue(keyExtraCopy)
	gene.pseudo = row.isTrue(keyPseudo) || isPseudogene(cmp.Or(gene.Biotype, row.typ.name))

	for synonym := range row.list(keySynonym) {
		gene.Synonyms = append(gene.Synonyms, unescape(synonym))
	}

	written := shareText(row.get(keyID, keyBare), gene.key)
	stable := shareText(row.get(keyGeneID, keyLocusTag), gene.key)

	gene.ID = parseID(cmp.Or(stableName(stable, written), gene.Symbol), number(row.get(keyGeneVersion, keyVersion)))
	gene.Naming = r.namingOf(stable, gene.ID, keyGeneVersion, keyVersion)
	gene.OtherIDs = otherIDs(nil, gene.ID, written, stable, row.text(keyLocusTag))

	// Araport and WormBase repeat the ID as the Name. Elsewhere, locus is a number or a cluster of transcripts.
	symbol := row.text(keySymbol)
	if symbol == "" && strings.HasPrefix(gene.Source, "WormBase") {
		symbol = row.text(keyLocus)
	}

	if symbol != "" && (gene.Symbol == "" || gene.Symbol == gene.ID.Name) {
		gene.Symbol = symbol
	}

	if row.has(keyOldLocusTag) {
		old := slices.DeleteFunc(strings.Split(row.text(keyOldLocusTag), ","), gene.ID.isWrittenAs)
		gene.OtherIDs = distinct(append(gene.OtherIDs, old...))
	}
}

// describeGeneByChild reads what a transcript or part says about a gene that has no row so far.
func (r *reader) describeGeneByChild(gene *geneDraft) {
	row := &r.row

	written := shareText([]byte(gene.key), gene.key)
	stable := shareText(row.get(keyGeneID, keyLocusTag), gene.key)

	if written == "" && row.typ.kind < kindTranscript {
		written = row.text(keyID, keyProteinID, keyName, keyGeneName)
	}

	gene.ID = parseID(stableName(stable, written), number(row.get(keyGeneVersion)))
	gene.Naming = r.namingOf(stable, gene.ID, keyGeneVersion)
	gene.OtherIDs = otherIDs(nil, gene.ID, written, stable, row.text(keyLocusTag))
	gene.Symbol = row.text(keyGeneName)
	gene.Biotype = ensemblBiotype(r.word(row.get(keyGeneBiotype)))
	gene.Source = r.source(keyGeneSource)
	gene.Xrefs = r.geneXrefs(nil)
	gene.extraCopy = row.isTrue(keyExtraCopy)
}

// describeProduct lets the product of a transcript or CDS describe its gene.
func (r *reader) describeProduct(gene *geneDraft) {
	if gene.Description == "" {
		gene.Description = r.row.text(keyProduct)
	}
}

// describeTranscript reads a transcript's own row.
func (r *reader) describeTranscript(draft *transcriptDraft) {
	row := &r.row
	r.describeTranscriptByPart(draft)

	written := shareText(row.get(keyID, keyBare), draft.key)
	stable := shareText(row.get(keyTranscriptID), draft.key)

	// Prokka calls the row X_mRNA, and the sequence X.
	if stable == "" && row.has(keyLocusTag) && strings.EqualFold(written, row.text(keyLocusTag)+"_"+row.typ.name) {
		stable = row.text(keyLocusTag)
	}

	draft.ID = parseID(stableName(stable, written), number(row.get(keyTranscriptVersion, keyVersion)))
	draft.Naming = r.namingOf(stable, draft.ID, keyTranscriptVersion, keyVersion)
	draft.OtherIDs = otherIDs(nil, draft.ID, written, stable)
	draft.Xrefs = append(draft.Xrefs, r.xrefs()...)
	draft.pseudo = row.isTrue(keyPseudo)
	draft.transSpliced = draft.transSpliced || row.isTransSpliced()
	draft.precursor = strings.HasSuffix(row.typ.name, "primary_transcript") ||
		string(row.get(keyTranscriptBiotype)) == "primary_transcript"
	r.describeRecord(draft)

	if draft.Name == "" {
		draft.Name = shareText(row.get(keyName), draft.key)
	}

	if draft.Biotype == "" {
		draft.Biotype = ensemblBiotype(r.word(row.get(keyBiotype)))
	}
}

// describeTranscriptByPart reads the attributes of a transcript that its parts repeat.
func (r *reader) describeTranscriptByPart(draft *transcriptDraft) {
	row := &r.row

	if draft.typ == nil {
		stable := shareText(row.get(keyTranscriptID), draft.key)

		draft.ID = parseID(stableName(stable, ""), number(row.get(keyTranscriptVersion)))
		draft.Naming = r.namingOf(stable, draft.ID, keyTranscriptVersion)
		draft.OtherIDs = otherIDs(nil, draft.ID, stable)
		draft.byParent = row.has(keyParent)
		r.describeRecord(draft)
	}

	draft.Name = row.text(keyTranscriptName)
	draft.Source = r.source(keyTranscriptSource)
	draft.SupportLevel = r.word(row.get(keySupportLevel))
	draft.Tags = r.tags()
	draft.Biotype = ""
	draft.Xrefs = nil

	// NCBI's GTF has the type here. An mRNA may belong to a pseudogene.
	biotype := r.word(row.get(keyTranscriptBiotype))
	if biotype != "mRNA" {
		draft.Biotype = ensemblBiotype(biotype)
	}

	if row.has(keyCCDS) {
		draft.Xrefs = []Xref{{"CCDS", row.text(keyCCDS)}}
	}
}

// describeProtein reads a CDS row, and points its part at the protein.
func (r *reader) describeProtein(draft *transcriptDraft, p *part) error {
	row := &r.row
	name := row.get(keyProteinID, keyLocusTag)

	count := len(draft.proteins)
	isNew := count == 0 || draft.proteins[count-1].key != string(name)

	followsLast := count > 0 && p.rank > 1 && p.rank == uint32(draft.proteins[count-1].rank)+1
	if isNew && draft.key == "" && followsLast {
		isNew = false
		r.inferred.add("CDS rows joined to the row before by their exon number, despite another protein_id", r.line)
	}

	if isNew {
		protein, err := r.newProtein(name)
		if err != nil {
			return err
		}

		draft.proteins = append(draft.proteins, protein)
		r.describeProduct(draft.gene)
	}

	p.protein = uint32(len(draft.proteins) - 1)
	protein := &draft.proteins[p.protein]
	protein.rank = uint16(p.rank)

	if !row.has(keyProteinID) && protein.label != string(row.get(keyID, keyName)) {
		p.name = row.get(keyID, keyName)
	}

	// Prodigal writes a digit for the left end and one for the right.
	partial := string(row.get(keyPartial))
	openStart := row.has(keyStartRange) || partial == "10" || partial == "11"
	openEnd := row.has(keyEndRange) || partial == "01" || partial == "11"

	if row.Strand < 0 {
		openStart, openEnd = openEnd, openStart
	}

	protein.openStart = protein.openStart || openStart
	protein.openEnd = protein.openEnd || openEnd
	protein.partial = protein.partial || strings.EqualFold(partial, "true")

	if protein.exceptions == "" && row.has(keyTranslExcept) {
		protein.exceptions = row.text(keyTranslExcept)
	}

	return nil
}

func (r *reader) newProtein(name []byte) (proteinDraft, error) {
	row := &r.row
	label := string(row.get(keyID, keyName))

	protein := proteinDraft{
		CDS:    &CDS{Xrefs: r.xrefs(), GeneticCode: r.geneticCode},
		key:    share(name, label),
		label:  label,
		hasID:  row.has(keyID),
		pseudo: row.isTrue(keyPseudo),
		slips:  row.has(keyException),
	}

	stable := shareText(row.get(keyProteinID), protein.key)
	protein.ID = parseProteinID(stableName(stable, ""), number(row.get(keyProteinVersion, keyVersion)))
	protein.Naming = r.namingOf(stable, protein.ID, keyProteinVersion, keyVersion)
	protein.OtherIDs = otherIDs(nil, protein.ID, shareText(row.get(keyID), label), stable,
		row.text(keyProteinSourceID))

	if row.has(keyTranslTable) {
		protein.GeneticCode = int(number(row.get(keyTranslTable)))
		if protein.GeneticCode == 0 {
			return protein, fmt.Errorf("transl_table is %.30q: write the number of a genetic code, such as 11",
				row.get(keyTranslTable))
		}
	}

	r.scope.geneticCodes[protein.GeneticCode]++

	source := row.columns[columnSource]
	if !r.codingSources[string(source)] {
		r.codingSources[string(source)] = true
		r.result.Header.Prokaryote = r.result.Header.Prokaryote || prokaryoteSource.Match(source)
	}

	return protein, nil
}

var knownTags = []string{
	"Ensembl_canonical", "MANE_Select", "MANE_Plus_Clinical", "RefSeq_Select", "basic", "gencode_basic",
	"gencode_primary", tagOpenStart, tagOpenEnd, "mRNA_start_NF", "mRNA_end_NF",
}

const (
	tagOpenStart    = "cds_start_NF"
	tagOpenEnd      = "cds_end_NF"
	tagTransSpliced = "trans_spliced"
)

// tags returns the row's tags. Rows with the same tags share the slice.
func (r *reader) tags() []string {
	tags, known := r.tagLists[string(r.row.get(keyTag))]
	if known {
		return tags
	}

	for written := range r.row.list(keyTag) {
		tag := strings.ReplaceAll(unescape(written), " ", "_")

		for _, spelling := range knownTags {
			if strings.EqualFold(tag, spelling) {
				tag = spelling
			}
		}

		tags = append(tags, tag)
	}

	tags = slices.Clip(distinct(tags))
	r.tagLists[string(r.row.get(keyTag))] = tags

	return tags
}

func (t *Transcript) addTag(tag string) {
	if !slices.Contains(t.Tags, tag) {
		t.Tags = append(slices.Clip(t.Tags), tag)
	}
}

func (r *reader) xrefs() []Xref {
	if !r.row.has(keyXref) {
		return nil
	}

	xrefs := make([]Xref, 0, bytes.Count(r.row.get(keyXref), []byte(","))+1)

	for xref := range r.row.list(keyXref) {
		database, accession := cutByte(xref, ':')
		if len(database) > 0 && len(accession) > 0 {
			xrefs = append(xrefs, Xref{r.word(database), unescape(accession)})
		}
	}

	return xrefs
}

// geneXrefs appends the references that GENCODE gives in attributes of their own.
func (r *reader) geneXrefs(xrefs []Xref) []Xref {
	if r.row.has(keyHGNC) {
		xrefs = append(xrefs, Xref{"HGNC", r.row.text(keyHGNC)})
	}

	if r.row.has(keyMGI) {
		xrefs = append(xrefs, Xref{"MGI", r.row.text(keyMGI)})
	}

	return xrefs
}
