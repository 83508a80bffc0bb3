package geneindex

import (
	"context"
	"slices"
	"strings"
	"unsafe"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
)

type cacheKey struct{}

// Of returns the index of a core database. It stays in the database's cache.
func Of(ctx context.Context, db *genomedb.Database, a *assembly.Assembly) (*Index, error) {
	return genomedb.Cached(ctx, db, cacheKey{}, func(ctx context.Context) (*Index, int64, error) {
		b := builder{biotypes: map[string]span{}}
		if err := b.readGenes(ctx, db, a); err != nil {
			return nil, 0, err
		}
		if err := b.readSynonyms(ctx, db); err != nil {
			return nil, 0, err
		}
		ix := b.finish()

		// The cache refuses a value above its budget, and each request would then read all genes. The origin measures
		// its heap, so the part that is not declared here still counts against its memory limit.
		_, budget := memory.Usage()
		return ix, min(ix.size(), budget/2), nil
	})
}

// Description returns a gene's description without the note on its source, as in "… [Source:HGNC Symbol;Acc:…]".
func Description(stored string) string {
	text, _, _ := strings.Cut(stored, "[Source:")
	return strings.TrimSpace(text)
}

// builder collects an Index. Genes must be added in the order of their rows.
type builder struct {
	text     []byte
	biotypes map[string]span
	genes    []storedGene
	tiers    [tierCount][]name
}

func (b *builder) readGenes(ctx context.Context, db *genomedb.Database, a *assembly.Assembly) error {
	if !db.HasColumn("gene", "stable_id") || !db.HasTable("xref") {
		return nil
	}

	const query = `SELECT g.gene_id, g.stable_id, COALESCE(x.display_label, ''), COALESCE(g.description, ''), g.biotype,
		g.seq_region_id, g.seq_region_start, g.seq_region_end, COALESCE(g.source, '')
		FROM {gene} g LEFT JOIN {xref} x ON x.xref_id = g.display_xref_id
		WHERE g.is_current = 1 AND g.stable_id IS NOT NULL ORDER BY g.gene_id`

	var row int64
	var g Gene
	var source string
	return db.Each(ctx, query, nil, func(scan func(...any) error) error {
		err := scan(&row, &g.ID, &g.Symbol, &g.Description, &g.Biotype, &g.Sequence, &g.Start, &g.End, &source)
		if err != nil {
			return err
		}

		g.Description = Description(g.Description)
		g.LRG = genetable.IsLRG(source, g.Biotype)
		g.Alternative = g.LRG || !a.Reference(&assembly.Sequence{ID: g.Sequence})
		b.addGene(row, g)
		return nil
	})
}

func (b *builder) readSynonyms(ctx context.Context, db *genomedb.Database) error {
	if len(b.genes) == 0 || !db.HasTable("external_synonym") {
		return nil
	}

	const query = `SELECT g.gene_id, y.synonym FROM {gene} g CROSS JOIN {external_synonym} y
		ON y.xref_id = g.display_xref_id`

	var row int64
	var synonym string
	return db.Each(ctx, query, nil, func(scan func(...any) error) error {
		if err := scan(&row, &synonym); err != nil {
			return err
		}

		b.addSynonym(row, synonym)
		return nil
	})
}

func (b *builder) addGene(row int64, g Gene) {
	biotype, known := b.biotypes[g.Biotype]
	if !known {
		biotype = b.addText(g.Biotype)
		b.biotypes[g.Biotype] = biotype
	}

	stored := storedGene{
		id: b.addText(g.ID), symbol: b.addText(g.Symbol), description: b.addText(g.Description), biotype: biotype,
		row: row, sequence: g.Sequence, start: uint32(g.Start), end: uint32(g.End),
		alternative: g.Alternative, coding: g.Biotype == "protein_coding", lrg: g.LRG,
	}
	b.genes = append(b.genes, stored)

	b.addName(StableID, stored.id, len(b.genes)-1)
	b.addName(Symbol, stored.symbol, len(b.genes)-1)
}

func (b *builder) addSynonym(row int64, synonym string) {
	gene, isCurrent := findRow(b.genes, row)
	if isCurrent {
		b.addName(Synonym, b.addText(synonym), gene)
	}
}

func (b *builder) addName(kind Kind, text span, gene int) {
	isCopiedName := b.genes[gene].lrg && kind != StableID
	if text.length() == 0 || isCopiedName {
		return
	}

	tier := tierOf(kind, &b.genes[gene])
	b.tiers[tier] = append(b.tiers[tier], name{text, int32(gene)})
}

func (b *builder) addText(text string) span {
	start := len(b.text)
	b.text = append(b.text, strings.TrimSpace(text)...)
	return span{uint32(start), uint32(len(b.text))}
}

// finish sorts the names, and indexes words and spellings. It copies all lists, to free their spare capacity.
func (b *builder) finish() *Index {
	ix := &Index{text: string(b.text), genes: slices.Clone(b.genes)}

	for tier, names := range b.tiers {
		slices.SortFunc(names, ix.compareNames)
		ix.tiers[tier] = slices.Clone(names)
	}
	*b = builder{} // the collector may free the copied lists now

	ix.described, ix.spellings = ix.indexWords(), ix.indexSpellings()
	ix.mayBeSpelt = filterOf(ix.spellings)
	return ix
}

// compareNames gives an order that does not depend on the order in which a database sends its rows.
func (ix *Index) compareNames(a, b name) int {
	order := compareFolded(ix.at(a.span), ix.at(b.span))
	if order == 0 {
		order = strings.Compare(ix.at(ix.genes[a.gene].id), ix.at(ix.genes[b.gene].id))
	}
	if order == 0 {
		order = int(a.gene - b.gene)
	}
	if order == 0 {
		order = strings.Compare(ix.at(a.span), ix.at(b.span))
	}
	return order
}

// size returns the bytes that the index takes in memory.
func (ix *Index) size() int64 {
	size := len(ix.text) + len(ix.genes)*int(unsafe.Sizeof(storedGene{}))
	for _, names := range ix.tiers {
		size += len(names) * int(unsafe.Sizeof(name{}))
	}

	w := &ix.described
	size += 4*(len(w.ranked)+len(w.starts)+len(w.ranks)) + 8*(len(w.words)+len(ix.spellings)+len(ix.mayBeSpelt))
	return int64(size)
}
