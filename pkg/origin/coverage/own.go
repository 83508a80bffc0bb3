package coverage

import (
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/util/lists"
)

// OwnVariants and ownXrefs are the values of Ensembl-Missing for the files that a lab has added to a species.
const OwnVariants, ownXrefs = "local-variants", "local-xrefs"

// Own tells how a request concerns the variants, cross-references and scores that a lab has added.
type Own struct {
	// Read lists what the local response reads of them, and so the upstream server's response lacks.
	Read []string
	// Table means that the request asks for one of the lab's scores.
	Table bool
	// Names lists the lab's variants and cross-references that the request names, in sorted order.
	Names []string
}

// HasName reports whether Names has a name.
func (o Own) HasName(name string) bool {
	_, found := slices.BinarySearch(o.Names, name)
	return found
}

func ownOf(r *request) Own {
	own := Own{Table: r.uses.OwnTable, Names: lists.SortedSet(r.ownNames)}
	nameIsUnknown := r.call.Endpoint.Body == nil && (r.failed || len(r.missed) > 0)

	for _, s := range r.species {
		for _, data := range slices.Concat(r.uses.Named, r.uses.Optional, r.uses.Added) {
			switch {
			case data == datakind.VariantIDs && nameIsUnknown:
			case datakind.IsInVCF(data) && hasOwnVariants(s):
				own.Read = append(own.Read, OwnVariants)
			case datakind.IsXrefs(data) && s.Core().HasAddedXrefs():
				own.Read = append(own.Read, ownXrefs)
			}
		}
	}

	own.Read = lists.SortedSet(own.Read)
	return own
}

func hasOwnVariants(s *genomedb.Species) bool {
	db, loaded := s.Database("variation")
	return loaded && len(db.VariantFiles()) > 0
}

// HidingEndpoints lists the endpoints whose forwarded requests lack what a lab has added, by the first segment of their
// paths.
func (c *Coverage) HidingEndpoints() (list []string) {
	for _, s := range c.genome.Species() {
		if c.onlyLocal(s) {
			continue
		}

		// The JSON of /vep gains the lab's variants, and --no-forward would cost it those of the upstream server.
		if hasOwnVariants(s) {
			list = append(list, "variant_recoder", "variation", "overlap", "info")
		}
		if hasOwnVariants(s) && s.Name == "homo_sapiens" {
			list = append(list, "ga4gh")
		}

		if s.Core().HasAddedXrefs() {
			list = append(list, "vep", "info")
		}
		if s.Core().HasAddedXrefs() && s.Core().FromAnnotation() {
			list = append(list, "xrefs")
		}
	}
	return lists.SortedSet(list)
}
