package coredb

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/load/generate"
)

// objectKind is the type of a feature that has cross-references.
type objectKind int8

const (
	geneKind objectKind = iota
	transcriptKind
	translationKind
)

func (k objectKind) String() string { return [...]string{"Gene", "Transcript", "Translation"}[k] }

// object is a row of gene, transcript or translation.
type object struct {
	kind objectKind
	id   int32
}

// reference is an entry of another database.
type reference struct {
	database, accession, label, description, infoType string
}

// objectXref is a row of object_xref, with the percentages of identity_xref or zeros.
type objectXref struct {
	object
	xref                          int32
	ensemblIdentity, xrefIdentity int8
	evidence                      int8 // a number in references.codes, or 0; each code has a row of its own
}

// evidence is a row of ontology_xref.
type evidence struct {
	objectXref int32
	code       int8
}

// references collects what the xref table's rows are attached to while it is written.
type references struct {
	writeNew    func(reference) int32 // adds a row, and returns its number
	databases   numbering
	written     map[referenceKey]int32
	objectXrefs []objectXref
	unlabelled  unlabelled
	codes       numbering
	evidence    []evidence
}

type referenceKey struct {
	database         int
	accession, label string
}

// write returns the row number of an entry, and adds the row if it is new.
func (r *references) write(x reference) int32 {
	key := referenceKey{r.databases.id(x.database), x.accession, x.label}
	id := r.written[key]
	if id == 0 {
		id = r.writeNew(x)
		key.accession, key.label = strings.Clone(x.accession), strings.Clone(x.label) // frees the table's line
		r.written[key] = id
	}
	return id
}

func (r *references) start(writeNew func(reference) int32) {
	r.writeNew, r.written = writeNew, map[referenceKey]int32{}
	r.unlabelled.numbers = map[referenceKey]int32{}
}

func (r *references) attach(to object, xref int32) {
	r.objectXrefs = append(r.objectXrefs, objectXref{object: to, xref: xref})
}

func (d *Database) xrefTables() []content {
	return []content{
		{"xref", "external_db_id dbprimary_acc display_label description info_type", d.fillXrefs},
		{"object_xref", "ensembl_object_type ensembl_id xref_id", d.fillObjectXrefs},
		{"identity_xref", "object_xref_id ensembl_identity xref_identity", d.fillIdentities},
		{"ontology_xref", "object_xref_id linkage_type", d.fillEvidence},
		{"external_synonym", "xref_id synonym", d.fillSynonyms},
	}
}

func (d *Database) fillXrefs(rows *generate.Rows) error {
	r := &d.references
	r.start(func(x reference) int32 {
		return int32(rows.Add(number(r.databases.id(x.database)), text(x.accession), text(x.label),
			generate.TextOrNull(x.description), text(cmp.Or(x.infoType, "DIRECT"))))
	})
	defer func() { r.written, r.unlabelled = nil, unlabelled{} }()

	if err := d.readXrefTables(); err != nil { // first, because their entries have descriptions
		return err
	}

	if d.stored != nil {
		d.writeStoredXrefs()
	} else {
		d.writeAnnotationXrefs()
	}

	r.attachUnlabelled()
	return nil
}

func (d *Database) writeAnnotationXrefs() {
	r := &d.references

	for i := range d.genes {
		d.writeGeneXrefs(&d.genes[i])
	}

	for i := range d.transcripts {
		t := &d.transcripts[i]
		if t.Name != "" {
			t.display = r.writeNew(reference{database: transcriptNames, accession: t.Name, label: t.Name})
			r.attach(object{transcriptKind, t.id}, t.display)
		}

		r.attachAll(object{transcriptKind, t.id}, withOwnAccession(t.Xrefs, cmp.Or(t.Short, t.ID)), t.gene.Symbol)
		if t.CDS != nil {
			xrefs := withOwnAccession(t.CDS.Xrefs, cmp.Or(t.CDS.Short, t.CDS.ID))
			r.attachAll(object{translationKind, t.translation}, xrefs, t.gene.Symbol)
		}
	}
}

func (d *Database) writeGeneXrefs(g *gene) {
	r := &d.references

	named := g.Symbol != "" || len(g.Synonyms) > 0
	if named && g.display == 0 {
		g.display = r.write(symbolOf(g.Gene))
		r.attach(object{geneKind, g.id}, g.display)
	}

	r.attachAll(object{geneKind, g.id}, g.Xrefs, g.Symbol)
}

func (r *references) attachAll(to object, xrefs []gff.Xref, symbol string) {
	for _, x := range xrefs {
		r.attach(to, r.write(asEnsemblNamesIt(x, symbol)))
	}
}

func (d *Database) fillObjectXrefs(rows *generate.Rows) error {
	r := &d.references
	order := func(a, b objectXref) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.id, b.id), cmp.Compare(a.xref, b.xref))
	}

	slices.SortFunc(r.objectXrefs, func(a, b objectXref) int {
		return cmp.Or(order(a, b), cmp.Compare(b.xrefIdentity, a.xrefIdentity))
	})

	distinct := r.objectXrefs[:0]
	for _, o := range r.objectXrefs {
		if len(distinct) == 0 || order(distinct[len(distinct)-1], o) != 0 {
			distinct = append(distinct, o)
			rows.Add(text(o.kind.String()), number(o.id), number(o.xref))
		}
		if o.evidence != 0 {
			r.evidence = append(r.evidence, evidence{int32(len(distinct)), o.evidence})
		}
	}

	r.objectXrefs = distinct
	return nil
}

func (d *Database) fillEvidence(rows *generate.Rows) error {
	r := &d.references
	slices.SortFunc(r.evidence, func(a, b evidence) int {
		return cmp.Or(cmp.Compare(a.objectXref, b.objectXref), cmp.Compare(a.code, b.code))
	})

	for _, e := range slices.Compact(r.evidence) {
		rows.Add(number(e.objectXref), text(r.codes.names[e.code-1]))
	}

	r.evidence = nil
	return nil
}

func (d *Database) fillIdentities(rows *generate.Rows) error {
	for i, o := range d.references.objectXrefs {
		if o.ensemblIdentity != 0 || o.xrefIdentity != 0 {
			rows.Add(number(i+1), number(o.ensemblIdentity), number(o.xrefIdentity))
		}
	}

	d.references.objectXrefs = nil
	return nil
}

func (d *Database) fillSynonyms(rows *generate.Rows) error {
	type row struct {
		xref    int32
		synonym string
	}
	written := map[row]bool{}

	for _, g := range d.genes {
		for _, synonym := range g.Synonyms {
			key := row{g.display, strings.ToLower(synonym)}
			if !written[key] {
				written[key] = true
				rows.Add(number(g.display), text(synonym))
			}
		}
	}
	return nil
}
