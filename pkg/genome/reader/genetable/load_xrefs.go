package genetable

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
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

// xrefOwner is a type of object with cross-references.
type xrefOwner struct {
	detail     Details
	objectType string // as in object_xref
}

var xrefOwners = []xrefOwner{{GeneXrefs, "Gene"}, {TranscriptXrefs, "Transcript"}, {ProteinXrefs, "Translation"}}

func (p *page) readXrefs(ctx context.Context) error {
	p.keptGenes.Add(int64(len(p.genes)))

	// These lists receive the cross-references, by type of object and ensembl_id.
	targets := map[Details]map[int64]*[]Xref{GeneXrefs: {}, TranscriptXrefs: {}, ProteinXrefs: {}}
	for key, g := range p.genes {
		targets[GeneXrefs][key] = &g.Xrefs
	}
	for key, t := range p.transcripts {
		targets[TranscriptXrefs][key], targets[ProteinXrefs][t.proteinKey] = &t.Xrefs, &t.Xrefs
	}

	for _, owner := range xrefOwners {
		if !p.wants(owner.detail) {
			continue
		}
		if err := p.readXrefsOf(ctx, owner, targets[owner.detail]); err != nil {
			return err
		}
		for _, list := range targets[owner.detail] {
			*list = distinctXrefs(*list)
		}
	}
	return nil
}

// addXref adds the fields of the record x, and the mark of the object xref o within an SQL format. A mark is the
// evidence code, or a tab for a negated object xref.
func (l *loader) addXref(s *statement, x *Xref, format string, mark *string) {
	s.addText("x.dbprimary_acc", &x.Accession)
	s.addText("x.display_label", &x.Label)
	if l.wants(XrefDescription) {
		s.addText("x.description", &x.Description)
	}
	if !l.wants(XrefEvidence | XrefNegation) {
		return
	}

	value := "''"
	if l.wants(XrefEvidence) && l.DB.HasTable("ontology_xref") {
		s.from += " LEFT JOIN {ontology_xref} v ON v.object_xref_id = o.object_xref_id"
		value = "COALESCE(v.linkage_type, '')"
	}
	if l.DB.HasColumn("object_xref", "linkage_annotation") {
		value = "CASE WHEN o.linkage_annotation = 'NOT' THEN '\t' ELSE " + value + " END"
	}
	s.addText(fmt.Sprintf(format, value), mark)
}

// marked returns a record with the evidence of one object xref.
func marked(x Xref, mark string) Xref {
	x.Negated = mark == "\t"
	if mark != "" && !x.Negated {
		x.Evidence = []string{strings.Clone(mark)}
	}
	return x
}

func (l *loader) readXrefsOf(ctx context.Context, owner xrefOwner, targets map[int64]*[]Xref) error {
	rest := maps.Clone(l.databaseNames)
	for database := range rest {
		all, err := l.objectXrefsOf(ctx, database, owner)
		if err != nil {
			return err
		}
		if all != nil {
			all.appendTo(targets)
			delete(rest, database)
		}
	}
	if len(rest) == 0 {
		return nil
	}

	var key, database int64
	var mark string
	x := Xref{ObjectType: strings.ToLower(owner.objectType)}
	s := statement{from: l.DB.ObjectXrefsOf(owner.objectType) + " o CROSS JOIN {xref} x ON x.xref_id = o.xref_id"}
	s.add("o.ensembl_id", &key)
	s.add("x.external_db_id", &database)
	l.addXref(&s, &x, "%s", &mark)

	condition, args := "o.ensembl_object_type = ? AND o.ensembl_id IN (%s)", []any{owner.objectType}
	if len(l.Databases) > 0 {
		wanted, values := oneOf("x.external_db_id", rest)
		condition, args = wanted+" AND "+condition, append(values, args...)
	}

	return s.each(ctx, l.DB, condition, args, slices.Sorted(maps.Keys(targets)), func() {
		x.Database = l.databaseNames[database]
		*targets[key] = append(*targets[key], marked(x, mark))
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
