package coredb

import (
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/load/generate"
)

// listTables returns the small tables that list what the others have used.
func (d *Database) listTables() []content {
	return []content{
		{"biotype", "name object_type biotype_group so_acc so_term", d.fillBiotypes},
		{"genome_statistics", "statistic value attrib_type_id", d.fillStatistics},
		{"attrib_type", "code name", d.attributes.fill(func(code string) []mysqldump.Value {
			return []mysqldump.Value{text(code), text(code)}
		})},
		{"analysis", "logic_name", d.analyses.fill(func(name string) []mysqldump.Value {
			return []mysqldump.Value{text(strings.ToLower(name))}
		})},
		{"analysis_description", "analysis_id display_label", d.analyses.fill(func(name string) []mysqldump.Value {
			return []mysqldump.Value{number(d.analyses.id(name)), text(name)}
		})},
		d.databaseList(),
	}
}

func (d *Database) databaseList() content {
	row := func(name string) []mysqldump.Value {
		return []mysqldump.Value{text(name), text(displayName(name)), text("XREF"), text("MISC")}
	}
	return content{"external_db", "db_name db_display_name status type", d.references.databases.fill(row)}
}

// fill returns a function that adds one row for each name.
func (n *numbering) fill(row func(name string) []mysqldump.Value) func(*generate.Rows) error {
	return func(rows *generate.Rows) error {
		for _, name := range n.names {
			rows.Add(row(name)...)
		}
		return nil
	}
}

// soTerm is a term of the Sequence Ontology.
type soTerm struct {
	accession, name string
}

// biotypeClass is what Ensembl records about a biotype.
type biotypeClass struct {
	group            string
	statistic        string // that counts its genes
	gene, transcript soTerm
}

// shortRNAs maps the biotypes of short non-coding RNAs to their accessions in the Sequence Ontology.
var shortRNAs = map[string]string{
	"miRNA": "SO:0000276", "rRNA": "SO:0000252", "tRNA": "SO:0000253", "snRNA": "SO:0000274", "snoRNA": "SO:0000275",
	"scRNA": "SO:0000013", "piRNA": "SO:0001035", "tmRNA": "SO:0000584", "SRP_RNA": "SO:0000590", "ncRNA": "SO:0000655",
}

var (
	codingBiotypes = []string{"protein_coding", "protein_coding_LoF", "nonsense_mediated_decay", "non_stop_decay"}
	longRNAs       = []string{"lncRNA", "lincRNA", "antisense", "antisense_RNA", "processed_transcript",
		"retained_intron", "sense_intronic", "sense_overlapping", "protein_coding_CDS_not_defined"}
)

func classify(biotype string) biotypeClass {
	rnaGene := soTerm{"SO:0001263", "ncRNA_gene"}
	rna := strings.TrimPrefix(biotype, "Mt_")
	immuneSegment := strings.HasPrefix(biotype, "IG_") || strings.HasPrefix(biotype, "TR_")

	switch {
	case strings.Contains(biotype, "pseudogene"):
		return biotypeClass{"pseudogene", "pseudogene_cnt", soTerm{"SO:0000336", "pseudogene"},
			soTerm{"SO:0000516", "pseudogenic_transcript"}}
	case immuneSegment || slices.Contains(codingBiotypes, biotype):
		return biotypeClass{"coding", "coding_cnt", soTerm{"SO:0001217", "protein_coding_gene"}, soTerm{"SO:0000234", "mRNA"}}
	case slices.Contains(longRNAs, biotype):
		return biotypeClass{"lnoncoding", "noncoding_cnt", rnaGene, soTerm{"SO:0001877", "lnc_RNA"}}
	case shortRNAs[rna] != "":
		return biotypeClass{"snoncoding", "noncoding_cnt", rnaGene, soTerm{shortRNAs[rna], rna}}
	case strings.HasSuffix(biotype, "RNA") || biotype == "ribozyme":
		return biotypeClass{"mnoncoding", "noncoding_cnt", rnaGene, soTerm{shortRNAs["ncRNA"], "ncRNA"}}
	}
	return biotypeClass{"undefined", "", soTerm{"SO:0000704", "gene"}, soTerm{"SO:0000673", "transcript"}}
}

func (d *Database) fillBiotypes(rows *generate.Rows) error {
	var used numbering
	for _, t := range d.transcripts {
		used.id(t.gene.Biotype)
		used.id(t.Biotype)
	}

	for _, name := range used.names {
		c := classify(name)
		rows.Add(text(name), text("gene"), text(c.group), text(c.gene.accession), text(c.gene.name))
		rows.Add(text(name), text("transcript"), text(c.group), text(c.transcript.accession), text(c.transcript.name))
	}
	return nil
}

func (d *Database) fillStatistics(rows *generate.Rows) error {
	counts := map[string]int{"transcript": len(d.transcripts)}
	for _, s := range d.Set.Sequences {
		counts["total_length"] += s.Length
		if s.Reference {
			counts["ref_length"] += s.Length
		}
	}
	for _, g := range d.genes {
		counts[classify(g.Biotype).statistic]++
	}
	delete(counts, "")

	for _, name := range slices.Sorted(maps.Keys(counts)) {
		rows.Add(text(name), number(counts[name]), number(d.attributes.id(name)))
	}
	return nil
}
