package table

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/protocol/idlist/iditem"
	"mirrornet/pkg/util/lists"
)

// maxIntervals limits the values of the parameter region. Each row is compared with all of them.
const maxIntervals = 100

// mostWordsOfName lets a full list have names with separators, although each of their words may be looked up.
const mostWordsOfName = 4

// request is a checked request for a table.
type request struct {
	export  genetable.Export
	columns []column
	format  string
	raw     bool
	limit   int // negative for none

	sequences []*sequenceCell // FASTA has exactly one

	inputs        []string // one for each element, even an empty one; nil for the whole table
	inputDatabase string
}

// parse checks all of a request, because a response that has begun cannot become an error.
func (t *table) parse(ctx context.Context, c ensembl.Call) (*request, error) {
	if err := checkNames(c); err != nil {
		return nil, err
	}

	reader, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return nil, err
	}
	if !datakind.HasGenes(reader.DB) {
		return nil, genomedb.RefuseFor(reader.DB.Advice().NoCoreTables(), "No genes are loaded for the species '%s'.",
			reader.DB.Owner)
	}

	r := &request{format: c.Format, export: genetable.Export{DB: reader.DB, Assembly: reader.Assembly, Level: t.level}}
	if err := r.readOptions(c); err != nil {
		return nil, err
	}
	if err := r.readFilters(ctx, c, t); err != nil {
		return nil, err
	}
	if c.Endpoint.Method == http.MethodPost {
		if err := r.readInputs(ctx, c); err != nil {
			return nil, err
		}
	}
	if err := r.readColumns(c, t); err != nil {
		return nil, err
	}
	if t.isFASTA {
		if err := r.readType(c); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// checkNames refuses unknown parameters. A misspelt filter would otherwise yield a table that looks right.
func checkNames(c ensembl.Call) error {
	var known []string
	for _, p := range c.Endpoint.Params {
		if p.In == apispec.InQuery {
			known = append(known, p.Name)
		}
	}

	sent := slices.DeleteFunc(slices.Collect(maps.Keys(c.Body)), func(name string) bool { return name == "ids" })
	for _, v := range c.Query {
		sent = append(sent, v.Name)
	}
	slices.Sort(sent)

	for _, name := range sent {
		switch {
		case name == "ids":
			return ensembl.BadRequest(`Send ids in the body of a POST, as {"ids": ["BRAF"]}`)
		case name == "content-type" && c.Query.Has(name): // the query has it only if the table lacks that format
			return refuseFormat(c)
		case name != "_" && !slices.Contains(known, name): // scripts add _ to bypass caches
			return ensembl.BadRequest("This table has no parameter '%.100s'. Choose from: %s, content-type", name,
				strings.Join(known, ", "))
		}
	}
	return nil
}

func refuseFormat(c ensembl.Call) error {
	other := "The table sequences sends FASTA"
	if c.Endpoint.Offers(apispec.FASTA) {
		other = "The table transcripts has sequences as columns"
	}
	return ensembl.BadRequest("This table has no format '%.100s'. Set content-type to one of: %s. %s",
		c.Query.Get("content-type"), strings.Join(c.Endpoint.Formats, ", "), other)
}

// values returns the non-blank values of a parameter, from the body or else from the query.
func values(c ensembl.Call, name string) (list []string) {
	sent := c.Query.All(name)

	raw, inBody := c.Body[name]
	if inBody {
		var elements []json.RawMessage
		if json.Unmarshal(raw, &elements) != nil {
			elements = []json.RawMessage{raw}
		}

		sent = nil
		for _, e := range elements {
			sent = append(sent, batch.Text(e))
		}
	}

	for _, v := range sent {
		v = strings.TrimSpace(v)
		if v != "" {
			list = append(list, v)
		}
	}
	return list
}

// names returns the distinct names in a parameter's lists, ignoring case.
func names(c ensembl.Call, parameter string) (list []string) {
	seen := map[string]bool{}
	isSeparator := func(r rune) bool { return r == ',' || r == ';' || r == '\n' || r == '\t' }

	for _, v := range values(c, parameter) {
		for name := range strings.FieldsFuncSeq(v, isSeparator) {
			name = strings.TrimSpace(name)
			folded := strings.ToLower(name)

			if name != "" && !seen[folded] {
				seen[folded] = true
				list = append(list, name)
			}
		}
	}
	return list
}

func (r *request) readOptions(c ensembl.Call) (err error) {
	for _, option := range []struct {
		name   string
		target *bool
	}{{"canonical", &r.export.Canonical}, {"mane", &r.export.MANE}, {"coding", &r.export.Coding}, {"raw", &r.raw}} {
		value := batch.Option(c, option.name)

		switch strings.ToLower(value) {
		case "1", "true", "yes":
			*option.target = true
		case "", "0", "false", "no":
		default:
			return ensembl.BadRequest("%s is '%.100s'. Write 1 or 0", option.name, value)
		}
	}

	r.limit = -1
	limit := batch.Option(c, "limit")
	if limit == "" {
		return nil
	}

	r.limit, err = strconv.Atoi(limit)
	if err != nil || r.limit < 0 {
		return ensembl.BadRequest("limit is '%.100s'. Write a number of rows, such as 20, or omit it to get all", limit)
	}
	return nil
}

func (r *request) readColumns(c ensembl.Call, t *table) error {
	chosen := names(c, "columns")
	if len(chosen) == 0 {
		chosen = t.defaults
	}
	if r.inputs != nil {
		r.columns = slices.Clone(inputColumns)
	}

	for _, name := range chosen {
		hasName := func(c column) bool { return strings.EqualFold(c.name, name) }
		if slices.ContainsFunc(r.columns, hasName) {
			continue
		}

		i := slices.IndexFunc(t.columns, hasName)
		if i < 0 && slices.ContainsFunc(sequenceColumns, hasName) {
			return ensembl.BadRequest("Only the table of transcripts has the column %s. There, canonical=1 keeps one "+
				"row for each gene", name)
		}
		if i < 0 {
			return ensembl.BadRequest("The table of %s has no column '%.100s'. Choose from: %s", t.subject, name,
				t.columnNames())
		}

		found := t.columns[i]
		if found.product != 0 {
			found.text = r.addSequence(found.product).text
		}

		r.columns = append(r.columns, found)
		r.export.Details |= found.details
		if found.database != "" {
			r.export.Databases = append(r.export.Databases, found.database)
		}
	}
	return nil
}

func (r *request) readFilters(ctx context.Context, c ensembl.Call, t *table) error {
	x := &r.export
	x.Biotypes, x.Databases = names(c, "biotype"), names(c, "external_db")

	if err := r.checkBiotypes(ctx, t.biotypes); err != nil {
		return err
	}
	if err := r.checkMANE(ctx); err != nil {
		return err
	}
	if err := r.checkDatabases(ctx, c, "external_db", x.Databases); err != nil {
		return err
	}

	regions := values(c, "region")
	if len(regions) > maxIntervals {
		return ensembl.BadRequest("region has %d values. Send at most %d in one request", len(regions), maxIntervals)
	}

	for _, text := range regions {
		interval, err := x.Assembly.Slice(ctx, text, assembly.System{})
		refusal, isRefusal := errors.AsType[*ensembl.Error](err)
		if isRefusal {
			return ensembl.BadRequest("region: %s. Write a sequence of %s, or an interval such as 7:1000-2000",
				strings.TrimSuffix(refusal.Message, "."), x.DB.Owner)
		}
		if err != nil {
			return err
		}

		// Ensembl's endpoints read 7:100 as all from that position on.
		l, err := x.Assembly.Location(ctx, text)
		isOpen := strings.TrimRight(strings.TrimSpace(text), "-.") != strings.TrimSpace(text)
		if err == nil && l.Start.Given() && !l.End.Given() && !isOpen {
			interval.End = interval.Start
		}

		interval.Strand = 1
		x.Intervals = append(x.Intervals, interval)
	}
	return nil
}

// checkBiotypes refuses a biotype that no gene or transcript has.
func (r *request) checkBiotypes(ctx context.Context, object string) error {
	if len(r.export.Biotypes) == 0 {
		return nil
	}

	loaded, err := holdings.Biotypes(ctx, r.export.DB, object)
	if err != nil {
		return err
	}

	unknown := firstUnknown(r.export.Biotypes, loaded)
	if unknown == "" {
		return nil
	}
	return ensembl.BadRequest("No %s of %s has the biotype '%.100s'. Choose from: %s", object, r.export.DB.Owner, unknown,
		sortedList(loaded))
}

// checkMANE refuses the filter mane for a gene set without such transcripts, even if Ensembl has none.
func (r *request) checkMANE(ctx context.Context) error {
	if !r.export.MANE {
		return nil
	}

	found, err := genetable.HasMANE(ctx, r.export.DB)
	if found || err != nil {
		return err
	}
	return ensembl.BadRequest("No MANE transcripts are loaded for %s. Omit mane; canonical=1 keeps one transcript "+
		"of each gene", r.export.DB.Owner)
}

// checkDatabases refuses an external database that has no records. Its name may be misspelt, so the error lists the
// loaded ones, for any genome.
func (r *request) checkDatabases(ctx context.Context, c ensembl.Call, parameter string, wanted []string) error {
	if len(wanted) == 0 {
		return nil
	}

	db := r.export.DB
	var loaded []string

	if db.HasTable("external_db") && db.HasTable("object_xref") && !db.LacksTable("object_xref") {
		databases, err := holdings.ExternalDBs(ctx, db, "%", "xref")
		if err != nil {
			return err
		}
		for _, d := range databases {
			loaded = append(loaded, d.Name)
		}
	}

	unknown := firstUnknown(wanted, loaded)
	if unknown == "" {
		return nil
	}

	refusal := ensembl.BadRequest("%s: no records of '%.100s' are loaded for %s", parameter, unknown, db.Owner)
	if len(loaded) > 0 {
		refusal.Message += ". Choose from: " + sortedList(loaded)
	}

	species, isSpecies := c.Genome.Resolve(db.Owner)
	if isSpecies && datakind.StateOf(species, datakind.External(unknown), false) == datakind.NotLoaded {
		return genomedb.RefuseFor(db.Advice().NoExternalIDs(), "%s.", refusal.Message)
	}
	return refusal
}

// firstUnknown returns the first wanted name that is not known in any case, or "".
func firstUnknown(wanted, known []string) string {
	for _, name := range wanted {
		if !lists.ContainsFold(known, name) {
			return name
		}
	}
	return ""
}

func sortedList(names []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
}

func (r *request) readInputs(ctx context.Context, c ensembl.Call) error {
	ids, _, err := batch.List(c, "ids", maxIDs)
	if err != nil {
		return err
	}

	if _, inBody := c.Body[idlist.ColumnParam]; inBody {
		return ensembl.BadRequest("%s", idlist.ErrColumnOfJSON)
	}

	r.inputs = make([]string, len(ids))
	filled, parts := 0, 0
	for i, id := range ids {
		n := iditem.Count(id)
		if n > 0 {
			r.inputs[i] = iditem.Trim(id)
			filled++
		}
		parts += n
	}

	if parts > max(maxIDs, mostWordsOfName*filled) {
		return ensembl.BadRequest("The list has more than %d IDs. Split it", maxIDs)
	}
	if filled == 0 {
		return ensembl.BadRequest(`The body has no IDs. Send an ID on each line or {"ids": ["BRAF"]}, ` +
			"or use GET for the whole table")
	}

	r.inputDatabase = strings.TrimSpace(batch.Option(c, "input_db"))
	if r.inputDatabase == "" {
		return nil
	}
	return r.checkDatabases(ctx, c, "input_db", []string{r.inputDatabase})
}
