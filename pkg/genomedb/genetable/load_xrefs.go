package genetable

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/internal/lists"
)

// databasesNamed returns the external databases with some names, by key. Without names, it returns all.
func databasesNamed(ctx context.Context, db *genomedb.Database, names []string) (map[int64]string, error) {
	if !hasXrefs(db) {
		return nil, nil
	}

	found := map[int64]string{}
	err := db.Each(ctx, "SELECT external_db_id, db_name FROM {external_db}", nil, func(scan scanFunc) error {
		var key int64
		var name string
		err := scan(&key, &name)

		if len(names) == 0 || lists.ContainsFold(names, name) {
			found[key] = name
		}
		return err
	})
	return found, err
}

func hasXrefs(db *genomedb.Database) bool {
	return db.HasTable("object_xref") && db.HasTable("external_db")
}

// xrefOwner says how to reach the cross-references of one type of object.
type xrefOwner struct {
	detail     Details
	objectType string // as in object_xref
	table      string
	rowKey     string // of the gene or transcript that receives them
	objectKey  string
}

var xrefOwners = []xrefOwner{
	{GeneXrefs, "Gene", "{gene} g", "g.gene_id", "g.gene_id"},
	{TranscriptXrefs, "Transcript", "{transcript} t", "t.transcript_id", "t.transcript_id"},
	{ProteinXrefs, "Translation", "{transcript} t", "t.transcript_id", "t.canonical_translation_id"},
}

func (p *page) readXrefs(ctx context.Context) error {
	for _, owner := range xrefOwners {
		if !p.wants(owner.detail) {
			continue
		}
		if err := p.readXrefsOf(ctx, owner); err != nil {
			return err
		}
	}

	for _, g := range p.genes {
		g.Xrefs = distinctXrefs(g.Xrefs)
	}
	for _, t := range p.transcripts {
		t.Xrefs = distinctXrefs(t.Xrefs)
	}
	return nil
}

func (p *page) readXrefsOf(ctx context.Context, owner xrefOwner) error {
	var key, database int64
	x := Xref{ObjectType: strings.ToLower(owner.objectType)}

	s := statement{from: owner.table + " CROSS JOIN {object_xref} o ON o.ensembl_object_type = ? AND o.ensembl_id = " +
		owner.objectKey + " CROSS JOIN {xref} x ON x.xref_id = o.xref_id"}
	s.add(owner.rowKey, &key)
	s.add("x.external_db_id", &database)
	s.addText("x.dbprimary_acc", &x.Accession)
	s.addText("x.display_label", &x.Label)
	if p.wants(XrefDescription) {
		s.addText("x.description", &x.Description)
	}

	var evidence string
	if p.wants(XrefEvidence) && p.DB.HasTable("ontology_xref") {
		s.from += " LEFT JOIN {ontology_xref} v ON v.object_xref_id = o.object_xref_id"
		s.addText("v.linkage_type", &evidence)
	}

	var qualifier string
	if p.wants(XrefEvidence) && p.DB.HasColumn("object_xref", "linkage_annotation") {
		s.addText("o.linkage_annotation", &qualifier)
	}

	ofGenes := owner.detail == GeneXrefs
	condition, keys := p.scope, p.keys
	if ofGenes {
		condition, keys = "g.gene_id IN (%s)", p.geneKeys()
	}

	args := []any{owner.objectType}
	if len(p.Databases) > 0 {
		wanted, values := oneOf("x.external_db_id", p.databaseNames)
		condition, args = wanted+" AND "+condition, append(args, values...)
	}

	return s.each(ctx, p.DB, condition, args, keys, func() {
		x.Database, x.Evidence = p.databaseNames[database], nil
		x.Negated = strings.EqualFold(qualifier, "NOT")
		if evidence != "" && !x.Negated {
			x.Evidence = []string{evidence}
		}

		switch {
		case ofGenes:
			p.genes[key].Xrefs = append(p.genes[key].Xrefs, x)
		case p.transcripts[key] != nil:
			p.transcripts[key].Xrefs = append(p.transcripts[key].Xrefs, x)
		}
	})
}

// distinctXrefs sorts cross-references, and keeps one for each record. Ensembl repeats a record for each kind of
// evidence.
func distinctXrefs(xrefs []Xref) []Xref {
	slices.SortFunc(xrefs, func(a, b Xref) int {
		return cmp.Or(cmp.Compare(a.ObjectType, b.ObjectType), cmp.Compare(a.Database, b.Database),
			cmp.Compare(a.Accession, b.Accession), cmp.Compare(a.Label, b.Label), cmp.Compare(b.Description, a.Description))
	})

	kept := xrefs[:0]
	for _, x := range xrefs {
		if len(kept) == 0 || !kept[len(kept)-1].sameRecord(&x) {
			kept = append(kept, x)
			continue
		}

		last := &kept[len(kept)-1]
		last.Evidence = lists.SortedSet(slices.Concat(last.Evidence, x.Evidence))
		last.Negated = last.Negated && x.Negated
	}
	return kept
}

func (x *Xref) sameRecord(other *Xref) bool {
	return x.ObjectType == other.ObjectType && x.Database == other.Database && x.Accession == other.Accession
}

// XrefsOf returns the distinct records of an external database that belong to a transcript: its own, its protein's and
// the gene's. If t is nil, it returns those of the gene and of all its transcripts. The caller must not modify them.
//
// Ensembl attaches a database to one kind of feature, but an annotation file may attach it to several.
func (g *Gene) XrefsOf(t *Transcript, database string) []Xref {
	transcripts := g.transcripts
	if t != nil {
		transcripts = []*Transcript{t}
	}

	var found []Xref
	merged := false
	add := func(xrefs []Xref, objectType string) {
		more := run(xrefs, func(x *Xref) bool { return x.Database == database && x.ObjectType == objectType })

		switch {
		case len(found) == 0:
			found = more
		case len(more) > 0:
			found, merged = append(found, more...), true
		}
	}

	add(g.Xrefs, "gene")
	for _, t := range transcripts {
		add(t.Xrefs, "transcript")
		add(t.Xrefs, "translation")
	}
	if !merged {
		return found
	}

	objectType := found[0].ObjectType
	for i := range found {
		found[i].ObjectType = objectType
	}
	return distinctXrefs(found)
}

// run returns the first run of matching elements. Appending to it does not change the list.
func run[T any](list []T, matches func(*T) bool) []T {
	start := 0
	for start < len(list) && !matches(&list[start]) {
		start++
	}

	end := start
	for end < len(list) && matches(&list[end]) {
		end++
	}
	return list[start:end:end]
}
