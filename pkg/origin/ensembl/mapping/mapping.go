package mapping

import (
	"context"
	"encoding/json"
	"regexp"
	"strconv"

	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/lists"
)

const group = "Mapping"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	transcriptID = spec.Path("id", "Stable ID of a transcript, with or without version", "ENST00000288602")
	proteinID    = spec.Path("id", "Stable ID of a protein, with or without version", "ENSP00000288602")
	stretch      = spec.Path("region", "First and last base or residue, counted from 1", "100..300", "1-50")
	include      = spec.Flag("include_original_region", "Include the input coordinates with each mapping")
	species      = spec.Query("species", "Filter by species name or alias", "homo_sapiens", "human")
	dbType       = spec.Query("db_type", "Database type to search", "core", "otherfeatures")

	from   = spec.Path("asm_one", "Assembly to convert from", "GRCh37")
	to     = spec.Path("asm_two", "Assembly to convert to", "GRCh38")
	region = spec.Path("region", "Genomic region as name:start..end, optionally followed by :strand",
		"X:1000000..1000100:1", "X:1000000..1000100:-1")
	system = apispec.Param{Name: "coord_system", In: apispec.InQuery, Type: apispec.String, Default: "chromosome",
		Description: "Coordinate system to convert from", Examples: []string{"chromosome", "contig"}}
	target = apispec.Param{Name: "target_coord_system", In: apispec.InQuery, Type: apispec.String, Default: "chromosome",
		Description: "Coordinate system to convert to", Examples: []string{"chromosome", "contig"}}
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	usesGenes := ensembl.Uses{From: ensembl.Files}.Always
	return ensembl.NewModule("mapping", []ensembl.Endpoint{
		{Spec: regions, Handle: mapRegion, Uses: regionUses, Answer: mappings[conversion]{}},
		{Spec: cds, Handle: mapCDS, Uses: usesGenes,
			Answer:    ensembl.Either{mappings[*place]{}, mappings[pair]{}},
			Elsewhere: ensembl.Examples(apispec.JSON, "/map/cds/ENST00000314040/1..1000")},
		{Spec: cdna, Handle: mapCDNA, Uses: usesGenes,
			Answer:    ensembl.Either{mappings[*place]{}, mappings[pair]{}},
			Elsewhere: ensembl.Examples(apispec.JSON, "/map/cdna/ENST00000314040/100..300")},
		{Spec: translation, Handle: mapTranslation, Uses: usesGenes, Answer: mappings[*place]{},
			Elsewhere: ensembl.Examples(apispec.JSON, "/map/translation/ENSP00000320396/1..20")},
	})
}

var (
	regions = apispec.Endpoint{
		ID: "assembly_map", Group: group, Method: "GET", Path: "/map/{species}/{asm_one}/{region}/{asm_two}",
		Summary: "Convert coordinates from one assembly to another",
		Aliases: []string{"/map", "/map/{species}", "/map/{species}/{asm_one}", "/map/{species}/{asm_one}/{region}",
			"/map/{species}/{asm_one}/{region}/{asm_two}/{rest...}"},
		Params:  []apispec.Param{spec.Species, from, region, to, spec.Rest, system, target},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"map", "species:{species}"},
		Examples: []apispec.Example{{Target: "/map/human/GRCh37/X:1000000..1000100:1/GRCh38", ContentType: apispec.JSON}},
	}
	cds = apispec.Endpoint{
		ID: "assembly_cds", Group: group, Method: "GET", Path: "/map/cds/{id}/{region}",
		Summary: "Convert CDS coordinates to genomic coordinates",
		Params:  []apispec.Param{transcriptID, stretch, dbType, include, species},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"map", "id:{id}"},
		Examples: []apispec.Example{{Target: "/map/cds/ENST00000288602/1..1000", ContentType: apispec.JSON}},
	}
	cdna = apispec.Endpoint{
		ID: "assembly_cdna", Group: group, Method: "GET", Path: "/map/cdna/{id}/{region}",
		Summary: "Convert cDNA coordinates to genomic coordinates",
		Params:  []apispec.Param{transcriptID, stretch, dbType, include, species},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"map", "id:{id}"},
		Canaries: []string{"/map/cdna/ENST00000288602/100..300?content-type=application/json"},
		Examples: []apispec.Example{{Target: "/map/cdna/ENST00000288602/100..300", ContentType: apispec.JSON}},
	}
	translation = apispec.Endpoint{
		ID: "assembly_translation", Group: group, Method: "GET", Path: "/map/translation/{id}/{region}",
		Summary: "Convert protein coordinates to genomic coordinates",
		Params:  []apispec.Param{proteinID, stretch, dbType, species},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"map", "id:{id}"},
		Examples: []apispec.Example{{Target: "/map/translation/ENSP00000288602/100..300", ContentType: apispec.JSON}},
	}
)

func mapCDNA(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	return mapObject(ctx, c, "transcript", func(o *feature.Object, from, to int64) ([]pair, error) {
		parts, err := o.Transcript.FromCDNA(from, to)
		return pairs(parts, o.Transcript, "cdna"), err
	})
}

func mapCDS(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	return mapObject(ctx, c, "transcript", func(o *feature.Object, from, to int64) ([]pair, error) {
		parts, ok, err := o.Transcript.FromCDS(from, to)
		switch {
		case err != nil:
			return nil, err
		case ok:
			return pairs(parts, o.Transcript, "cds"), nil
		case c.Query.Bool(include.Name):
			return []pair{{}}, nil // the Perl server returns a pair of empty objects
		}
		return nil, ensembl.BadRequest("%d is greater than the length of the coding sequence of %s", from, c.Path["id"])
	})
}

func mapTranslation(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	return mapObject(ctx, c, "translation", func(o *feature.Object, from, to int64) ([]pair, error) {
		parts, err := o.Protein.Transcript.FromProtein(from, to)
		return pairs(parts, o.Protein.Transcript, ""), err
	})
}

// bounds matches a range on any line of the text, as the Perl server does.
var bounds = regexp.MustCompile(`(?m)^([0-9]+)(?:\.\.|-)([0-9]+)$`)

// mapObject looks up the ID and maps the range with f.
func mapObject(
	ctx context.Context, c ensembl.Call, kind string, f func(o *feature.Object, from, to int64) ([]pair, error),
) (ensembl.Answer, error) {
	id := c.Path["id"]
	found, failed, err := c.Finder().Find(ctx, []string{id},
		feature.NewFilter(c.Query.Get("species"), c.Query.Get("db_type"), kind, true))
	if err != nil {
		return ensembl.Answer{}, err
	}
	if e := failed[id]; e != nil {
		return ensembl.Answer{}, e
	}

	o := found[id]
	b := bounds.FindStringSubmatch(c.Path["region"])
	if b == nil || b[1] == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("Region did not correctly parse. Please check documentation")
	}

	const most = 1 << 60 // can be tripled without overflow
	from, err1 := strconv.ParseInt(b[1], 10, 64)
	to, err2 := strconv.ParseInt(b[2], 10, 64)
	if err1 != nil || err2 != nil || from > most || to > most {
		return ensembl.Answer{}, ensembl.BadRequest("Region is out of range: the largest allowed position is %d", int64(most))
	}

	all, err := f(o, from, to)
	if err != nil {
		return ensembl.Answer{}, err
	}

	answer := ensembl.Answer{Tags: feature.Tags(found)}
	if c.Query.Bool(include.Name) && kind == "transcript" {
		for _, p := range all {
			if p.Mapped.place != nil && p.Mapped.Gap == 1 {
				p.Mapped.Start, p.Mapped.End = p.Original.Start, p.Original.End
			}
		}
		answer.Value = mappings[pair]{lists.OrEmpty(all)}
		return answer, nil
	}

	alone := make([]*place, len(all))
	for i, p := range all {
		alone[i] = p.Mapped.place
	}
	answer.Value = mappings[*place]{alone}
	return answer, nil
}

// mappings is the response of every /map endpoint.
type mappings[T any] struct {
	Mappings []T `json:"mappings"`
}

// place is an interval or a gap.
type place struct {
	Assembly *string `json:"assembly_name,omitempty"`
	System   string  `json:"coord_system"`
	End      int64   `json:"end"`
	Gap      int     `json:"gap"`
	Rank     int     `json:"rank"` // always 0
	Sequence string  `json:"seq_region_name,omitempty"`
	Start    int64   `json:"start"`
	Strand   int64   `json:"strand"`
}

// pair is a mapped interval and its original.
type pair struct {
	Mapped   maybe `json:"mapped"`
	Original maybe `json:"original"`
}

// maybe is a place, or an empty object.
type maybe struct{ *place }

func (m maybe) MarshalJSON() ([]byte, error) {
	if m.place == nil {
		return []byte("{}"), nil
	}
	return json.Marshal(m.place)
}

func pairs(parts []feature.Mapping, t *feature.Transcript, kind string) []pair {
	out := make([]pair, len(parts))
	for i, p := range parts {
		there := &place{Assembly: &t.At.On.System.Version, System: t.At.On.System.Name, Sequence: t.At.On.Name,
			Start: p.Mapped.Start, End: p.Mapped.End, Strand: p.Mapped.Strand}
		here := &place{System: kind, Start: p.Original.Start, End: p.Original.End, Strand: p.Original.Strand}
		if p.Gap {
			there.Gap, here.Gap = 1, 1
		}
		out[i] = pair{maybe{there}, maybe{here}}
	}
	return out
}
