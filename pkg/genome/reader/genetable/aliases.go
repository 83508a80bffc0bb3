package genetable

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/idalias"
)

// aliasTypes has the kinds of name that can have aliases.
var aliasTypes = map[By]string{
	ByGeneID: "Gene", ByVersionedGeneID: "Gene",
	ByTranscriptID: "Transcript", ByVersionedTranscriptID: "Transcript",
	ByProteinID: "Translation", ByVersionedProteinID: "Translation",
}

// ReplaceAliases returns names with each alias replaced by the ID that [Choose] finds. An alias is a further ID of a
// feature from an annotation file. A name that is also the ID of a feature stays as it is.
func ReplaceAliases(ctx context.Context, db *genomedb.Database, by By, names []string) ([]string, error) {
	search := plainSearches[by]

	asked := slices.Clone(names)
	if search.versioned {
		for _, name := range names {
			stem, _ := cutLastDot(name)
			asked = append(asked, stem)
		}
	}

	stableIDs, err := idalias.Listed(ctx, db, aliasTypes[by], asked)
	if err != nil || len(stableIDs) == 0 {
		return names, err
	}

	spellings, err := search.spellings(ctx, db, slices.AppendSeq(asked, maps.Values(stableIDs)))
	if err != nil {
		return nil, err
	}
	isID := map[string]bool{}
	for _, spelling := range spellings {
		isID[sqltext.FoldASCII(spelling)] = true
	}

	replaced := slices.Clone(names)
	for i, name := range names {
		stem, suffix := cutLastDot(name)

		switch {
		case isID[sqltext.FoldASCII(name)]:
			continue
		case stableIDs[name] != "":
			replaced[i] = spellings[stableIDs[name]]
		case search.versioned && stableIDs[stem] != "":
			replaced[i] = stableIDs[stem] + suffix
		}
	}
	return replaced, nil
}

// spellings maps the stable IDs among ids to the names by which the search finds them.
func (s nameSearch) spellings(ctx context.Context, db *genomedb.Database, ids []string) (map[string]string, error) {
	found := map[string]string{}

	err := genomedb.EachOf(ctx, db, s.queries[0], nil, ids, func(scan scanFunc) error {
		var h hit
		var version sql.NullString
		err := scan(&h.name, &version, &h.gene, &h.transcript, &h.exon, &h.sequence)

		found[h.name] = h.name
		if s.versioned {
			found[h.name] = Versioned(h.name, versionNumber(version))
		}
		return err
	})
	return found, err
}

// cutLastDot splits X.1.2 into X.1 and .2.
func cutLastDot(name string) (stem, suffix string) {
	dot := strings.LastIndexByte(name, '.')
	if dot < 0 {
		return name, ""
	}
	return name[:dot], name[dot:]
}
