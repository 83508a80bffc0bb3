package load

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/protocol/manifest"
)

// A geneFilter keeps the rows of genes in the table object_xref. It notes which records the other rows name, so that
// readers can tell for which external databases the kept rows suffice.
type geneFilter struct {
	objectType, record int             // the indexes of these columns
	others             map[int64]int64 // the rows of [coregroup.OtherObjectXrefs]
}

func (p *plannedDump) indexOf(table string) int {
	return slices.IndexFunc(p.tables, func(t plannedTable) bool { return t.has && strings.EqualFold(t.Name, table) })
}

// planGeneObjectXrefs adds [coregroup.GeneObjectXrefs] to a plan that defers object_xref, and returns the size of its
// file. Once the table is loaded it stays, because others lie behind its pages.
func (p *plannedDump) planGeneObjectXrefs(deferred []string) int64 {
	at := p.indexOf("object_xref")
	isNeeded := slices.Contains(deferred, coregroup.Xrefs) || p.earlier.has(coregroup.GeneObjectXrefs)
	if at < 0 || !isNeeded {
		return 0
	}

	p.tables[at].file.isKept = true
	t := p.tables[at]
	column := func(name string) int {
		return slices.IndexFunc(t.Columns, func(c mysqldump.Column) bool { return strings.EqualFold(c.Name, name) })
	}

	t.Table = new(*t.Table)
	t.Name = coregroup.GeneObjectXrefs
	t.fingerprint = tableHash(p.dumpFolder, t)
	t.geneFilter = &geneFilter{column("ensembl_object_type"), column("xref_id"), map[int64]int64{}}

	p.tables = append(p.tables, t)
	return max(t.file.size, 0)
}

// drops reports whether the current row is left out. A malformed one is kept for its error. f may be nil.
func (f *geneFilter) drops(rows *mysqldump.Rows) bool {
	fields := rows.Fields()
	if f == nil || rows.Unterminated() || min(f.objectType, f.record) < 0 || max(f.objectType, f.record) >= len(fields) {
		return false
	}

	record, err := strconv.Atoi(string(fields[f.record].Data))
	if err != nil || bytes.EqualFold(fields[f.objectType].Data, []byte("Gene")) {
		return false
	}

	f.others[int64(record>>6)] |= 1 << (record & 63)
	return true
}

// finish adds [coregroup.OtherObjectXrefs] to the objects of the filtered table.
func (f *geneFilter) finish(file *sqlitefile.File, state *tableState) error {
	tree := file.Table()
	for _, block := range slices.Sorted(maps.Keys(f.others)) {
		row := []mysqldump.Value{{}, {Kind: mysqldump.IsInt, Int: f.others[block]}}
		if err := tree.Add(block, sqlitefile.AppendRecord(nil, row)); err != nil {
			return err
		}
	}

	root, err := tree.Finish()
	const name = loadlog.Prefix + "." + coregroup.OtherObjectXrefs
	state.Objects = append(state.Objects,
		object{"table", name, root, "CREATE TABLE " + quote(name) + " (block INTEGER PRIMARY KEY, bits INTEGER)"})
	return err
}

// dropKeptFiles deletes the downloads of object_xref that no database waits for.
func (c *change) dropKeptFiles() (err error) {
	kept, _ := os.ReadDir(c.path(keptDir)) // most folders have none
	for _, dir := range kept {
		waits := func(d manifest.Database) bool {
			return d.Name == databaseOf(dir.Name()) && slices.Contains(d.Deferred, "object_xref")
		}
		if !slices.ContainsFunc(c.next.Databases, waits) {
			err = errors.Join(err, os.RemoveAll(c.path(keptDir, dir.Name())))
		}
	}
	return err
}
