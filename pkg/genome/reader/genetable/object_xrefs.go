package genetable

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/util/workahead"
)

// objectXrefs holds all cross-references of one external database and one type of object. They are read from the side
// of the records, because the index of a feature's object xrefs does not tell their databases apart.
type objectXrefs struct {
	records  []Xref            // one for each record and kind of evidence
	ofObject map[int64][]int32 // indexes of records, by ensembl_id
}

type objectXrefsKey struct {
	source  int64  // the external_db_id
	owner   string // the ensembl_object_type
	details Details
}

// objectXrefsOf returns nil if a page must read its own object xrefs. An export builds them at most once, and only the
// cache keeps them, so a slow client holds no memory.
func (l *loader) objectXrefsOf(ctx context.Context, database int64, owner xrefOwner) (*objectXrefs, error) {
	key := objectXrefsKey{database, owner.objectType, l.details & (XrefDescription | XrefEvidence | XrefNegation)}

	// A limit may end an export early, and a filter may keep few genes.
	isWhole := l.listedGenes > 0 && len(l.Intervals) == 0 && len(l.Databases) > 0
	readsMost := isWhole && l.keptGenes.Load() >= max(int64(l.listedGenes)/64, l.seenGenes.Load()/5)
	if !readsMost {
		return l.cachedObjectXrefs(key), nil
	}

	done := make(chan struct{})
	defer close(done)

	// Another page has built the object xrefs, or is building them now. Waiting costs less than reading this page's own.
	other, isBegun := l.built.LoadOrStore(key, done)
	if isBegun {
		workahead.Await(other.(chan struct{}))
		return l.cachedObjectXrefs(key), nil
	}

	read := func(ctx context.Context) (*objectXrefs, int64, error) { return l.readObjectXrefs(ctx, key) }
	return genomedb.Cached(ctx, l.DB, key, read)
}

// cachedObjectXrefs returns nil if the cache does not have the object xrefs.
func (l *loader) cachedObjectXrefs(key objectXrefsKey) *objectXrefs {
	cached, _ := genomedb.CacheOf[objectXrefsKey](l.DB).Lookup(key)
	found, _ := cached.(*objectXrefs)
	return found
}

var errTooManyXrefs = errors.New("the object xrefs do not fit in memory")

// readObjectXrefs returns nil if the object xrefs would take over a quarter of the memory budget, or a scan of all
// records.
func (l *loader) readObjectXrefs(ctx context.Context, key objectXrefsKey) (_ *objectXrefs, size int64, err error) {
	if indexed, err := hasDatabaseIndex(ctx, l.DB); !indexed {
		return nil, 0, err
	}

	ranges, err := l.recordRanges(ctx, key.source)
	if err != nil {
		return nil, 0, err
	}
	read := func(ctx context.Context, r recordRange) ([]usedRecord, error) { return l.readRecords(ctx, key, r) }

	all := &objectXrefs{ofObject: map[int64][]int32{}}
	_, budget := memory.Usage()
	err = workahead.Each(ctx, ranges, read, func(records []usedRecord) error {
		for _, r := range records {
			size += all.add(r.xref, r.objects, r.marks)
			if size > budget/4 {
				return errTooManyXrefs
			}
		}
		return nil
	})
	if errors.Is(err, errTooManyXrefs) {
		return nil, 0, nil
	}
	return all, size, err
}

// recordRange is a range of xref_id, with both ends.
type recordRange struct{ first, last int64 }

// recordsPerRange is small because one GO term may have thousands of object xrefs.
const recordsPerRange = 256

// recordRanges divides the records of an external database, so that several cores can read their object xrefs.
func (l *loader) recordRanges(ctx context.Context, database int64) (ranges []recordRange, err error) {
	const query = `SELECT xref_id FROM {xref} WHERE external_db_id = ? AND xref_id > ? ORDER BY xref_id LIMIT 1 OFFSET ?`

	first := int64(math.MinInt64)
	for {
		var next int64
		err := l.DB.QueryRow(ctx, query, database, first, recordsPerRange-1).Scan(&next)
		if errors.Is(err, sql.ErrNoRows) {
			return append(ranges, recordRange{first, math.MaxInt64}), nil
		}
		if err != nil {
			return nil, err
		}

		ranges = append(ranges, recordRange{first, next - 1})
		first = next
	}
}

// usedRecord is a record with its object xrefs, as [objectXrefs.add] takes them.
type usedRecord struct {
	xref           Xref
	objects, marks string
}

func (l *loader) readRecords(ctx context.Context, key objectXrefsKey, within recordRange) ([]usedRecord, error) {
	r := usedRecord{xref: Xref{ObjectType: strings.ToLower(key.owner), Database: l.databaseNames[key.source]}}
	s := statement{from: "{xref} x CROSS JOIN " + l.DB.ObjectXrefsOf(key.owner) +
		" o ON o.xref_id = x.xref_id AND o.ensembl_object_type = ?"}
	s.addText("GROUP_CONCAT(o.ensembl_id)", &r.objects)        // a row for each object would cost several times as much
	l.addXref(&s, &r.xref, "GROUP_CONCAT(%s, '\n')", &r.marks) // only SQLite has the index

	const condition = "x.xref_id BETWEEN ? AND ? AND x.external_db_id = %s GROUP BY x.xref_id"
	args := []any{key.owner, within.first, within.last}

	var records []usedRecord
	err := s.each(ctx, l.DB, condition, args, []int64{key.source}, func() { records = append(records, r) })
	return records, err
}

// add adds a record, and returns about the bytes that it takes. marks has a line for each of its objects.
func (all *objectXrefs) add(x Xref, objects, marks string) int64 {
	const recordSize, objectSize = 160, 64
	recordsBefore, objectsBefore := len(all.records), len(all.ofObject)
	size := len(x.Accession) + len(x.Label) + len(x.Description) + len(objects) // an object takes as much as its text
	var kinds []string                                                          // the distinct marks, each with a copy of the record

	for object := range strings.SplitSeq(objects, ",") {
		var mark string
		mark, marks, _ = strings.Cut(marks, "\n")
		if !slices.Contains(kinds, mark) {
			kinds = append(kinds, mark)
			all.records = append(all.records, marked(x, mark))
		}

		key, _ := strconv.ParseInt(object, 10, 64) // the column holds integers
		all.ofObject[key] = append(all.ofObject[key], int32(recordsBefore+slices.Index(kinds, mark)))
	}
	return int64(size + recordSize*len(kinds) + objectSize*(len(all.ofObject)-objectsBefore))
}

func (all *objectXrefs) appendTo(targets map[int64]*[]Xref) {
	for object, list := range targets {
		for _, i := range all.ofObject[object] {
			*list = append(*list, all.records[i])
		}
	}
}
