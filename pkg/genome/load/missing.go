package load

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/util/words"
)

// lostWithout tells what cannot work without a table, by kind and table.
var lostWithout = map[[2]string]string{
	{"core", "dna"}:             "without dna, no sequences are served, and /vep does not work",
	{"core", "karyotype"}:       "without karyotype, no bands are served",
	{"core", "protein_feature"}: "without protein_feature, no protein domains are served",
	{"core", "repeat_feature"}:  "without repeat_feature, no repeats are served",

	{"variation", "variation"}: "without the table variation, no variant is found by its ID, so /variation, " +
		"/vep/SPECIES/id and the recoder report every rs number as unknown, but /overlap still lists variants",
}

// missing rejects a dump with missing table files. The tables would be empty, and the API would report that existing
// genes do not exist. An official dump usually has a file for every table. If the load allows such tables, missing
// plans a mark for each.
func (l *loader) missing(planned *plannedDump) error {
	var absent, refused []string
	lost := ""

	for _, t := range planned.tables {
		if t.has {
			continue
		}
		table := strings.ToLower(t.Name)

		absent = append(absent, t.Name)
		if t.published || slices.Contains(loadlog.RequiredTables[planned.entry.Kind], table) {
			refused = append(refused, t.Name)
		}
		if consequence := lostWithout[[2]string{planned.entry.Kind, table}]; consequence != "" {
			lost += "; " + consequence
		}
	}

	if len(refused) > 0 && !l.lenient {
		cause := adviceOn(planned.files, refused[0])
		if planned.complete && len(renamed(planned.files, refused[0])) == 0 {
			cause = "the dump was published that way"
		}
		return fmt.Errorf("%s has no file for %s: %s%s; --allow-missing-tables loads the rest, with such tables empty",
			planned.dir, shortList(refused), cause, lost)
	}

	for _, table := range refused {
		planned.tables = append(planned.tables, markOf(planned.dumpFolder, loadlog.MissingPrefix, table))
	}

	if len(absent) > 0 {
		l.note("%s: these tables have no file and stay empty: %s%s", planned.dir, shortList(absent), lost)
	}
	return nil
}

// shortList joins the first few names and counts the rest.
func shortList(tables []string) string {
	const most = 8
	if len(tables) > most {
		return fmt.Sprintf("%s and %s", strings.Join(tables[:most], ", "), words.Count(len(tables)-most, "more table"))
	}
	return strings.Join(tables, ", ")
}
