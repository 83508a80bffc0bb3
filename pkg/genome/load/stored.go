package load

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// storedTable is a table of a single file that is being converted.
type storedTable struct {
	db         *sqlite
	name       string // database.table
	definition *mysqldump.Table
	pieces     bool  // it holds DNA in pieces
	bytes      int64 // roughly, with its indexes
}

// readStoredSchema returns the tables of each database, in the order in which they were loaded. It reads only
// the tables whose names begin with prefix.
func readStoredSchema(ctx context.Context, db *sqlite, prefix string,
	note func(string, ...any)) (map[string][]*storedTable, error) {
	all := map[string][]*storedTable{}
	byName := map[string]*storedTable{}
	var lastRoot int64

	err := db.each(ctx, func(rows *sql.Rows) error {
		var o object
		var table string
		if err := rows.Scan(&o.Kind, &o.Name, &table, &o.Root, &o.SQL); err != nil {
			return err
		}

		// A root page is the last page of its tree.
		bytes := max(int64(o.Root)-lastRoot, 1) * pageSize
		lastRoot = int64(o.Root)

		database, short, _ := strings.Cut(table, ".")
		if o.Kind == "table" && database != loadlog.Prefix {
			byName[table] = &storedTable{db: db, name: table}
			all[database] = append(all[database], byName[table])
		}

		s := byName[table]
		if s == nil {
			return nil
		}
		s.bytes += bytes

		if o.Kind == "table" {
			return s.define(ctx, short, o.SQL)
		}
		if !s.addKey(o) {
			note("the %s %s is left out, because origin load did not make it", o.Kind, o.Name)
		}
		return nil
	}, `SELECT type, name, tbl_name, rootpage, sql FROM sqlite_schema
		WHERE sql IS NOT NULL AND instr(tbl_name, '.') > 0 AND substr(tbl_name, 1, ?) = ? ORDER BY rowid`,
		len(prefix), prefix)
	return all, err
}

// columnTypes gives each affinity the widest MySQL type.
var columnTypes = map[mysqldump.Affinity]string{
	mysqldump.Integer: "bigint",
	mysqldump.Real:    "double",
	mysqldump.Text:    "longtext",
	mysqldump.Blob:    "longblob",
}

// define sets a definition from which createTable makes this table again.
func (s *storedTable) define(ctx context.Context, table, create string) error {
	t := &mysqldump.Table{Name: table}
	s.definition = t

	return s.db.each(ctx, func(rows *sql.Rows) error {
		var name string
		var affinity mysqldump.Affinity
		var isRowid bool
		if err := rows.Scan(&name, &affinity, &isRowid); err != nil {
			return err
		}

		column := mysqldump.Column{Name: name, Type: columnTypes[affinity]}
		if column.Type == "" {
			return fmt.Errorf("column %s of %s has the type %q, which origin load does not write", name, s.name, affinity)
		}
		column.Binary = affinity == mysqldump.Text && !strings.Contains(create, quote(name)+" TEXT COLLATE NOCASE")

		if isRowid && table == "dna" && name == genomedb.DNAPlace {
			s.pieces = true
			t.Keys = append(t.Keys, primaryKey("seq_region_id"))
			return nil
		}
		if isRowid {
			t.Keys = append(t.Keys, primaryKey(name))
		}
		t.Columns = append(t.Columns, column)
		return nil
	}, `SELECT name, type, pk > 0 FROM pragma_table_info(?) ORDER BY cid`, s.name)
}

func primaryKey(column string) mysqldump.Key {
	return mysqldump.Key{Kind: mysqldump.Primary, Name: "PRIMARY", Parts: []mysqldump.KeyPart{{Column: column}}}
}

// addKey adds the key of an index to the definition. It reports false if another program made the index.
func (s *storedTable) addKey(index object) bool {
	name, ours := strings.CutPrefix(index.Name, s.name+".")
	if !ours {
		return false
	}

	// indexesOf adds the indexes that Ensembl's schema lacks. A unique key of prefixes has two indexes.
	added := strings.HasPrefix(name, "asked.") || strings.HasPrefix(name, "mirrornet_")
	known := slices.ContainsFunc(s.definition.Keys, func(k mysqldump.Key) bool { return k.Name == name })
	if added || known {
		return true
	}

	key, ok := s.parseIndex(strings.TrimSuffix(name, ".prefix"), index.SQL)
	if ok {
		s.definition.Keys = append(s.definition.Keys, key)
	}
	return ok
}

// indexPart matches a column of an index as createIndex writes it, and what follows it.
var indexPart = regexp.MustCompile(`^(?:"((?:[^"]|"")+)"|substr\("((?:[^"]|"")+)", 1, (\d+)\)(?: COLLATE NOCASE)?)` +
	`(?:, |\)$)`)

// parseIndex is the inverse of createIndex.
func (s *storedTable) parseIndex(name, create string) (mysqldump.Key, bool) {
	_, parts, _ := strings.Cut(create, " ON "+quote(s.name)+" (")

	key := mysqldump.Key{Kind: mysqldump.Index, Name: name}
	switch {
	case key.Name == "PRIMARY":
		key.Kind = mysqldump.Primary
	case strings.HasPrefix(create, "CREATE UNIQUE "):
		key.Kind = mysqldump.Unique
	}

	for parts != "" {
		match := indexPart.FindStringSubmatch(parts)
		if match == nil {
			return mysqldump.Key{}, false
		}
		parts = parts[len(match[0]):]

		part := mysqldump.KeyPart{Column: strings.ReplaceAll(match[1]+match[2], `""`, `"`)}
		part.Prefix, _ = strconv.Atoi(match[3]) // 0 for a whole column

		_, exists := s.definition.Column(part.Column)
		if !exists {
			return mysqldump.Key{}, false
		}
		key.Parts = append(key.Parts, part)
	}
	return key, len(key.Parts) > 0
}

// storedRows is like rows for a table of a single file.
func (l *loader) storedRows(ctx context.Context, t plannedTable, do func([]mysqldump.Value) error) error {
	var count int64
	err := t.stored.each(ctx, func(row []mysqldump.Value) error {
		count++
		if count%rowsPerCheck == 0 {
			l.reportProgress(count, l.done)
		}
		return do(row)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", t.file.place(), err)
	}

	l.done += t.file.size
	l.reportProgress(count, l.done)
	return ctx.Err()
}

// each calls do with every row, in the order in which they are stored. Each piece of DNA is a [dnaPart].
func (s *storedTable) each(ctx context.Context, do func([]mysqldump.Value) error) error {
	if s.pieces {
		return s.eachPiece(ctx, do)
	}

	rows, err := s.db.conn.QueryContext(ctx, "SELECT * FROM "+quote(s.name)+" ORDER BY rowid")
	if err != nil {
		return err
	}
	return errors.Join(copyRows(rows, len(s.definition.Columns), do), rows.Close())
}

func (s *storedTable) eachPiece(ctx context.Context, do func([]mysqldump.Value) error) error {
	id, offset := int64(-1), int64(0)

	return s.db.each(ctx, func(rows *sql.Rows) error {
		var place int64
		var piece sql.RawBytes
		if err := rows.Scan(&place, &piece); err != nil {
			return err
		}

		if genomedb.DNAOwner(place) != id {
			id, offset = genomedb.DNAOwner(place), 0
		}
		if offset%genomedb.DNAPiece != 0 || place != genomedb.DNAPlaceOf(id, offset) {
			return fmt.Errorf("sequence %d lacks bases after base %d", id, offset)
		}

		part := dnaPart(id, offset, piece)
		offset += int64(len(piece))
		return do(part)
	}, "SELECT "+genomedb.DNAPlace+", sequence FROM "+quote(s.name)+" ORDER BY rowid")
}
