package coredb

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/xreftable"
	"mirrornet/pkg/genome/load/geneset"
)

// XrefTable is a file of cross-references, and what became of its rows.
type XrefTable struct {
	File string
	Text io.Reader
	// Optional is true if the genome loads without the table. Unusable then tells why it was left out.
	Optional bool
	Unusable error

	Skipped xreftable.Skipped
	// Rows and UnknownRows count the rows that name a feature of the gene set, and the others.
	Rows, UnknownRows int
	// OtherVersions counts MANE's pairs that name another version of a transcript.
	OtherVersions int
	// UnknownDatabases counts the rows of each database whose name in Ensembl's API is not known.
	UnknownDatabases map[string]int
}

// featureIndex holds the row numbers of features, by kind and by stable ID or alias.
type featureIndex map[objectKind]map[string]int32

func (d *Database) indexFeatures() featureIndex {
	index := featureIndex{geneKind: {}, transcriptKind: {}, translationKind: {}}
	for _, t := range d.transcripts {
		index[geneKind][t.gene.ID.Name] = t.gene.id
		index[transcriptKind][t.ID.Name] = t.id
		if t.CDS != nil {
			index[translationKind][t.CDS.ID.Name] = t.translation
		}
	}

	d.eachAlias(func(a alias) {
		ids := index[a.kind]
		ids[a.name] = cmp.Or(ids[a.name], ids[a.stableID])
	})

	for _, ids := range index {
		delete(ids, "") // a dump may have features without a stable ID
	}
	return index
}

// readXrefTables attaches each row of the tables to a feature.
func (d *Database) readXrefTables() error {
	if len(d.XrefTables) == 0 {
		return nil
	}

	features := d.indexFeatures()
	for _, table := range d.XrefTables {
		err := d.readXrefTable(table, features)
		if err != nil && !table.Optional {
			return err
		}
		table.Unusable = err
	}
	return nil
}

func (d *Database) readXrefTable(table *XrefTable, features featureIndex) (err error) {
	table.UnknownDatabases = map[string]int{}
	unknownID := ""

	table.Skipped, err = xreftable.Read(table.Text, table.File, func(row xreftable.Row) error {
		database, known := findDatabase(row.Database)
		kind, id := ownerOf(row, database.kind)

		target := object{kind, cmp.Or(features[kind][id], features[kind][geneset.Unversioned(id)])}
		if target.id == 0 {
			table.UnknownRows++
			unknownID = cmp.Or(unknownID, id)
			return nil
		}

		table.Rows++
		if !known {
			table.UnknownDatabases[database.name]++
		}

		if row.MANE != "" {
			d.addPair(table, row, features)
			return nil
		}

		d.addTableRow(row, database.name, target, 0)
		for _, code := range row.Evidence {
			d.addTableRow(row, database.name, target, int8(d.references.codes.id(code)))
		}
		return nil
	})
	if err != nil {
		return err
	}

	if table.Rows == 0 && table.UnknownRows > 0 {
		return fmt.Errorf("%s names no feature of the annotation: it has IDs such as %q, and the annotation such as %q; "+
			"give --xrefs the table of this gene set", table.File, unknownID, d.genes[0].ID.Name)
	}
	return nil
}

// ownerOf returns the feature of a row that is of the usual kind, or else the most specific one.
func ownerOf(row xreftable.Row, usual objectKind) (objectKind, string) {
	ids := [...]string{geneKind: row.Gene, transcriptKind: row.Transcript, translationKind: row.Protein}

	for _, kind := range []objectKind{usual, translationKind, transcriptKind} {
		if ids[kind] != "" {
			return kind, ids[kind]
		}
	}
	return geneKind, row.Gene
}

func (d *Database) addTableRow(row xreftable.Row, database string, target object, evidence int8) {
	r := &d.references
	entry := reference{database, row.Accession, row.Label, row.Description, row.InfoType}
	attached := objectXref{object: target, ensemblIdentity: row.EnsemblIdentity, xrefIdentity: row.XrefIdentity,
		evidence: evidence}

	// As in the annotation's entries, only the label has a version.
	bare := geneset.Unversioned(row.Accession)
	omitsVersions := database == "CCDS" || strings.HasPrefix(database, "RefSeq_")
	if omitsVersions && bare != row.Accession {
		entry.accession, entry.label = bare, cmp.Or(row.Label, row.Accession)
	}

	if entry.label == "" {
		if !d.namesAnotherTranscript(entry, target) {
			r.postpone(entry, attached)
		}
		return
	}

	attached.xref = r.write(d.stored.complete(entry))
	r.objectXrefs = append(r.objectXrefs, attached)

	namesGene := target.kind == geneKind && entry.label == d.genes[target.id-1].Symbol
	if !namesGene {
		return
	}

	g := &d.genes[target.id-1]
	g.describeBy(entry)
	if slices.Contains(namingAuthorities, database) {
		g.display = attached.xref
	}
}

// namesAnotherTranscript is for entrez.tsv, which lists the names of all transcripts of a gene beside each of them.
func (d *Database) namesAnotherTranscript(entry reference, target object) bool {
	if entry.database != "EntrezGene_trans_name" || target.kind != transcriptKind {
		return false
	}

	t := d.transcripts[target.id-1]
	return len(t.gene.Transcripts) > 1 && t.Name != entry.accession
}

// unlabelled holds the rows without a label. They wait until all others are written, because another table or the
// annotation may have the same entry with its label.
type unlabelled struct {
	entries     []reference
	numbers     map[referenceKey]int32 // in entries, from 1; the keys have no label
	objectXrefs []objectXref           // xref is a number in entries
}

func (r *references) postpone(x reference, o objectXref) {
	u := &r.unlabelled
	key := referenceKey{database: r.databases.id(x.database), accession: x.accession}

	if u.numbers[key] == 0 {
		key.accession = strings.Clone(x.accession) // frees the table's line
		u.entries = append(u.entries, reference{r.databases.names[key.database-1], key.accession, key.accession,
			strings.Clone(x.description), strings.Clone(x.infoType)})
		u.numbers[key] = int32(len(u.entries))
	}

	o.xref = u.numbers[key]
	u.objectXrefs = append(u.objectXrefs, o)
}

// attachUnlabelled gives each postponed row the entry with its accession that the feature has, else the first one, else
// a new one.
func (r *references) attachUnlabelled() {
	u := r.unlabelled
	if len(u.objectXrefs) == 0 {
		return
	}

	numberOf := map[int32]int32{}            // by row of xref
	first := make([]int32, len(u.entries)+1) // a row of xref, by number
	for key, xref := range r.written {
		key.label = ""
		number := u.numbers[key]
		if number != 0 {
			numberOf[xref] = number
			first[number] = min(xref, cmp.Or(first[number], xref))
		}
	}

	type ownedEntry struct {
		object
		number int32
	}
	owned := map[ownedEntry]int32{}
	for _, o := range r.objectXrefs {
		if numberOf[o.xref] != 0 {
			owned[ownedEntry{o.object, numberOf[o.xref]}] = o.xref
		}
	}

	for _, o := range u.objectXrefs {
		number := o.xref
		if first[number] == 0 {
			first[number] = r.writeNew(u.entries[number-1])
		}

		o.xref = cmp.Or(owned[ownedEntry{o.object, number}], first[number])
		r.objectXrefs = append(r.objectXrefs, o)
	}
}
