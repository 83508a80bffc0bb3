package info

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	model "mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/optional"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/boolean"
)

// assembly returns the /info/assembly endpoints.
func assembly() []ensembl.Endpoint {
	options := []apispec.Param{
		spec.Flag("bands", "Include karyotype bands, if available"),
		spec.Flag("synonyms", "Include synonyms of sequence names"),
	}

	return []ensembl.Endpoint{
		get("info_assembly", "/info/assembly/{species}",
			"Get a species' assembly with its top-level sequences and karyotype", assemblyInfo, whole{},
			func(e *apispec.Endpoint) {
				e.Formats = assemblyFormats
				e.Params = append(slices.Clone(options),
					spec.Flag("sources", "Include the files from which the species was loaded, with their checksums"))
				ofSpecies(e)
				e.Examples = append(example("/info/assembly/homo_sapiens", "/info/assembly/homo_sapiens?bands=1"),
					apispec.Example{Target: "/info/assembly/human", ContentType: apispec.XML})
			}),
		get("info_assembly_region", "/info/assembly/{species}/{region_name}",
			"Get details of one sequence in an assembly", sequenceInfo, nil, func(e *apispec.Endpoint) {
				e.Formats = assemblyFormats
				e.Params = append([]apispec.Param{spec.Path("region_name", "Name of a chromosome or other sequence", "X"),
					spec.Query("coord_system", "Coordinate system of the sequence", "contig"),
					spec.Query("coord_system_version", "Coordinate system version of the sequence", "GRCh38"),
				}, options...)
				ofSpecies(e)
				e.Examples = example("/info/assembly/homo_sapiens/X", "/info/assembly/homo_sapiens/X?synonyms=1")
			}),
	}
}

type band struct {
	ID       string  `json:"id"`
	Stain    *string `json:"stain"`
	Assembly string  `json:"assembly_name"`
	Sequence string  `json:"seq_region_name"`
	Start    int64   `json:"start"`
	End      int64   `json:"end"`
	Strand   int     `json:"strand"`
}

type synonym struct {
	Name   string  `json:"name"`
	DBName *string `json:"dbname"`
}

type topLevel struct {
	CoordSystem string    `json:"coord_system"`
	Name        string    `json:"name"`
	Length      int64     `json:"length"`
	Bands       []band    `json:"bands,omitempty"`
	Synonyms    []synonym `json:"synonyms,omitempty"`
}

// whole is the response for an entire assembly.
type whole struct {
	Name           *string    `json:"assembly_name"`
	Date           *string    `json:"assembly_date"`
	Accession      *string    `json:"assembly_accession"`
	Started        *string    `json:"genebuild_start_date"`
	Method         *string    `json:"genebuild_method"`
	InitialRelease *string    `json:"genebuild_initial_release_date"`
	LastUpdate     *string    `json:"genebuild_last_geneset_update"`
	Default        *string    `json:"default_coord_system_version"`
	Versions       []string   `json:"coord_system_versions"`
	GoldenPath     any        `json:"golden_path"` // a number, or null
	Karyotype      []string   `json:"karyotype"`
	TopLevel       []topLevel `json:"top_level_region"`

	Sources []genomedb.SourceFile `json:"sources,omitzero"`
}

func assemblyInfo(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	s, core, err := resolve(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	karyotype, err := holdings.Karyotype(ctx, core)
	if err != nil {
		return ensembl.Answer{}, err
	}
	names, chromosome := []string{}, map[int64]bool{}
	for _, q := range karyotype {
		names = append(names, q.Name)
		chromosome[q.ID] = true
	}
	top, err := topLevels(ctx, c, core, chromosome)
	if err != nil {
		return ensembl.Answer{}, err
	}
	liftover, err := model.LiftoverOf(ctx, s)
	if err != nil {
		return ensembl.Answer{}, err
	}
	versions := liftover.Assemblies()
	if len(versions) == 0 {
		return ensembl.Answer{}, ensembl.BadRequest("No versions found")
	}
	length, err := holdings.ReferenceLength(ctx, core)
	if err != nil {
		return ensembl.Answer{}, err
	}
	var goldenPath any
	if length != "" {
		goldenPath = numberOrText(length)
	}

	var sources []genomedb.SourceFile
	if c.Query.Bool("sources") {
		if sources, err = sourceFiles(s); err != nil {
			return ensembl.Answer{}, err
		}
	}

	meta := func(key string) *string { return optional.NonZero(core.MetaFirst(key)) }
	return tagged(s, whole{
		Name: meta("assembly.name"), Date: meta("assembly.date"), Accession: meta("assembly.accession"),
		Started: meta("genebuild.start_date"), Method: meta("genebuild.method"),
		InitialRelease: meta("genebuild.initial_release_date"), LastUpdate: meta("genebuild.last_geneset_update"),
		Default:  optional.NonZero(s.Assembly),
		Versions: versions, GoldenPath: goldenPath, Karyotype: names, TopLevel: top,
		Sources: sources,
	}), nil
}

// sourceFiles lists the files behind all databases of a species.
func sourceFiles(s *genomedb.Species) ([]genomedb.SourceFile, error) {
	var databases []*genomedb.Database
	for _, kind := range s.Groups {
		db, _ := s.Database(kind)
		databases = append(databases, db)
	}

	chains, ok := s.Chains()
	if ok {
		databases = append(databases, chains)
	}

	all := []genomedb.SourceFile{}
	for _, db := range databases {
		if refusal := db.RefuseGroups(coregroup.All()...); refusal != nil {
			return nil, refusal
		}
		files, err := db.Sources()
		if err != nil {
			return nil, err
		}

		// The core database lists the VCF files of its own load. After later ones, the variation database lists all.
		if slices.ContainsFunc(files, isVCF) {
			all = slices.DeleteFunc(all, isVCF)
		}
		all = append(all, files...)
	}
	return all, nil
}

func isVCF(f genomedb.SourceFile) bool { return f.Role == "variants" }

// topLevels returns the top-level sequences of the reference assembly. chromosome holds the IDs of the karyotype.
func topLevels(
	ctx context.Context, c ensembl.Call, core *genomedb.Database, chromosome map[int64]bool,
) ([]topLevel, error) {
	sequences, err := holdings.WithAttribute(ctx, core, "toplevel")
	if err != nil {
		return nil, err
	}

	nonRef, err := holdings.WithAttribute(ctx, core, "non_ref")
	if err != nil {
		return nil, err
	}
	hidden := map[int64]bool{}
	for _, q := range nonRef {
		hidden[q.ID] = true
	}

	var bandsBy map[int64][]holdings.Band
	var synonymsBy map[int64][]holdings.Synonym
	if c.Query.Bool("bands") {
		if bandsBy, err = holdings.Bands(ctx, core); err != nil {
			return nil, err
		}
	}
	if c.Query.Bool("synonyms") {
		if synonymsBy, err = holdings.Synonyms(ctx, core, 0); err != nil {
			return nil, err
		}
	}

	top := []topLevel{}
	for _, q := range sequences {
		if hidden[q.ID] {
			continue
		}
		t := topLevel{CoordSystem: q.System, Name: q.Name, Length: q.Length, Synonyms: synonyms(synonymsBy[q.ID])}
		if chromosome[q.ID] {
			t.Bands = bands(bandsBy[q.ID], q.Name, q.Version)
		}
		top = append(top, t)
	}
	return top, nil
}

// bands converts the karyotype bands of one sequence.
func bands(list []holdings.Band, sequence, version string) (out []band) {
	for _, b := range list {
		out = append(out, band{ID: b.Name, Stain: b.Stain, Assembly: version, Sequence: sequence, Start: b.Start, End: b.End})
	}
	return out
}

func synonyms(list []holdings.Synonym) (out []synonym) {
	for _, y := range list {
		out = append(out, synonym(y))
	}
	return out
}

// sequenceInfo serves information about one sequence or a part of it.
func sequenceInfo(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	s, core, err := resolve(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	a, err := model.Of(ctx, core)
	if err != nil {
		return ensembl.Answer{}, err
	}

	name := c.Path["region_name"]
	l, ok, err := a.ReadLocation(ctx, name)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("No slice found for location %s", name)
	}
	at, err := a.SliceAt(ctx, l, model.System{
		Name: c.Query.Get("coord_system"), Version: c.Query.Get("coord_system_version"),
	}, name)
	if err != nil {
		return ensembl.Answer{}, err
	}

	start, end := at.Start, at.End
	attributes, err := holdings.Attributes(ctx, core, at.On.ID)
	if err != nil {
		return ensembl.Answer{}, err
	}
	answer := map[string]any{
		"length": end - start + 1, "coordinate_system": at.On.System.Name, "assembly_name": at.On.System.Version,
		"is_chromosome":           boolean.Int(attributes["karyotype_rank"]),
		"is_circular":             boolean.Int(attributes["circular_seq"]),
		"assembly_exception_type": "REF",
	}
	if attributes["non_ref"] {
		if answer["assembly_exception_type"], err = holdings.ExceptionType(ctx, core, at.On.ID, start, end); err != nil {
			return ensembl.Answer{}, err
		}
	}

	if c.Query.Bool("bands") {
		list, err := holdings.BandsOn(ctx, core, a, at)
		if err != nil {
			return ensembl.Answer{}, err
		}
		if len(list) > 0 {
			answer["karyotype_band"] = bands(list, at.On.Name, at.On.System.Version)
		}
	}

	if c.Query.Bool("synonyms") {
		by, err := holdings.Synonyms(ctx, core, at.On.ID)
		if err != nil {
			return ensembl.Answer{}, err
		}
		if list := by[at.On.ID]; len(list) > 0 {
			answer["synonyms"] = synonyms(list)
		}
	}

	return tagged(s, answer), nil
}
