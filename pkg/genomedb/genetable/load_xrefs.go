package genetable

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb"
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

		if len(names) == 0 || containsFold(names, name) {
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
		x.Database = p.databaseNames[database]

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

	return slices.CompactFunc(xrefs, func(a, b Xref) bool {
		return a.ObjectType == b.ObjectType && a.Database == b.Database && a.Accession == b.Accession
	})
}
