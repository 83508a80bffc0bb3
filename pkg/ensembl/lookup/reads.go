package lookup

import (
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/datakind"
)

// reads returns the databases of a lookup.
func reads(c ensembl.Call) ensembl.Reads {
	r := ensembl.ReadsGenes(c)
	if read(c).phenotypes {
		r = ensembl.ReadsVariation(c)
	}

	if c.Query.Has("object_type") { // without the stable_ids database, the response repeats the client's spelling
		r.Shared = []string{"stable_ids"}
	}
	return r
}

func idUses(c ensembl.Call) (u ensembl.Uses) {
	o := read(c)
	u.NameIf(o.phenotypes, datakind.Phenotypes)
	if o.mane && o.expand {
		u.Optional = []ensembl.Data{datakind.MANE}
	}
	return u
}

func symbolUses(c ensembl.Call) ensembl.Uses {
	o := read(c)
	u := ensembl.Uses{Named: []ensembl.Data{datakind.Symbols}}
	if o.mane && o.expand {
		u.Optional = []ensembl.Data{datakind.MANE}
	}
	return u
}
