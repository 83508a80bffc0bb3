package archive

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/archive"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

const group = "Archive"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	pathID = spec.Path("id",
		"Current or retired stable ID of a gene, transcript, protein or exon, with or without version", "ENSG00000157764")
	options = []apispec.Param{
		spec.Query("db_type", "Database type to search", "core"),
		spec.Query("object_type", "Filter by object type", "gene", "transcript"),
		spec.Query("species", "Filter by species name or alias", "homo_sapiens"),
	}
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	return ensembl.NewModule("archive", []ensembl.Endpoint{
		{Spec: getID, Handle: handleGet, Uses: ensembl.Uses{From: ensembl.Dumps}.Always, Answer: record{},
			Elsewhere: slices.Concat(ensembl.Examples(apispec.JSON, "/archive/id/ENSG00000054598",
				"/archive/id/ENSG00000054598.4"), ensembl.Examples(apispec.XML, "/archive/id/ENSP00000370275"))},
		{Spec: postID, Handle: handlePost, Uses: ensembl.Uses{From: ensembl.Dumps}.Always, Answer: new([]record),
			Elsewhere: ensembl.Batch("/archive/id", `{"id": ["ENSG00000176515", "ENSG00000137273"]}`)},
	})
}

var (
	getID = apispec.Endpoint{
		ID: "archive_id_get", Group: group, Method: "GET", Path: "/archive/id/{id}",
		Summary: "Get the latest version of a stable ID and its replacements",
		Aliases: []string{"/archive/id", "/archive/id/{id}/{rest...}"},
		Params:  append([]apispec.Param{pathID, spec.Rest}, options...),
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"archive", "id:{id}"},
		Canaries: []string{"/archive/id/ENSG00000157764?content-type=application/json"},
		Examples: []apispec.Example{
			{Target: "/archive/id/ENSG00000157764", ContentType: apispec.JSON},
			{Target: "/archive/id/ENSG00000157764.13", ContentType: apispec.JSON},
			{Target: "/archive/id/ENSP00000423456", ContentType: apispec.XML},
		},
	}
	postID = apispec.Endpoint{
		ID: "archive_id_post", Group: group, Method: "POST", Path: "/archive/id",
		Summary: "Get the latest versions of several stable IDs (unknown IDs are omitted)",
		Aliases: []string{"/archive/id/{rest...}"},
		Params:  append([]apispec.Param{spec.Rest}, options...),
		Body: &apispec.Body{ListOf: "id", MaxItems: 1000, Safe: true, Fields: []apispec.Param{
			{Name: "id", Type: apispec.String, Required: true, Repeated: true, Description: "Stable IDs"}},
			Elements: &apispec.Elements{Get: getID.ID, Param: "id", Join: apispec.JoinList, Empty: "null"}},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"archive"},
		Examples: []apispec.Example{{Target: "/archive/id", ContentType: apispec.JSON,
			Body: `{"id": ["ENSG00000157764", "ENSG00000248378"]}`}},
	}
)

// record is the response for one ID.
type record struct {
	ID           string        `json:"id"`
	Version      any           `json:"version"` // a number, or a string if the client gave the version
	Release      string        `json:"release"`
	IsCurrent    string        `json:"is_current"` // "1" or ""
	Assembly     string        `json:"assembly"`
	Type         string        `json:"type"`
	Replacements []replacement `json:"possible_replacement"`
	Latest       string        `json:"latest"`
	Peptide      *string       `json:"peptide"`
}

type replacement struct {
	StableID string  `json:"stable_id"`
	Score    float64 `json:"score"`
}

func encode(r *archive.Record) record {
	out := record{ID: r.StableID, Version: r.Version, Release: r.Release, Assembly: r.Assembly, Type: r.Type,
		Replacements: make([]replacement, len(r.Replacements)), Latest: r.Latest, Peptide: r.Peptide}
	if !r.Asked {
		out.Version = json.Number(r.Version)
	}
	if r.Current {
		out.IsCurrent = "1"
	}
	for i, p := range r.Replacements {
		out.Replacements[i] = replacement{p.StableID, p.Score}
	}
	return out
}

func handleGet(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	id := c.Path["id"]
	records, failed, tags, err := find(ctx, c, []string{id})
	if err != nil {
		return ensembl.Answer{}, err
	}
	if e := failed[id]; e != nil {
		return ensembl.Answer{}, e
	}
	return ensembl.Answer{Value: encode(records[id]), Tags: []string{tags[id]}}, nil
}

func handlePost(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	ids, err := list(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	records, _, tags, err := find(ctx, c, ids)
	if err != nil {
		return ensembl.Answer{}, err
	}
	var out []record // null if nothing is found
	for _, id := range ids {
		if r := records[id]; r != nil {
			out = append(out, encode(r))
		}
	}
	each := func(_ context.Context, add func(ensembl.Element) error) error {
		for id, r := range records {
			a := ensembl.Answer{Value: encode(r), Tags: []string{tags[id]}}
			if err := add(ensembl.Element{ID: id, Answer: a}); err != nil {
				return err
			}
		}
		return nil
	}
	return ensembl.Answer{Value: out, Tags: slices.Compact(slices.Sorted(maps.Values(tags))), Elements: each}, nil
}

// list returns the IDs in a POST body. It skips elements that are not strings or numbers.
func list(c ensembl.Call) (ids []string, err error) {
	raw, ok := c.Body["id"]
	if !ok || string(raw) == "null" {
		return nil, nil
	}
	var elements []json.RawMessage
	if json.Unmarshal(raw, &elements) != nil {
		return nil, ensembl.BadRequest("POST body must contain 'id' key with array of values")
	}
	if limit := c.Limits.WithDefaults().Post; len(elements) > limit {
		return nil, ensembl.BadRequest("POST message too large. You have submitted %d elements but a limit of %d is in "+
			"place. Request smaller regions or lists of IDs", len(elements), limit)
	}

	for _, e := range elements {
		if e[0] == '{' || e[0] == '[' {
			continue
		}

		var text string
		if json.Unmarshal(e, &text) == nil && text != "" {
			ids = append(ids, text)
			continue
		}

		isNumber := e[0] == '-' || (e[0] >= '0' && e[0] <= '9')
		if isNumber {
			ids = append(ids, string(e))
		}
	}
	return ids, nil
}

// find looks up ids in their species' archives. Each ID ends up in either records or failed. tags holds the
// species tag of each located ID.
func find(
	ctx context.Context, c ensembl.Call, ids []string,
) (records map[string]*archive.Record, failed map[string]*ensembl.Error, tags map[string]string, err error) {
	filter := feature.NewFilter(c.Query.Get("species"), c.Query.Get("db_type"), c.Query.Get("object_type"),
		c.Query.Has("object_type"))
	filter.Archived = true
	located, err := c.Finder().Locate(ctx, ids, filter)
	if err != nil {
		return nil, nil, nil, err
	}

	records = map[string]*archive.Record{}
	failed = map[string]*ensembl.Error{}
	tags = map[string]string{}

	byDatabase, order := map[*genomedb.Database][]archive.Query{}, []*genomedb.Database{}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		at, ok := located[id]
		if !ok || id == "" {
			failed[id] = ensembl.BadRequest("No object found for %s", id)
			continue
		}
		db, ok := core(c.Genome, at.Species)
		if !ok {
			failed[id] = ensembl.BadRequest("Can not find internal name for species '%s'", at.Species)
			continue
		}
		if byDatabase[db] == nil {
			order = append(order, db)
		}
		byDatabase[db] = append(byDatabase[db], archive.Query{ID: id, Type: at.Type})
	}
	for _, db := range order {
		queries := byDatabase[db]
		found, refused, err := archive.Reader{DB: db}.Find(ctx, queries)
		if err != nil {
			return nil, nil, nil, err
		}
		for i, q := range queries {
			tags[q.ID] = "species:" + db.Owner
			if found[i] != nil {
				records[q.ID] = found[i]
			} else {
				failed[q.ID] = refused[i]
			}
		}
	}

	for id := range failed {
		trace := genomedb.TraceOf(ctx)
		trace.Miss(id)

		if _, isKnown := located[id]; isKnown || c.Body == nil {
			trace.Need(string(datakind.IDHistory))
		} else { // an unknown ID fails no batch
			trace.Want(string(datakind.IDHistory))
		}
	}
	return records, failed, tags, nil
}

// core returns a species' core database, which holds the ID history.
func core(reg *genomedb.Registry, species string) (*genomedb.Database, bool) {
	s, ok := reg.Resolve(strings.TrimSpace(species))
	if !ok {
		return nil, false
	}
	return s.Database("core")
}
