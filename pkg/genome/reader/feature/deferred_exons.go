package feature

import (
	"context"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
)

// needsExons reports whether a search for some IDs must be refused until a database's deferred exons are loaded.
func needsExons(db *genomedb.Database, ids []string, f Filter) bool {
	for _, id := range ids {
		if isOfOtherType(id) {
			continue
		}

		// The request itself leads to this species, so it would need these exons in any cache.
		if f.Species != "" || knownspecies.OfID(id) == db.Owner {
			return true
		}

		// Another request may have loaded this species. That must not make this one fail; see noteUnsearchedExons.
		if f.onDemand {
			continue
		}

		if mightHaveExon(db, id) {
			return true
		}
	}
	return false
}

// noteUnsearchedExons records the species whose deferred exons might include an ID that was not found. These are loaded
// if the download site can be reached.
func noteUnsearchedExons(ctx context.Context, reg *genomedb.Registry, id string, f Filter) {
	if !f.onDemand || !f.admitsExonsOfAllSpecies() {
		return
	}

	for _, db := range reg.Incomplete() {
		if db.Defers("exon") && mightHaveExon(db, id) {
			genomedb.TraceOf(ctx).Want(coregroup.UnsearchedExons + db.Owner)
		}
	}
}

func (f Filter) admitsExonsOfAllSpecies() bool {
	if f.Species != "" || f.Listed {
		return false
	}

	admitsCore := f.Kind == "" || strings.EqualFold(f.Kind, "core")
	admitsExons := f.Type == "" || strings.EqualFold(f.Type, "exon")
	return admitsCore && admitsExons
}

// ensemblID matches an ID that Ensembl has assigned, with the prefix of its species and the letter of its type.
var ensemblID = regexp.MustCompile(`^(ENS[A-Z]*)([GTPE])\d{11}`)

// isOfOtherType reports whether the form of an ID shows that it is no exon.
func isOfOtherType(id string) bool {
	// Exons are numbered, unlike the NA or None of a script.
	if !strings.ContainsAny(id, "0123456789") {
		return true
	}

	parts := ensemblID.FindStringSubmatch(strings.ToUpper(id))
	return parts != nil && parts[2] != "E"
}

// mightHaveExon reports whether an ID has a form that the exons of a database can have.
func mightHaveExon(db *genomedb.Database, id string) bool {
	if isOfOtherType(id) {
		return false
	}

	id = strings.ToUpper(id)
	prefix := db.MetaFirst("species.stable_id_prefix")
	parts := ensemblID.FindStringSubmatch(id)
	if parts != nil && parts[1] == prefix {
		return true
	}

	// A strain or breed has the IDs of its species, whose name begins its own.
	if species := knownspecies.OfID(id); species != "" {
		return strings.HasPrefix(db.Owner, species)
	}

	// The prefix is of no known species, and a database may have several.
	if parts != nil {
		return true
	}

	// This is one of Ensembl's IDs with a typing error.
	if strings.HasPrefix(id, "ENS") {
		return false
	}

	// Where Ensembl assigns the IDs, only those of LRGs have another form.
	if strings.HasPrefix(id, "LRG_") {
		return db.Owner == "homo_sapiens"
	}
	return !strings.HasPrefix(prefix, "ENS")
}
