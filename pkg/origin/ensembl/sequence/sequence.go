package sequence

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/lists"
)

const group = "Sequence"

// SeqXML is the media type of SeqXML 0.4.
const SeqXML = "text/x-seqxml+xml"

var formats = []string{apispec.JSON, apispec.FASTA, apispec.Plain, SeqXML, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	kind = apispec.Param{Name: "type", In: apispec.InQuery, Type: apispec.Enum, Default: "genomic", Lenient: true,
		Allowed:     []string{"genomic", "cds", "cdna", "protein"},
		Description: "Sequence type. cdna is the spliced transcript, and cds is its coding part"}
	start = apispec.Param{Name: "start", In: apispec.InQuery, Type: apispec.Integer, Lenient: true,
		Description: "First base or residue to return, relative to the sequence. Cannot be combined with expand_*"}
	end = apispec.Param{Name: "end", In: apispec.InQuery, Type: apispec.Integer, Lenient: true,
		Description: "Last base or residue to return, relative to the sequence. Cannot be combined with expand_*"}
	five = apispec.Param{Name: "expand_5prime", In: apispec.InQuery, Type: apispec.Integer, Lenient: true,
		Description: "Number of upstream bases to add to a genomic sequence", Examples: []string{"1000"}}
	three = apispec.Param{Name: "expand_3prime", In: apispec.InQuery, Type: apispec.Integer, Lenient: true,
		Description: "Number of downstream bases to add to a genomic sequence", Examples: []string{"1000"}}
	mask = apispec.Param{Name: "mask", In: apispec.InQuery, Type: apispec.String, Examples: []string{"hard", "soft"},
		Description: "Mask repeats in a genomic sequence with N (hard) or lower case (soft)"}
	maskFeature = spec.Flag("mask_feature",
		"Write introns (genomic) or UTRs (cdna) in lower case. Cannot be combined with mask")
	multiple      = spec.Flag("multiple_sequences", "Return a list of sequences, such as all proteins of a gene")
	layout        = spec.Query("format", "Ignored; the media type selects the format", "fasta")
	species       = spec.Query("species", "Filter by species name or alias", "homo_sapiens")
	dbType        = spec.Query("db_type", "Database type to search", "core")
	objectType    = spec.Query("object_type", "Filter by object type", "gene")
	system        = spec.Query("coord_system", "Coordinate system of the region", "contig", "seqlevel")
	systemVersion = spec.Query("coord_system_version", "Coordinate system version of the region", "GRCh38")

	pathID = spec.Path("id", "Stable ID of a gene, transcript, protein or exon, with or without version",
		"ENSG00000157764")
	pathRegion = spec.Path("region", "Genomic region as name:start..end, optionally followed by :strand",
		"X:1000000..1000100:1", "X:1000000..1000100:-1")
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	return ensembl.NewModule("sequence", []ensembl.Endpoint{
		{Spec: getID, Handle: serveGetID, Uses: uses,
			Answer: ensembl.Either{idValue{}, []idValue{}}, Elsewhere: slices.Concat(
				ensembl.Examples(apispec.Plain, "/sequence/id/ENSE00001271861"),
				ensembl.Examples(apispec.FASTA, "/sequence/id/ENST00000314040?type=cdna", "/sequence/id/ENST00000314040?type=cds"),
				ensembl.Examples(apispec.JSON, "/sequence/id/ENSP00000320396"),
				ensembl.Examples(SeqXML, "/sequence/id/ENSG00000112699?multiple_sequences=1;type=protein"))},
		{Spec: postID, Handle: servePostID, Uses: uses, MaxElements: maxElements, Answer: []idValue{},
			Elsewhere: ensembl.Batch("/sequence/id", `{"ids": ["ENSE00001271861", "ENSG00000238438"]}`)},
		{Spec: getRegion, Handle: serveGetRegion, Uses: uses, Answer: regionValue{}, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.Plain, "/sequence/region/human/6:1000000..1000100:1"),
			ensembl.Examples(apispec.FASTA, "/sequence/region/human/6:1000000..1000100:1?expand_3prime=60;expand_5prime=60",
				"/sequence/region/human/6:1080164..1080464:-1?mask=soft"),
			ensembl.Examples(apispec.JSON, "/sequence/region/human/6:1000000..1000100:1"))},
		{Spec: postRegion, Handle: servePostRegion, Uses: uses, MaxElements: maxElements, Answer: []regionValue{},
			Elsewhere: ensembl.Batch("/sequence/region/human", `{"regions": ["6:1000000..1000100:1", "6:1507557..1507851:1"]}`)},
	})
}

var (
	getID = apispec.Endpoint{
		ID: "sequence_id", Group: group, Method: "GET", Path: "/sequence/id/{id}",
		Summary: "Get a sequence by stable ID",
		Aliases: []string{"/sequence/id", "/sequence/id/{id}/{rest...}"},
		Params: []apispec.Param{pathID, spec.Rest, dbType, end, three, five, layout, mask, maskFeature, multiple,
			objectType, species, start, kind},
		Formats: formats, Refuse415: true, Freshness: spec.PerRelease, Tags: []string{"sequence", "id:{id}"},
		Canaries: []string{"/sequence/id/ENST00000288602?type=cds;content-type=text/plain"},
		Examples: []apispec.Example{
			{Target: "/sequence/id/ENSG00000157764", ContentType: apispec.Plain},
			{Target: "/sequence/id/ENST00000288602?type=cdna", ContentType: apispec.FASTA},
			{Target: "/sequence/id/ENST00000288602?type=cds", ContentType: apispec.FASTA},
			{Target: "/sequence/id/ENSP00000288602", ContentType: apispec.JSON},
			{Target: "/sequence/id/ENSG00000157764?multiple_sequences=1;type=protein", ContentType: SeqXML},
		},
	}
	postID = apispec.Endpoint{
		ID: "sequence_id_post", Group: group, Method: "POST", Path: "/sequence/id",
		Summary: "Get sequences for several stable IDs (IDs without a sequence are omitted)",
		Aliases: []string{"/sequence/id/{rest...}"},
		Params: []apispec.Param{spec.Rest, dbType, end, three, five, layout, mask, maskFeature,
			objectType, species, start, kind},
		Body: &apispec.Body{ListOf: "ids", MaxItems: 50, Safe: true, Fields: []apispec.Param{
			{Name: "ids", Type: apispec.String, Required: true, Repeated: true, Description: "Stable IDs"},
			end, three, five, mask, maskFeature, start, kind},
			Elements: &apispec.Elements{Get: getID.ID, Param: "id", Join: apispec.JoinList}},
		Formats: formats, Refuse415: true, Freshness: spec.PerRelease, Tags: []string{"sequence"},
		Examples: []apispec.Example{{Target: "/sequence/id", ContentType: apispec.JSON,
			Body: `{"ids": ["ENSG00000157764", "ENST00000288602"]}`}},
	}
	getRegion = apispec.Endpoint{
		ID: "sequence_region", Group: group, Method: "GET", Path: "/sequence/region/{species}/{region}",
		Summary: "Get the genomic sequence of a region",
		Aliases: []string{"/sequence/region/{species}", "/sequence/region/{species}/{region}/{rest...}"},
		Params: []apispec.Param{spec.Species, pathRegion, spec.Rest, system, systemVersion, three, five, layout, mask,
			maskFeature},
		Formats: formats, Refuse415: true, Freshness: spec.PerRelease, Tags: []string{"sequence", "species:{species}"},
		Examples: []apispec.Example{
			{Target: "/sequence/region/human/X:1000000..1000100:1", ContentType: apispec.Plain},
			{Target: "/sequence/region/human/X:1000000..1000100:1?expand_3prime=60;expand_5prime=60",
				ContentType: apispec.FASTA},
			{Target: "/sequence/region/human/X:1000000..1000100:-1?mask=soft", ContentType: apispec.FASTA},
			{Target: "/sequence/region/human/X:1000000..1000100:1", ContentType: apispec.JSON},
		},
	}
	postRegion = apispec.Endpoint{
		ID: "sequence_region_post", Group: group, Method: "POST", Path: "/sequence/region/{species}",
		Summary: "Get the genomic sequences of several regions (unknown regions are omitted)",
		Aliases: []string{"/sequence/region/{species}/{rest...}"},
		Params:  []apispec.Param{spec.Species, spec.Rest, system, systemVersion, three, five, layout, mask, maskFeature},
		Body: &apispec.Body{ListOf: "regions", MaxItems: 50, Safe: true, Fields: []apispec.Param{
			{Name: "regions", Type: apispec.String, Required: true, Repeated: true, Description: "Regions"},
			three, five, mask, maskFeature},
			Elements: &apispec.Elements{Get: getRegion.ID, Param: "region", Join: apispec.JoinList}},
		Formats: formats, Refuse415: true, Freshness: spec.PerRelease, Tags: []string{"sequence", "species:{species}"},
		Examples: []apispec.Example{{Target: "/sequence/region/human", ContentType: apispec.JSON,
			Body: `{"regions": ["X:1000000..1000100:1", "7:100000-100100"]}`}},
	}
)

func serveGetID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	w, err := newWorker(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	id := c.Path["id"]
	found, failed, err := c.Finder().Find(ctx, []string{id}, w.filter)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if e := failed[id]; e != nil {
		return ensembl.Answer{}, e
	}
	o := found[id]
	transcripts, err := w.transcripts(ctx, found)
	if err != nil {
		return ensembl.Answer{}, err
	}
	pieces, err := w.object(ctx, id, o, transcripts)
	if err != nil {
		return ensembl.Answer{}, err
	}
	return answer(ctx, c, pieces, w.multiple, feature.Tags(found)...)
}

func servePostID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	w, err := newWorker(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	w.multiple = true

	ids, _, err := batch.List(c, "ids", c.Limits.WithDefaults().PostSequence)
	if err != nil {
		return ensembl.Answer{}, err
	}

	unique := slices.Clone(ids)
	found, _, err := c.Finder().Find(ctx, lists.SortedSet(unique), w.filter)
	if err != nil {
		return ensembl.Answer{}, err
	}
	transcripts, err := w.transcripts(ctx, found)
	if err != nil {
		return ensembl.Answer{}, err
	}

	one := func(id string) ([]piece, error) {
		if found[id] == nil {
			return nil, nil
		}
		return w.object(ctx, id, found[id], transcripts)
	}

	if c.PerElement {
		return perElement(c, ids, one, func(id string) string { return found[id].Reader.DB.Owner }), nil
	}
	return collect(ctx, c, feature.Tags(found), ids, one)
}

func serveGetRegion(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	w, err := newWorker(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	r, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return ensembl.Answer{}, err
	}
	p, err := w.region(ctx, r, c.Path["region"])
	if err != nil {
		return ensembl.Answer{}, err
	}
	return answer(ctx, c, []piece{p}, c.Query.Bool("multiple_sequences"), "species:"+r.DB.Owner)
}

func servePostRegion(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	w, err := newWorker(c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	regions, _, err := batch.List(c, "regions", c.Limits.WithDefaults().PostSequence)
	if err != nil {
		return ensembl.Answer{}, err
	}

	r, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return ensembl.Answer{}, err
	}
	tags := []string{"species:" + r.DB.Owner}

	one := func(region string) ([]piece, error) {
		p, err := w.region(ctx, r, region)
		if err != nil {
			genomedb.TraceOf(ctx).Miss(region)
		}
		return []piece{p}, err
	}

	if c.PerElement {
		return perElement(c, regions, one, func(string) string { return r.DB.Owner }), nil
	}
	return collect(ctx, c, tags, regions, one)
}

// batchError is an element's error that replaces the response of its batch.
type batchError struct{ refusal *ensembl.Error }

func (e batchError) Error() string { return e.refusal.Message }
func (e batchError) Unwrap() error { return e.refusal }

// collect builds the response to a batch. It omits elements that fail with a client error.
func collect(
	ctx context.Context, c ensembl.Call, tags, items []string, one func(string) ([]piece, error),
) (ensembl.Answer, error) {
	if c.Format == SeqXML {
		return ensembl.Answer{}, ensembl.BadRequest("SeqXML is available only for GET; request %s or %s",
			apispec.JSON, apispec.FASTA)
	}

	var all []piece
	var shown *ensembl.Error
	for _, item := range items {
		pieces, err := one(item)
		if err == nil {
			all = append(all, pieces...)
			continue
		}

		if failed, ok := errors.AsType[batchError](err); ok {
			if shown == nil { // the first one wins
				shown = failed.refusal
			}
			continue
		}

		_, isRefusal := errors.AsType[*ensembl.Error](err)
		if !isRefusal || errors.Is(err, genomedb.ErrSkipped) {
			return ensembl.Answer{}, err
		}
	}

	switch {
	case shown != nil && len(all) > 0: // status 200, as in the Perl server
		return ensembl.Answer{}, &ensembl.Error{Status: http.StatusOK, Message: shown.Message}
	case shown != nil:
		return ensembl.Answer{}, &ensembl.Error{Status: http.StatusNotFound, Message: shown.Message}
	case len(all) == 0:
		return ensembl.Answer{}, ensembl.NotFound("No results found")
	}
	return answer(ctx, c, all, true, tags...)
}

// uses leaves out the repeats, because only a genomic sequence is masked.
func uses(c ensembl.Call) ensembl.Uses {
	u := ensembl.Uses{Named: []ensembl.Data{datakind.DNA}, From: ensembl.Files}
	if batch.Flag(c, "mask") || c.Query.Has("coord_system") { // files have no repeats, and one coordinate system
		u.From = ensembl.Dumps
	}
	if batch.Flag(c, "mask_feature") {
		u.Consulted = []ensembl.Data{datakind.Exons}
	}
	return u
}
