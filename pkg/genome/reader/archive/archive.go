package archive

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Query is a stable ID, with or without a version, and its object type.
type Query struct{ ID, Type string }

// Record describes one version of a stable ID.
type Record struct {
	StableID string // as requested, without the version
	Version  string
	Asked    bool // Version is copied from the query
	Type     string
	Release  string
	Assembly string
	Current  bool   // this version is in the current database
	Latest   string // stable id with version
	Peptide  *string
	// Replacements are the IDs that this ID was mapped to in the next release.
	Replacements []Replacement

	database string // the release's database name
}

// Replacement is a successor of an ID, with a match score from 0 to 1.
type Replacement struct {
	StableID string
	Score    float64
}

// Reader reads the ID history of one core database. It is safe for concurrent use.
type Reader struct{ DB *genomedb.Database }

// tables are the tables that hold current stable IDs, one per type.
var tables = []string{"gene", "transcript", "translation", "exon", "operon", "operon_transcript", "rnaproduct"}

// Find looks up IDs. For query i, either out[i] holds the record or failed[i] holds the API error. err reports a
// database failure.
func (r Reader) Find(ctx context.Context, queries []Query) (out []*Record, failed []*genomedb.Refusal, err error) {
	h := &history{reader: r, current: map[Query]int64{}, events: map[string][]*event{}}
	var all []Query
	for _, q := range queries {
		all = append(all, q)
		if stem, _, ok := strings.CutLast(q.ID, "."); ok {
			all = append(all, Query{stem, q.Type})
		}
	}

	if err := h.readCurrent(ctx, all); err != nil {
		return nil, nil, err
	}
	if err := h.readEvents(ctx, h.past(queries)); err != nil {
		return nil, nil, err
	}

	out, failed = make([]*Record, len(queries)), make([]*genomedb.Refusal, len(queries))
	for i, q := range queries {
		out[i], failed[i] = h.find(q)
	}
	if err := h.readResolved(ctx, queries, out); err != nil {
		return nil, nil, err
	}

	for i, rec := range out {
		if rec != nil {
			if refused := h.complete(rec); refused != nil {
				out[i], failed[i] = nil, refused
			}
		}
	}

	if err := h.findAliases(ctx, queries, out, failed); err != nil {
		return nil, nil, err
	}
	return out, failed, r.peptides(ctx, out)
}

// history holds the rows read for one call of Find.
type history struct {
	reader   Reader
	current  map[Query]int64     // versions of current ids, by folded id and type
	events   map[string][]*event // by folded id
	sessions []*session          // newest first
}

// past returns the IDs that are not current and so need their events.
func (h *history) past(queries []Query) (ids []Query) {
	for _, q := range queries {
		if _, ok := h.current[key(q.ID, q.Type)]; ok {
			continue
		}
		ids = append(ids, q)
		if stem, version, ok := strings.CutLast(q.ID, "."); ok {
			if v, ok := h.current[key(stem, q.Type)]; !ok || itoa(v) != version {
				ids = append(ids, Query{stem, q.Type})
			}
		}
	}
	return ids
}

// find returns an ID's record without its replacements. It tries the whole ID first, and then the ID split into stem
// and version.
func (h *history) find(q Query) (*Record, *genomedb.Refusal) {
	if !slices.Contains(tables, strings.ToLower(q.Type)) {
		return nil, genomedb.Refuse("The object_type '%s' is not understood by this service", q.Type)
	}
	if rec := h.latest(q.ID, q.Type); rec != nil {
		return rec, nil
	}
	stem, version, ok := strings.CutLast(q.ID, ".")
	if !ok {
		return nil, unknown(q.ID)
	}
	if !validVersion.MatchString(version) {
		return nil, genomedb.Refuse("%s is not valid, should be a small int", version)
	}
	if rec := h.versioned(stem, version, q.Type); rec != nil {
		return rec, nil
	}
	return nil, unknown(q.ID)
}

// validVersion matches the versions that the database can hold.
var validVersion = regexp.MustCompile(`^[0-9]{1,5}$`)

func unknown(id string) *genomedb.Refusal {
	return genomedb.Refuse("The archive has no record of %s", id)
}

// latest returns the newest version of an ID. An empty kind matches any type.
func (h *history) latest(id, kind string) *Record {
	if v, ok := h.current[key(id, kind)]; ok {
		rec := h.currentRecord(id, kind)
		rec.Version, rec.Current = strconv.FormatInt(v, 10), true
		return rec
	}
	var last *event
	for _, e := range h.events[sqltext.Fold(id)] {
		if (kind == "" || strings.EqualFold(e.kind, kind)) && e.later(last) {
			last = e
		}
	}
	if last == nil {
		return nil
	}
	return last.record(id, last.new.id == id)
}

// versioned returns the record of one version of an ID.
func (h *history) versioned(id, version, kind string) *Record {
	n, _ := strconv.ParseInt(version, 10, 64)
	if v, ok := h.current[key(id, kind)]; ok && v == n {
		rec := h.currentRecord(id, kind)
		rec.Version = version
		rec.Asked = true
		rec.Current = true
		return rec
	}
	var last *event
	for _, e := range h.events[sqltext.Fold(id)] {
		isOld := e.old.version == n && sameID(e.old.id, id)
		isNew := e.new.version == n && sameID(e.new.id, id)
		if (isOld || isNew) && e.later(last) {
			last = e
		}
	}
	if last == nil {
		return nil
	}
	rec := last.record(id, last.new.id == id && last.new.version == n)
	rec.Version, rec.Asked = version, true
	return rec
}

// currentRecord returns a record for an ID in the current release.
func (h *history) currentRecord(id, kind string) *Record {
	db := h.reader.DB
	return &Record{StableID: id, Type: kind, Release: db.ReleaseName(),
		Assembly: db.MetaFirst("assembly.default"), database: db.Name}
}

// versioned returns an ID with its version, if it has one.
func versioned(id, version string) string {
	if version == "" {
		return id
	}
	return id + "." + version
}

// complete fills in a record's latest version and replacements.
func (h *history) complete(rec *Record) *genomedb.Refusal {
	rec.Latest = versioned(rec.StableID, rec.Version)
	if rec.Current {
		return nil
	}
	if rec.Asked {
		newest := h.latest(rec.StableID, h.resolve(rec.StableID))
		if newest == nil {
			return unknown(rec.StableID)
		}
		rec.Latest = versioned(newest.StableID, newest.Version)
	}
	for _, id := range h.successors(rec) {
		score, ok := h.score(rec, id)
		if !ok {
			return genomedb.Refuse("The archive has no mapping from %s to %s", rec.StableID, id)
		}
		rec.Replacements = append(rec.Replacements, Replacement{id, score})
	}
	return nil
}

// resolve infers an ID's type from its form or its history. It returns "" if the type is unknown.
func (h *history) resolve(id string) string {
	if kind := formOf(id); kind != "" {
		return kind
	}
	for _, e := range h.events[sqltext.Fold(id)] {
		return e.kind
	}
	return ""
}

// forms match the ID suffix of each type.
var forms = []struct {
	kind string
	form *regexp.Regexp
}{
	{"Gene", regexp.MustCompile(`G\d+(\.\d+)?$`)}, {"Transcript", regexp.MustCompile(`T\d+(\.\d+)?$`)},
	{"Translation", regexp.MustCompile(`P\d+(\.\d+)?$`)}, {"Exon", regexp.MustCompile(`E\d+(\.\d+)?$`)},
}

func formOf(id string) string {
	if strings.HasPrefix(id, "AGAP") { // mosquito IDs
		switch {
		case strings.Contains(id, "-RA"):
			return "Transcript"
		case strings.Contains(id, "-PA"):
			return "Translation"
		}
		return "Gene"
	}
	for _, f := range forms {
		if f.form.MatchString(id) {
			return f.kind
		}
	}
	return ""
}
func sameID(a, b string) bool   { return a != "" && sqltext.Fold(a) == sqltext.Fold(b) }
func key(id, kind string) Query { return Query{sqltext.Fold(id), strings.ToLower(kind)} }
