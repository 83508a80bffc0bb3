package archive

import (
	"strconv"

	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/util/lists"
)

// unique returns the distinct IDs of the queries that keep accepts. A nil keep accepts all.
func unique(all []Query, keep func(Query) bool) []string {
	var ids []string
	for _, q := range all {
		if keep == nil || keep(q) {
			ids = append(ids, sqltext.Fold(q.ID))
		}
	}
	return lists.SortedSet(ids)
}

func itoa(n int64) string { return strconv.FormatInt(n, 10) }

func atoi(s string) int64 {
	n, _ := strconv.ParseInt(s, 10, 64)
	return n
}
