package coredb

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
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
