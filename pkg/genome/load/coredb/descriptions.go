package coredb

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/gff"
)

// describingDatabases are those whose entries can give a gene its symbol and its description, the preferred one first.
var describingDatabases = slices.Concat(namingAuthorities, []string{
	"CGNC", "SGD_GENE", "FlyBaseName_gene", "wormbase_locus", "TAIR_SYMBOL", "miRBase", "RFAM", "EntrezGene",
})

// xrefDescription is a gene's description from a cross-reference.
type xrefDescription struct {
	text string
	rank int // in describingDatabases
}

// describeBy offers a gene the description of an entry that has its symbol.
func (g *gene) describeBy(entry reference) {
	rank := slices.Index(describingDatabases, entry.database)
	if rank < 0 || entry.description == "" {
		return
	}

	hasBetter := g.fromXref.text != "" && g.fromXref.rank <= rank
	if hasBetter || g.Description != "" {
		return
	}

	// Ensembl ends each description with its source.
	name, _, _ := strings.Cut(entry.description, " [Source:")
	text := fmt.Sprintf("%s [Source:%s;Acc:%s]", name, displayName(entry.database), entry.accession)
	g.fromXref = xrefDescription{text, rank}
}

func (g *gene) description() string { return cmp.Or(g.Description, g.fromXref.text) }

// DescribedByXrefs counts the genes that got their description from d.XrefTables. The tables must have been written.
func (d *Database) DescribedByXrefs() (count int) {
	for _, g := range d.genes {
		if g.fromXref.text != "" {
			count++
		}
	}
	return count
}

// describeStored lets describe change the stored genes, and notes those whose description it has changed.
func (d *Database) describeStored(describe func([]*gff.Gene) error) error {
	genes, before := make([]*gff.Gene, len(d.genes)), make([]string, len(d.genes))
	for i, g := range d.genes {
		genes[i], before[i] = g.Gene, g.Description
	}

	if err := describe(genes); err != nil {
		return err
	}

	for i := range d.genes {
		if genes[i].Description != before[i] {
			d.stored.redescribed = append(d.stored.redescribed, &d.genes[i])
		}
	}
	return nil
}

// writeDescribedSymbols gives the symbols of newly described genes the entries that a first load would give them.
func (d *Database) writeDescribedSymbols() {
	s, r := d.stored, &d.references

	for _, g := range s.redescribed {
		display := s.geneDisplays[g.id-1]

		// The gene has no symbol, or a table has told who gave it.
		if display == 0 || g.display != 0 || s.entries[display-1].database != geneNames {
			continue
		}

		entry := symbolOf(g.Gene)
		if entry.database == geneNames {
			s.entries[display-1].description = entry.description
			continue
		}

		// The description names the authority, as in [Source:HGNC Symbol;Acc:HGNC:1097].
		g.display = r.write(s.complete(entry))
		r.attach(object{geneKind, g.id}, g.display)
	}
}
