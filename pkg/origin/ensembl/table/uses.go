package table

import (
	"slices"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/util/lists"
)

// uses returns the data that a request's table, filters and columns need. A default column is no reason to refuse.
func (t *table) uses(c ensembl.Call) ensembl.Uses {
	u := ensembl.Uses{From: ensembl.Files}
	var r request
	if r.readOptions(c) != nil { // the handler reports it
		return u
	}

	u.NameIf(t.level == genetable.Exons, datakind.Exons)
	u.NameIf(t.level == genetable.Xrefs && len(values(c, "external_db")) == 0, datakind.Xrefs)
	u.NameIf(r.export.MANE, datakind.MANE)
	u.NameIf(r.export.Coding, datakind.Proteins)
	if t.isFASTA && r.readType(c) == nil {
		u.Named = append(u.Named, dataOfProduct(r.sequences[0].product)...)
	}

	chosen := names(c, "columns")
	if len(chosen) == 0 {
		u.Added = t.dataOfColumns(t.defaults)
	}
	u.Named = append(u.Named, t.dataOfColumns(chosen)...)

	u.Consulted = slices.Clip(u.Added)
	if c.Endpoint.Body != nil || t.level == genetable.Xrefs { // an input may name any feature
		u.Consulted = append(u.Consulted, datakind.Exons, datakind.Xrefs)
	}
	return u
}

func (t *table) dataOfColumns(names []string) (list []ensembl.Data) {
	for _, c := range t.columns {
		switch {
		case !lists.ContainsFold(names, c.name):
		case c.product != 0:
			list = append(list, dataOfProduct(c.product)...)
		case c.data != "":
			list = append(list, c.data)
		}
	}
	return list
}

func dataOfProduct(product genetable.Product) []ensembl.Data {
	list := []ensembl.Data{datakind.DNA, datakind.Exons}
	if product != genetable.CDNA {
		list = append(list, datakind.Proteins)
	}
	return list
}
