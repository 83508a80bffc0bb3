package genetable

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/memory"
)

// links holds all cross-references of one external database and one type of object. They are read from the side of the
// records, because the index of a feature's links does not tell their databases apart.
type links struct {
	records  []Xref            // one for each record and kind of evidence
	ofObject map[int64][]int32 // indexes of records, by ensembl_id
}

type linksKey struct {
	source  int64  // the external_db_id
	owner   string // the ensembl_object_type
	details Details
}

// linksOf returns nil if a page must read its own links. An export builds them at most once, and only the cache keeps
// them, so a slow client holds no memory.
func (l *loader) linksOf(ctx context.Context, database int64, owner xrefOwner) (*links, error) {
	key := linksKey{database, owner.objectType, l.details & (XrefDescription | XrefEvidence | XrefNegation)}

	// A limit may end an export early, and a filter may keep few genes.
	isWhole := l.listedGenes > 0 && len(l.Intervals) == 0 && len(l.Databases) > 0
	readsMost := isWhole && l.keptGenes.Load() >= max(int64(l.listedGenes)/64, l.seenGenes.Load()/5)
	if !readsMost {
		return l.cachedLinks(key), nil
	}

	// Another page has built the links, or is building them now.
	_, isBegun := l.built.LoadOrStore(key, true)
	if isBegun {
		return l.cachedLinks(key), nil
	}

	read := func(ctx context.Context) (*links, int64, error) { return l.readLinks(ctx, key) }
	return genomedb.Cached(ctx, l.DB, key, read)
}

// cachedLinks returns nil if the cache does not have the links.
func (l *loader) cachedLinks(key linksKey) *links {
	cached, _ := genomedb.CacheOf[linksKey](l.DB).Lookup(key)
	found, _ := cached.(*links)
	return found
}

// readLinks returns nil if the links would take over a quarter of the memory budget, or a scan of all records.
func (l *loader) readLinks(ctx context.Context, key linksKey) (_ *links, size int64, err error) {
	if indexed, err := hasDatabaseIndex(ctx, l.DB); !indexed {
		return nil, 0, err
	}

	var objects, marks string
	x := Xref{ObjectType: strings.ToLower(key.owner), Database: l.databaseNames[key.source]}
	s := statement{from: "{xref} x CROSS JOIN " + l.DB.LinksOf(key.owner) +
		" o ON o.xref_id = x.xref_id AND o.ensembl_object_type = ?"}
	s.addText("GROUP_CONCAT(o.ensembl_id)", &objects)   // a row for each link would cost several times as much
	l.addXref(&s, &x, "GROUP_CONCAT(%s, '\n')", &marks) // only SQLite has the index

	all := &links{ofObject: map[int64][]int32{}}
	_, budget := memory.Usage()
	err = s.each(ctx, l.DB, "x.external_db_id = %s GROUP BY x.xref_id", []any{key.owner}, []int64{key.source}, func() {
		if size <= budget/4 {
			size += all.add(x, objects, marks)
		}
	})
	if size > budget/4 {
		return nil, 0, err
	}
	return all, size, err
}

// add adds a record, and returns about the bytes that it takes. marks has a line for each of its objects.
func (all *links) add(x Xref, objects, marks string) int64 {
	const recordSize, objectSize = 160, 64
	recordsBefore, objectsBefore := len(all.records), len(all.ofObject)
	size := len(x.Accession) + len(x.Label) + len(x.Description) + len(objects) // a link takes about as much as its text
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

func (all *links) appendTo(targets map[int64]*[]Xref) {
	for object, list := range targets {
		for _, i := range all.ofObject[object] {
			*list = append(*list, all.records[i])
		}
	}
}
