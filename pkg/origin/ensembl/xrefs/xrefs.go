package xrefs

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/xref"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

const group = "Cross References"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	allLevels  = spec.Flag("all_levels", "Include the cross-references of the object's transcripts and translations")
	dbType     = spec.Query("db_type", "Database type to search", "core", "otherfeatures")
	objectType = spec.Query("object_type", "Filter by object type", "gene", "transcript")
	species    = spec.Query("species", "Filter by species name or alias", "homo_sapiens", "human")
	externalDB = spec.Query("external_db", "Filter by external database", "HGNC")

	pathID     = spec.Path("id", "Stable ID of a gene, transcript or protein, with or without version", "ENSG00000157764")
	pathName   = spec.Path("name", "Accession or label in an external database", "BRCA2")
	pathSymbol = spec.Path("symbol",
		"Accession, label or synonym in an external database; % matches any text and _ any character", "BRCA2")
)

// described returns p with another description and other examples.
func described(p apispec.Param, description string, examples ...string) apispec.Param {
	p.Description, p.Examples = description, examples
	return p
}

// repeated returns p with Repeated set.
func repeated(p apispec.Param) apispec.Param {
	p.Repeated = true
	return p
}

// Module returns the module's endpoints.
func Module() ensembl.Module {
	return ensembl.NewModule("xrefs", []ensembl.Endpoint{
		{Spec: getID, Handle: serveGetID, Uses: idUses, Answer: []entry{}, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/xrefs/id/ENSG00000176515",
				"/xrefs/id/ENSG00000176515?all_levels=1;external_db=UniProt%25"),
			ensembl.Examples(apispec.XML, "/xrefs/id/ENSG00000176515"))},
		{Spec: getName, Handle: getNamed, Uses: nameUses, Answer: []entry{},
			Elsewhere: ensembl.Examples(apispec.JSON, "/xrefs/name/human/FOXC1")},
		{Spec: getSymbol, Handle: serveGetSymbol, Uses: nameUses, Answer: []hit{}, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/xrefs/symbol/homo_sapiens/FOXC1",
				"/xrefs/symbol/homo_sapiens/FOXC1?external_db=HGNC"),
			ensembl.Examples(apispec.XML, "/xrefs/symbol/homo_sapiens/FOXC1"))},
	})
}

var (
	getID = apispec.Endpoint{
		ID: "xref_id", Group: group, Method: "GET", Path: "/xrefs/id/{id}",
		Summary: "List cross-references for a stable ID",
		Params: []apispec.Param{pathID, allLevels, dbType,
			described(externalDB, "Filter by external database; % matches any text", "HGNC", "UniProt%"), objectType, species},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"xrefs", "id:{id}"},
		Canaries: []string{"/xrefs/id/ENSG00000157764?content-type=application/json"},
		Examples: []apispec.Example{
			{Target: "/xrefs/id/ENSG00000157764", ContentType: apispec.JSON},
			{Target: "/xrefs/id/ENST00000288602?all_levels=1;external_db=PDB", ContentType: apispec.JSON},
			{Target: "/xrefs/id/ENSG00000157764", ContentType: apispec.XML},
		},
	}
	getName = apispec.Endpoint{
		ID: "xref_name", Group: group, Method: "GET", Path: "/xrefs/name/{species}/{name}",
		Summary: "Look up a cross-reference by external accession or label",
		Params:  []apispec.Param{spec.Species, pathName, dbType, externalDB},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"xrefs", "species:{species}"},
		Examples: []apispec.Example{{Target: "/xrefs/name/human/BRCA2", ContentType: apispec.JSON}},
	}
	getSymbol = apispec.Endpoint{
		ID: "xref_external", Group: group, Method: "GET", Path: "/xrefs/symbol/{species}/{symbol}",
		Summary: "Find genes, transcripts and proteins by external symbol",
		Params: []apispec.Param{spec.Species, pathSymbol, dbType,
			described(externalDB, "Filter by the prefix of an external database name", "HGNC"), repeated(objectType)},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"xrefs", "species:{species}"},
		Examples: []apispec.Example{
			{Target: "/xrefs/symbol/homo_sapiens/BRCA2", ContentType: apispec.JSON},
			{Target: "/xrefs/symbol/homo_sapiens/BRCA2?external_db=HGNC", ContentType: apispec.JSON},
			{Target: "/xrefs/symbol/homo_sapiens/BRCA2", ContentType: apispec.XML},
		},
	}
)

func serveGetID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	id := c.Path["id"]
	filter := feature.NewFilter(c.Query.Get("species"), c.Query.Get("db_type"), c.Query.Get("object_type"),
		c.Query.Has("object_type"))
	found, err := c.Finder().Locate(ctx, []string{id}, filter)
	if err != nil {
		return ensembl.Answer{}, err
	}
	at, ok := found[id]
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("ID '%s' not found", id)
	}

	belowOperon := c.Query.Bool("all_levels") && strings.HasPrefix(strings.ToLower(at.Type), "operon")
	if !xref.Has(at.Type) || belowOperon {
		return withoutXrefs(ctx, c, id, at, filter)
	}
	db, err := database(c.Genome, at.Species, at.Kind)
	if err != nil {
		return ensembl.Answer{}, err
	}
	r := xref.Reader{DB: db}
	object, ok, err := r.Find(ctx, at.Type, id)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("No object found for ID %s", id)
	}

	entries, err := entriesOf(ctx, r, object, c)
	namesOneDatabase := option(c, "external_db") != "" && !strings.Contains(option(c, "external_db"), "%")
	if len(entries) > 0 && namesOneDatabase && db.HasAddedXrefs() {
		genomedb.TraceOf(ctx).FindOwn(id)
	}
	return ensembl.Answer{Value: encode(entries), Tags: []string{"species:" + db.Owner}}, err
}

// comparative maps Compara object types to their tables.
var comparative = map[string]string{"genetree": "gene_tree_root", "family": "family"}

// classes maps object types to the Perl class names in error messages.
var classes = map[string]string{"exon": "Exon", "operon": "Operon", "operontranscript": "OperonTranscript",
	"genetree": "Compara::GeneTree", "family": "Compara::Family"}

// withoutXrefs handles object types that have no cross-references.
func withoutXrefs(
	ctx context.Context, c ensembl.Call, id string, at feature.Location, filter feature.Filter,
) (ensembl.Answer, error) {
	kind := strings.ToLower(at.Type)
	switch {
	case comparative[kind] != "":
		known := false
		if db, ok := c.Genome.Owned(at.Species, at.Kind); ok {
			var err error
			if known, err = (xref.Reader{DB: db}).Knows(ctx, comparative[kind], id); err != nil {
				return ensembl.Answer{}, err
			}
		}
		if !known {
			return ensembl.Answer{}, ensembl.BadRequest("No object found for ID %s", id)
		}
	case !xref.Has(kind): // an exon, or a predicted transcript
		objects, failed, err := c.Finder().Find(ctx, []string{id}, filter)
		if err != nil {
			return ensembl.Answer{}, err
		}
		if e := failed[id]; e != nil {
			return ensembl.Answer{}, e
		}
		if kind != "exon" {
			return ensembl.Answer{Value: encode(nil), Tags: feature.Tags(objects)}, nil
		}
	}

	return ensembl.Answer{},
		ensembl.BadRequest(
			`The object type "Bio::EnsEMBL::%s" for ID "%s" cannot respond to the given request for Xrefs. `+
				"Are you sure it has them?",
			classes[kind], id)
}

// entriesOf returns an object's cross-references. With all_levels it adds those of each transcript and its translation,
// sorted by rank.
func entriesOf(ctx context.Context, r xref.Reader, o xref.Object, c ensembl.Call) ([]*xref.Entry, error) {
	var f xref.Filter
	if names := c.Query.All("external_db"); len(names) > 0 && names[0] != "" && names[0] != "0" {
		f.Database = &names[0]
		if len(names) > 1 {
			f.Type = &names[1]
		}
	}

	own, err := r.Of(ctx, o.Kind, []int64{o.ID}, f)
	hasLevels := o.Kind == "Gene" || o.Kind == "Transcript"
	if err != nil || !hasLevels || !c.Query.Bool("all_levels") {
		return own[o.ID], err
	}

	below, err := r.Below(ctx, o)
	if err != nil {
		return nil, err
	}
	var transcripts, translations []int64
	for _, b := range below {
		transcripts = append(transcripts, b[0])
		if b[1] != 0 {
			translations = append(translations, b[1])
		}
	}

	ofTranslations, err := r.Of(ctx, "Translation", translations, f)
	if err != nil {
		return nil, err
	}

	var all []*xref.Entry
	ofTranscripts := own
	if o.Kind == "Gene" {
		all = own[o.ID]
		if ofTranscripts, err = r.Of(ctx, "Transcript", transcripts, f); err != nil {
			return nil, err
		}
	}

	for _, b := range below {
		both := slices.Concat(ofTranscripts[b[0]], ofTranslations[b[1]])
		slices.SortStableFunc(both, rank)
		all = append(all, both...)
	}
	return all, nil
}

// getNamed handles /xrefs/name.
func getNamed(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	db, err := database(c.Genome, c.Path["species"], kind(c))
	if err != nil {
		return ensembl.Answer{}, err
	}
	var external *string
	if c.Query.Has("external_db") {
		external = new(c.Query.Get("external_db"))
	}
	entries, err := xref.Reader{DB: db}.Named(ctx, c.Path["name"], external)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if err := traceName(ctx, c, db, c.Path["name"], len(entries) > 0); err != nil {
		return ensembl.Answer{}, err
	}

	out := encode(entries)
	for i := range out {
		if out[i].Version == nil {
			out[i].Version = 0
		}
	}
	return ensembl.Answer{Value: out, Tags: []string{"species:" + db.Owner}}, nil
}

// hit is an object that matches a symbol.
type hit struct {
	Type string `json:"type"`
	ID   string `json:"id"`
}

// searched is the set of object types that can be found by symbol.
var searched = map[string]bool{"gene": true, "transcript": true, "translation": true, "rnaproduct": true}

func serveGetSymbol(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	kinds := []string{"gene", "transcript", "translation"}
	if c.Query.Bool("object_type") {
		kinds = nil
		for _, k := range c.Query.All("object_type") {
			kinds = append(kinds, strings.ToLower(k))
			if !searched[kinds[len(kinds)-1]] {
				return ensembl.Answer{}, ensembl.BadRequest("The object_type '%s' is not understood by this service", k)
			}
		}
	}
	r, err := c.Finder().Reader(ctx, c.Path["species"], kind(c))
	if err != nil {
		return ensembl.Answer{}, err
	}
	s := xref.Searcher{DB: r.DB, Assembly: r.Assembly}
	var external *string
	if c.Query.Has("external_db") {
		external = new(c.Query.Get("external_db"))
	}
	symbol := c.Path["symbol"]
	found, err := s.Search(ctx, symbol, external, kinds...)
	wantsGenes := !c.Query.Has("object_type") || c.Query.Get("object_type") == "gene"
	if err == nil && len(found) == 0 && wantsGenes {
		found, err = s.Labelled(ctx, symbol)
	}
	if err != nil {
		return ensembl.Answer{}, err
	}
	if err := traceName(ctx, c, r.DB, symbol, len(found) > 0); err != nil {
		return ensembl.Answer{}, err
	}

	hits := func(_ context.Context, add func(string, any) error) error {
		for _, h := range found { // a pattern can match many objects
			if err := add("", hit{h.Kind, h.StableID}); err != nil {
				return err
			}
		}
		return nil
	}
	return ensembl.Answer{Series: &ensembl.Series{Each: hits}, Tags: []string{"species:" + r.DB.Owner}}, nil
}

// option returns a query parameter. "0" counts as absent, as in the Perl server.
func option(c ensembl.Call, name string) string {
	if !c.Query.Bool(name) {
		return ""
	}
	return c.Query.Get(name)
}

// kind returns the requested database type.
func kind(c ensembl.Call) string {
	return canonical(cmp.Or(option(c, "db_type"), "core"))
}

// canonical resolves the alias of a database type.
func canonical(kind string) string {
	if strings.EqualFold(kind, "regulation") {
		return "funcgen"
	}
	return kind
}

func database(reg *genomedb.Registry, species, kind string) (*genomedb.Database, error) {
	s, ok := reg.Resolve(species)
	if !ok {
		return nil, genomedb.Refuse("Can not find internal name for species '%s'", species)
	}
	db, ok := s.Database(canonical(kind))
	if !ok {
		return nil, genomedb.Refuse("There is no %s database of species '%s'", kind, species)
	}
	return db, nil
}
