package coredb

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/load/geneset"
)

// coordSystem is the ID of the only coordinate system, which holds both the features and the DNA.
const coordSystem = 1

func (d *Database) sequenceTables() []content {
	return []content{
		{"coord_system", "name version rank attrib", d.fillCoordSystem},
		{"seq_region", "seq_region_id name coord_system_id length", d.fillSequences},
		{"seq_region_attrib", "seq_region_id attrib_type_id value", d.fillSequenceAttributes},
		{"seq_region_synonym", "seq_region_id synonym external_db_id", d.fillSequenceSynonyms},
		{"meta_coord", "table_name coord_system_id max_length", d.fillLongestFeatures},
	}
}

// allowNamesInOtherCase makes the key on the sequences' names a plain one if two differ only in case, which it ignores.
func (d *Database) allowNamesInOtherCase(table *mysqldump.Table) {
	folded := make(map[string]bool, len(d.Set.Sequences))
	for _, s := range d.Set.Sequences {
		folded[strings.ToLower(s.Name)] = true
	}

	for i, key := range table.Keys {
		if key.Kind == mysqldump.Unique && len(folded) < len(d.Set.Sequences) {
			table.Keys[i].Kind = mysqldump.Index
		}
	}
}

func (d *Database) fillCoordSystem(rows *generate.Rows) error {
	name := "chromosome"
	if slices.ContainsFunc(d.Set.Sequences, func(s *geneset.Sequence) bool { return !s.Chromosome }) {
		name = "primary_assembly"
	}

	rows.Add(text(name), text(d.Identity.Assembly), number(1), text("default_version,sequence_level"))
	return nil
}

func (d *Database) fillSequences(rows *generate.Rows) error {
	for _, s := range d.Set.Sequences {
		rows.Add(number(s.ID), text(s.Name), number(coordSystem), number(s.Length))
	}
	return nil
}

func (d *Database) fillSequenceAttributes(rows *generate.Rows) error {
	add := func(s *geneset.Sequence, code string, value int) {
		rows.Add(number(s.ID), number(d.attributes.id(code)), text(strconv.Itoa(value)))
	}

	for _, s := range d.Set.Sequences {
		add(s, "toplevel", 1)
		if !s.Reference {
			add(s, "non_ref", 1)
		}
		if s.Code.ID != 1 {
			add(s, "codon_table", s.Code.ID)
		}
		if s.Circular {
			add(s, "circular_seq", 1)
		}
	}

	for i, s := range d.Set.Karyotype() {
		add(s, "karyotype_rank", i+1)
	}
	return nil
}

func (d *Database) fillSequenceSynonyms(rows *generate.Rows) error {
	for _, s := range d.Set.Sequences {
		for _, synonym := range s.Synonyms {
			database := 0
			switch {
			case fastatext.IsAccession(synonym) && strings.Contains(synonym, "_"):
				database = d.references.databases.id("RefSeq_genomic")
			case fastatext.IsAccession(synonym):
				database = d.references.databases.id("INSDC")
			case strings.HasPrefix(synonym, "chr"):
				database = d.references.databases.id("UCSC")
			}

			rows.Add(number(s.ID), text(synonym), generate.IntOrNull(database))
		}
	}
	return nil
}

// fillLongestFeatures records how far before an interval a query must look.
func (d *Database) fillLongestFeatures(rows *generate.Rows) error {
	var gene, transcript, exon int
	for _, t := range d.transcripts {
		gene = max(gene, t.gene.Len())
		transcript = max(transcript, t.Len())
		for _, x := range t.Exons {
			exon = max(exon, x.Len())
		}
	}

	rows.Add(text("gene"), number(coordSystem), number(gene))
	rows.Add(text("transcript"), number(coordSystem), number(transcript))
	rows.Add(text("exon"), number(coordSystem), number(exon))
	return nil
}
