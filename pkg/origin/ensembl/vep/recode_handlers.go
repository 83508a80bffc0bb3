package vep

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/textfile"
)

// defaultFields is the default of the fields parameter.
const defaultFields = "id,hgvsg,hgvsc,hgvsp,spdi"

var (
	recoderParams = []apispec.Param{
		eitherOrderParam,
		{Name: "failed", In: apispec.InQuery, Type: apispec.Boolean, Default: "1",
			Description: "Include known variants that failed Ensembl's quality control"},
		{Name: "fields", In: apispec.InQuery, Type: apispec.String, Default: defaultFields,
			Examples:    []string{"hgvsg,spdi", "mane_select"},
			Description: "Comma-separated notations to return: id, hgvsg, hgvsc, hgvsp, spdi, mane_select"},
		spec.Flag("ga4gh_vrs", "Include GA4GH Variation Representation Specification (VRS) notation"),
		spec.Flag("gencode_basic", "Use only GENCODE Basic transcripts"),
		spec.Flag("gencode_primary", "Use only GENCODE Primary transcripts"),
		spec.Flag("minimal", "Trim each allele to its minimal representation"),
		strictParam,
		spec.Flag("var_synonyms", "Include variant synonyms, grouped by source"),
		spec.Flag("vcf_string", "Include the position and alleles in VCF form"),
	}
	getRecoded = apispec.Endpoint{
		ID: "variant_recoder", Group: "Variation", Method: "GET", Path: "/variant_recoder/{species}/{id}",
		Summary: "Translate a variant to IDs, HGVS and SPDI",
		Aliases: []string{"/variant_recoder/{species}", "/variant_recoder/{species}/{id}/{rest...}"},
		Params: append([]apispec.Param{pathSpecies, pathRest,
			spec.Path("id", "Variant ID, HGVS notation or SPDI notation", "rs699", "BRAF:p.Val776Phe", "7:43809:C:A")},
			recoderParams...),
		Formats: formats, Freshness: fresh, Tags: []string{"vep", "species:{species}"},
		Examples: ensembl.Examples(apispec.JSON, "/variant_recoder/human/rs56116432",
			"/variant_recoder/human/7:g.43810C%3EA?vcf_string=1"),
	}
	postRecoded = apispec.Endpoint{
		ID: "variant_recoder_post", Group: "Variation", Method: "POST", Path: "/variant_recoder/{species}",
		Summary: "Translate multiple variants to IDs, HGVS and SPDI",
		Aliases: []string{"/variant_recoder/{species}/{rest...}"},
		Params:  append([]apispec.Param{pathSpecies, pathRest, columnsParam, assemblyParam}, recoderParams...),
		Body: &apispec.Body{ListOf: "ids", MaxItems: 1000, Safe: true, Fields: []apispec.Param{
			{Name: "ids", Type: apispec.String, Required: true, Repeated: true,
				Description: "Variant IDs, HGVS notations or SPDI notations"}}},
		Description: "With Accept: " + apispec.NDJSON +
			", send any number of variants, one per line. The response has one JSON line for each.",
		Formats: append(slices.Clone(formats), apispec.NDJSON), Freshness: fresh,
		Tags:     []string{"vep", "species:{species}"},
		Examples: ensembl.Batch("/variant_recoder/homo_sapiens", `{"ids": ["rs56116432", "7:g.43810C>A"]}`),
	}
)

// recoderEndpoints returns the /variant_recoder endpoints.
func (m *module) recoderEndpoints() []ensembl.Endpoint {
	var schema []map[string]recoded
	return []ensembl.Endpoint{
		{Spec: getRecoded, Handle: m.getRecoded, Uses: recoderUses,
			Answer: schema,
			Elsewhere: ensembl.Examples(apispec.JSON, "/variant_recoder/human/rs2299222",
				"/variant_recoder/human/X:g.200920C%3EG")},
		{Spec: postRecoded, Handle: m.postRecoded, Uses: recoderUses,
			Lines: m.recodeLines, Answer: schema,
			Elsewhere: ensembl.Batch("/variant_recoder/homo_sapiens", `{"ids": ["rs2299222", "X:g.200920C>G"]}`)},
	}
}

func (m *module) getRecoded(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, err := m.recoder(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	text := c.Path["id"]
	if text == "" || text == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("variant ID is a required parameter for this endpoint")
	}

	name, err := r.data.Assembly.LeadingName(ctx, text)
	if err != nil {
		return ensembl.Answer{}, err
	}

	all, err := r.entries(ctx, []string{rejoined(name, text, c.Path["rest"])})
	if err != nil {
		return ensembl.Answer{}, err
	}
	if len(all) == 0 && !textfile.IsComment(text) && strings.TrimSpace(text) != "" {
		return ensembl.Answer{}, ensembl.BadRequest("No variant found in '%s'", text)
	}
	return r.recode(ctx, all)
}

func (m *module) postRecoded(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, err := m.recoder(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	lines, err := postedLines(c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	if err := r.reader.Vote(ctx, lines, spelling.Unknown); err != nil {
		return ensembl.Answer{}, err
	}

	all, err := r.entries(ctx, lines)
	if err != nil {
		return ensembl.Answer{}, err
	}
	return r.recode(ctx, all)
}

// postedLines returns the lines of the ids list of a JSON POST, without comments.
func postedLines(c ensembl.Call) ([]string, error) {
	limit := c.Limits.WithDefaults().Post
	items, ok, err := batch.List(c, "ids", limit)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, ensembl.BadRequest(" Cannot find \"ids\" key in your POST. Please check the format of your " +
			"message against the documentation")
	}

	var all []string
	for _, rest := range items {
		for rest != "" {
			var line string
			line, rest = input.CutLine(rest)

			line = strings.TrimSpace(line)
			if line != "" && !textfile.IsComment(line) {
				all = append(all, line)
			}
		}
	}

	switch {
	case len(all) == 0:
		return nil, ensembl.BadRequest("ERROR: No input data supplied")
	case len(all) > limit: // an element may have several lines
		return nil, ensembl.BadRequest("POST message too large. You have submitted %d variants but a limit of %d is "+
			"in place", len(all), limit)
	}
	return all, nil
}

// recodeLines handles NDJSON batches. Each line is treated like a JSON POST with one element.
func (m *module) recodeLines(ctx context.Context, c ensembl.Call) (l ensembl.Lines, err error) {
	r, err := m.recoder(ctx, c)
	if err == nil && c.Body != nil {
		l.Given, err = postedLines(c)
	}

	var tables input.TableOptions
	err = cmp.Or(err, tables.Choose(c.Query.Get(input.ColumnsParam)))
	if err != nil {
		return l, err
	}

	s := &judgedStream{request: r.request}
	tables.Assembly = r.data.Version
	l.Rewrite = tables.ReadTables

	l.Header = func(ctx context.Context, comments []string, first ensembl.Line) ([]byte, error) {
		return nil, s.readClaims(ctx, comments, varfile.ReadHeader(comments, first.Text, ""), first)
	}
	l.Prepare = func(ctx context.Context, lines []ensembl.Line) (ensembl.Group, error) {
		// Groups of lines run concurrently, so each needs its own buffers.
		group := *r
		group.reader = r.request.newReader(new(source.Window))

		return group.prepareLines(ctx, s, lines)
	}

	r.request.followMajority(&l, "ids")
	s.followAssembly(&l, c, "ids")
	return l, nil
}

// prepareLines returns a function that recodes the i-th line. It looks up the IDs of all lines at once.
func (r *recoder) prepareLines(ctx context.Context, s *judgedStream, lines []ensembl.Line) (ensembl.Group, error) {
	each, errs := make([][]spelling.Entry, len(lines)), make([]error, len(lines))
	for i, line := range lines {
		var text string
		text, errs[i] = r.reader.OrderedElement(ctx, line, "ids")
		if errs[i] == nil {
			each[i], errs[i] = r.entries(ctx, []string{text})
		}
	}

	found, err := r.lookUpEntries(ctx, slices.Concat(each...))
	verdicts := s.takeVerdicts(lines)

	return ensembl.Group{Append: func(ctx context.Context, dst []byte, i int, deferLong bool) ([]byte, error) {
		if errs[i] != nil {
			return nil, errs[i]
		}
		r.reader.Reset(lines[i])
		r.reported = 0
		r.size = result.Size{DeferLong: deferLong}

		list, err := r.recodeAll(ctx, each[i], found, func(all []*variant.Variant) {
			r.reader.ApplyVerdict(all, verdicts.assembly.At(i), s.stated)
		})
		if err != nil {
			return nil, err
		}
		return ensembl.AppendNDJSON(dst, list...)
	}}, err
}

// recoder parses the options and opens the databases.
func (m *module) recoder(ctx context.Context, c ensembl.Call) (*recoder, error) {
	species, err := speciesOf(ctx, c)
	if err != nil {
		return nil, err
	}

	on := func(name string) bool { return batch.Flag(c, name) }
	wanted := request{data: source.Data{SpeciesData: species}, options: options{
		collection: annotation.Merged,
		filter:     source.Filter{Basic: on("gencode_basic"), Primary: on("gencode_primary")},
		input:      input.Options{Minimal: on("minimal"), Strict: on("strict"), AmbiguousHGVS: true, NamesOnly: true},
		annotate:   annotate.Options{Failed: batch.DefaultFlag(c, "failed")},
	}}
	wanted.input.EitherOrder = on(input.EitherOrderParam)
	if err := wanted.acceptOwnAssembly(ctx, c); err != nil {
		return nil, err
	}

	wanted.warnOfMisspellings(c)
	wanted.warnOfUnusedColumns(c)
	wanted.warnOfMissingData(c)

	req, err := m.withSources(ctx, wanted)
	if err != nil {
		return nil, err
	}

	r := &recoder{request: req, data: &req.data, reader: req.newReader(new(source.Window)),
		vcf: on("vcf_string"), synonyms: on("var_synonyms"), ga4gh: on("ga4gh_vrs")}
	r.fields = append(notations(c), "vcf_string")

	// These notations are given for RefSeq's transcripts too.
	if slices.Contains(r.fields, "hgvsc") || slices.Contains(r.fields, "hgvsp") {
		datakind.ConsultRefSeq(ctx, c.OnDemand())
	}
	return r, req.warnOfEmptyFields(ctx, c)
}

// notations returns the values of the parameter fields, in lower case.
func notations(c ensembl.Call) (list []string) {
	fields := batch.Option(c, "fields")
	if several, _, err := batch.List(c, "fields", 100); err == nil && len(several) > 0 {
		fields = strings.Join(several, ",")
	}

	for field := range strings.SplitSeq(cmp.Or(fields, defaultFields), ",") {
		list = append(list, strings.ToLower(strings.TrimSpace(field)))
	}
	return list
}
