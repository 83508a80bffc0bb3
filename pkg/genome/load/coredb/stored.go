package coredb

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/genomedb"
)

// storedXrefs are the cross-references of a loaded core database. Its row numbers count from 1 without gaps.
type storedXrefs struct {
	databases   map[int64]string
	entries     []reference
	numbers     map[[3]string]int32 // in entries, by database, accession and label
	objectXrefs []objectXref        // xref is a number in entries
	evidence    []storedEvidence
	aliases     []alias

	geneDisplays, transcriptDisplays []int32 // numbers in entries, or 0
	redescribed                      []*gene // those that get another description
}

// storedEvidence is a row of ontology_xref.
type storedEvidence struct {
	objectXref int32
	code       string
}

// storedReader reads the tables of a loaded core database. After an error it reads nothing.
type storedReader struct {
	ctx  context.Context
	core *genomedb.Database
	err  error
}

// each scans every row of a table into fields, and calls use. That reports whether the row fits the earlier ones.
func (r *storedReader) each(table, columns string, fields []any, use func() bool) {
	if r.err != nil || !r.core.HasTable(table) {
		return
	}

	query := "SELECT " + columns + " FROM {" + table + "} ORDER BY rowid"
	r.err = r.core.Each(r.ctx, query, nil, func(scan func(...any) error) error {
		if err := scan(fields...); err != nil {
			return err
		}
		if !use() {
			return fmt.Errorf("the table %s of %s is not as origin load wrote it: load the genome again", table, r.core.Name)
		}
		return nil
	})
}

// isRow reports whether number is that of a row.
func isRow[T any](number int32, rows []T) bool { return number >= 1 && int(number) <= len(rows) }

// readStored reads the cross-references of a loaded database, and as much of its features as a table's rows need.
func (d *Database) readStored(ctx context.Context, core *genomedb.Database) error {
	r := &storedReader{ctx: ctx, core: core}
	d.stored = &storedXrefs{databases: map[int64]string{}, numbers: map[[3]string]int32{}}

	d.stored.readEntries(r)
	d.stored.readObjectXrefs(r)
	d.stored.readAliases(r)
	d.readStoredGenes(r)
	d.readStoredTranscripts(r)
	return r.err
}

func (s *storedXrefs) readEntries(r *storedReader) {
	var database int64
	var name string
	r.each("external_db", "external_db_id, db_name", []any{&database, &name}, func() bool {
		s.databases[database] = name
		return true
	})

	const columns = "xref_id, external_db_id, dbprimary_acc, display_label, COALESCE(description, ''), info_type"

	var id int32
	var x reference
	r.each("xref", columns, []any{&id, &database, &x.accession, &x.label, &x.description, &x.infoType}, func() bool {
		x.database = s.databases[database]
		s.entries = append(s.entries, x)
		s.numbers[[3]string{x.database, x.accession, x.label}] = id
		return int(id) == len(s.entries)
	})
}

// kindNamed is the reverse of [objectKind.String]. It returns -1 for any other name.
func kindNamed(name string) objectKind {
	return objectKind(slices.Index([]string{geneKind.String(), transcriptKind.String(), translationKind.String()}, name))
}

func (s *storedXrefs) readAliases(r *storedReader) {
	var a alias
	var kind string
	r.each("stable_id_alias", "alias, object_type, stable_id", []any{&a.name, &kind, &a.stableID}, func() bool {
		a.kind = kindNamed(kind)
		s.aliases = append(s.aliases, a)
		return a.kind >= 0
	})
}

func (s *storedXrefs) readObjectXrefs(r *storedReader) {
	var id int32
	var kind string
	var o objectXref
	r.each("object_xref", "object_xref_id, ensembl_object_type, ensembl_id, xref_id", []any{&id, &kind, &o.id, &o.xref},
		func() bool {
			o.kind = kindNamed(kind)
			s.objectXrefs = append(s.objectXrefs, o)
			return int(id) == len(s.objectXrefs) && o.kind >= 0 && isRow(o.xref, s.entries)
		})

	r.each("identity_xref", "object_xref_id, ensembl_identity, xref_identity",
		[]any{&id, &o.ensemblIdentity, &o.xrefIdentity}, func() bool {
			if !isRow(id, s.objectXrefs) {
				return false
			}

			s.objectXrefs[id-1].ensemblIdentity = o.ensemblIdentity
			s.objectXrefs[id-1].xrefIdentity = o.xrefIdentity
			return true
		})

	var e storedEvidence
	r.each("ontology_xref", "object_xref_id, linkage_type", []any{&e.objectXref, &e.code}, func() bool {
		s.evidence = append(s.evidence, e)
		return isRow(e.objectXref, s.objectXrefs)
	})
}

func (d *Database) readStoredGenes(r *storedReader) {
	s := d.stored
	var id, display int32
	var name string

	synonyms := map[int32][]string{}
	r.each("external_synonym", "xref_id, synonym", []any{&display, &name}, func() bool {
		synonyms[display] = append(synonyms[display], name)
		return true
	})

	const columns = "gene_id, stable_id, COALESCE(display_xref_id, 0), COALESCE(description, '')"

	var description string
	r.each("gene", columns, []any{&id, &name, &display, &description}, func() bool {
		g := &gff.Gene{ID: gff.ID{Name: name}, Symbol: s.label(display), Synonyms: synonyms[display],
			Description: description}

		d.genes = append(d.genes, gene{Gene: g, id: id})
		s.geneDisplays = append(s.geneDisplays, display)
		return int(id) == len(d.genes) && (display == 0 || isRow(display, s.entries))
	})
}

func (d *Database) readStoredTranscripts(r *storedReader) {
	s := d.stored
	var id, parent, display, version int32
	var name string

	r.each("transcript", "transcript_id, gene_id, stable_id, COALESCE(display_xref_id, 0), COALESCE(version, 0)",
		[]any{&id, &parent, &name, &display, &version}, func() bool {
			if !isRow(parent, d.genes) {
				return false
			}

			t := &gff.Transcript{ID: gff.ID{Name: name, Version: version}, Name: s.label(display)}
			g := &d.genes[parent-1]
			g.Transcripts = append(g.Transcripts, t)

			d.transcripts = append(d.transcripts, transcript{Transcript: t, gene: g, id: id})
			s.transcriptDisplays = append(s.transcriptDisplays, display)
			return int(id) == len(d.transcripts) && (display == 0 || isRow(display, s.entries))
		})

	r.each("translation", "translation_id, transcript_id, stable_id", []any{&id, &parent, &name}, func() bool {
		if !isRow(parent, d.transcripts) {
			return false
		}

		t := &d.transcripts[parent-1]
		t.CDS = &gff.CDS{ID: gff.ID{Name: name}}
		t.translation = id
		return true
	})
}

// label returns the label of an entry, or "" if there is none of that number.
func (s *storedXrefs) label(number int32) string {
	if !isRow(number, s.entries) {
		return ""
	}
	return s.entries[number-1].label
}

// complete gives the entry of a new table what only its stored form has. s may be nil.
func (s *storedXrefs) complete(x reference) reference {
	if s == nil {
		return x
	}

	labelled := s.numbers[[3]string{x.database, x.accession, x.label}]
	bare := s.numbers[[3]string{x.database, x.accession, x.accession}]

	if number := cmp.Or(labelled, bare); number != 0 {
		x.description = cmp.Or(x.description, s.entries[number-1].description)
		x.infoType = cmp.Or(x.infoType, s.entries[number-1].infoType)
	}
	return x
}

// writeStoredXrefs writes the stored entries and object xrefs after those of the new tables.
func (d *Database) writeStoredXrefs() {
	s, r := d.stored, &d.references
	d.writeDescribedSymbols()
	rows := d.writeStoredEntries()

	keep := func(o objectXref) {
		switch row := rows[o.xref]; row {
		case droppedEntry:
			return
		case relabelledEntry:
			r.postpone(s.entries[o.xref-1], o)
		default:
			o.xref = row
			r.objectXrefs = append(r.objectXrefs, o)
		}
	}

	for _, o := range s.objectXrefs {
		keep(o)
	}
	for _, e := range s.evidence {
		o := s.objectXrefs[e.objectXref-1]
		o.evidence = int8(r.codes.id(e.code))
		keep(o)
	}

	for i, display := range s.geneDisplays {
		d.genes[i].display = cmp.Or(d.genes[i].display, rows[display])
	}
	for i, display := range s.transcriptDisplays {
		d.transcripts[i].display = rows[display]
	}
}

// These stand for the new row of a stored entry that gets none.
const (
	droppedEntry    = -1 // it held the symbol of a gene, for which a new file names the authority
	relabelledEntry = -2 // it has no label, and a new table has it with one
)

// writeStoredEntries returns the new row of each stored entry, by its number.
func (d *Database) writeStoredEntries() []int32 {
	s, r := d.stored, &d.references
	rows := make([]int32, len(s.entries)+1)

	namesGene := make([]bool, len(rows))
	for i, display := range s.geneDisplays {
		namesGene[display] = true

		if display != 0 && d.genes[i].display != 0 && s.entries[display-1].database == geneNames {
			rows[display] = droppedEntry
		}
	}

	inTables := map[referenceKey]bool{} // the keys have no label
	for key := range r.written {
		key.label = ""
		inTables[key] = true
	}

	for i, x := range s.entries {
		number := i + 1
		if rows[number] == droppedEntry {
			continue
		}

		key := referenceKey{database: r.databases.id(x.database), accession: x.accession}
		isBare := x.label == x.accession && !namesGene[number]
		isRepeated := r.written[referenceKey{key.database, x.accession, x.label}] != 0

		switch {
		case x.database == transcriptNames: // each transcript has its own
			rows[number] = r.writeNew(x)
		case isBare && inTables[key] && !isRepeated:
			rows[number] = relabelledEntry
		default:
			rows[number] = r.write(x)
		}
	}
	return rows
}
