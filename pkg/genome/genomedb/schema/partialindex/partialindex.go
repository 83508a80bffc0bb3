// Package partialindex defines the partial indexes that the loader adds to large tables. Database servers and files of
// earlier versions lack them.
package partialindex

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Index is a partial index. Stored files have it, so another definition needs another name.
type Index struct {
	Name    string
	Columns string
	Where   string // a query must repeat this condition to use the index
}

var (
	// Lengths holds the long features of a table, by the digits of their length. See package longfeature.
	Lengths = Index{
		Name:    "mirrornet_length_idx",
		Columns: "seq_region_id, " + LengthClass + ", seq_region_start, seq_region_end",
		Where:   "seq_region_end - seq_region_start >= 1000",
	}

	// Coding holds the rows of transcript_variation in a coding sequence. Nearly all others are in introns.
	Coding = Index{Name: "mirrornet_coding_idx", Columns: "feature_stable_id", Where: "(cds_start > 0 OR cds_end > 0)"}

	// Lists holds the values of phenotype_feature_attrib that are lists.
	Lists = Index{Name: "mirrornet_list_idx", Columns: "attrib_type_id, value", Where: "value LIKE '%,%'"}
)

// LengthClass is the second column of [Lengths].
const LengthClass = "length(seq_region_end - seq_region_start)"

// Hint returns the clause that makes a query use the index, or "" if the table lacks it. The planner needs the hint,
// because its statistics come from samples. They do not show how many more rows a value has in a full index.
func (idx Index) Hint(ctx context.Context, db *genomedb.Database, table string) (string, error) {
	indexes, err := db.Indexes(ctx, table)
	for name := range indexes {
		if strings.HasSuffix(name, "."+idx.Name) {
			return ` INDEXED BY "` + strings.ReplaceAll(name, `"`, `""`) + `"`, nil
		}
	}
	return "", err
}
