package lookup

import (
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

func symbolUses(c ensembl.Call) ensembl.Uses {
	u := idUses(c)
	u.Consulted = append(u.Consulted, u.Named...) // phenotypes=1 is no reason to refuse a symbol
	u.Named = []ensembl.Data{datakind.Symbols}
	return u
}

func idUses(c ensembl.Call) ensembl.Uses {
	o := read(c)
	u := ensembl.Uses{From: ensembl.Files}

	if o.phenotypes {
		u.From, u.Named = ensembl.Dumps, []ensembl.Data{datakind.Phenotypes}
	}
	namesProtein := strings.Contains(c.Path["id"], "P000")
	if o.expand || namesProtein { // the length of a protein depends on its last codon
		u.Consulted = []ensembl.Data{datakind.Exons, datakind.DNA}
	}
	if o.mane && o.expand {
		u.Optional = []ensembl.Data{datakind.MANE}
	}
	if c.Query.Has("object_type") { // without this database, the response repeats the client's spelling
		u.Consulted = append(u.Consulted, "stable_ids")
	}
	return u
}
