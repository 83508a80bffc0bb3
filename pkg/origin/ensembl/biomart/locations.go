package biomart

import (
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/util/lists"
)

// declareLocations declares the filters on a gene's place.
func declareLocations(_ context.Context, s *schema) error {
	s.filters = append(s.filters, &filter{name: "chromosome_name", display: "Chromosome/scaffold name", kind: textFilter,
		description: "Keeps the genes on these sequences", choose: chooseSequences, options: sequenceNames})

	s.addBound("start", "Start", "Keeps the genes that end at or after this position", atLeast, provider{},
		func(r *row) int64 { return r.gene.End })
	s.addBound("end", "End", "Keeps the genes that start at or before this position", atMost, provider{},
		func(r *row) int64 { return r.gene.Start })

	bands := ofGene(0, s.needs(datakind.Bands))
	s.filters = append(s.filters,
		&filter{name: "band_start", display: "Band Start", kind: textFilter, provider: bands,
			description: "Keeps the genes that end in or after this band",
			test:        byBand(func(g *genetable.Gene, b holdings.Band) bool { return g.End >= b.Start })},
		&filter{name: "band_end", display: "Band End", kind: textFilter, provider: bands,
			description: "Keeps the genes that start in or before this band",
			test:        byBand(func(g *genetable.Gene, b holdings.Band) bool { return g.Start <= b.End })},
		&filter{name: "strand", display: "Strand", kind: textFilter, test: byStrand,
			description: "Keeps the genes on this strand: 1 or -1"},
		&filter{name: "chromosomal_region", display: "e.g. 1:100:10000:-1, 1:100000:200000:1", kind: textFilter,
			description: "Keeps the genes that overlap any of these intervals, each written name:start:end or " +
				"name:start:end:strand", choose: chooseListedIntervals},
	)
	return nil
}

// The operators of a bound.
const (
	atLeast = ">="
	atMost  = "<="
)

// addBound adds a filter that compares a number with its value.
func (s *schema) addBound(name, display, description, operator string, source provider, value func(*row) int64) {
	test := func(_ context.Context, _ *dataset, values []string) (condition, error) {
		lowest, highest, err := parseRange(values)

		if operator == atLeast {
			return func(r *row) bool { return value(r) >= lowest }, err
		}
		return func(r *row) bool { return value(r) <= highest }, err
	}

	s.filters = append(s.filters, &filter{name: name, display: display, description: description, kind: textFilter,
		operators: operator, provider: source, test: test})
}

// parseNumber also reads 1e+05, which is how R writes a round number.
func parseNumber(text string) (n int64, ok bool) {
	const largest = 1 << 53

	f, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil || math.IsNaN(f) {
		return 0, false
	}
	return int64(min(max(f, -largest), largest)), true
}

// parseRange returns the extremes of some numbers. A row passes a bound if it passes for any of its values.
func parseRange(values []string) (lowest, highest int64, err error) {
	lowest, highest = math.MaxInt64, math.MinInt64

	for _, text := range values {
		n, ok := parseNumber(text)
		if !ok {
			return 0, 0, ensembl.BadRequest("'%.100s' is no number. Write one such as 100000", text)
		}
		lowest, highest = min(lowest, n), max(highest, n)
	}

	// A query's values are split at commas, so 1,500,000 arrives as three small numbers.
	const groupLimit = 1000
	if len(values) > 1 && highest < groupLimit {
		return 0, 0, ensembl.BadRequest("Commas separate values. Write one number without them, such as 100000")
	}
	return lowest, highest, nil
}

var strands = map[string]int64{"1": 1, "+1": 1, "+": 1, "-1": -1, "-": -1}

func byStrand(_ context.Context, _ *dataset, values []string) (condition, error) {
	wanted := map[int64]bool{}

	for _, text := range values {
		strand := strands[strings.TrimSpace(text)]
		if strand == 0 {
			return nil, ensembl.BadRequest("'%.100s' is no strand. Write 1 or -1", text)
		}
		wanted[strand] = true
	}
	return func(r *row) bool { return wanted[r.gene.Strand] }, nil
}

// byBand returns the test that compares a gene with the named bands of its chromosome.
func byBand(passes func(*genetable.Gene, holdings.Band) bool) conditionMaker {
	return func(ctx context.Context, d *dataset, values []string) (condition, error) {
		all, err := holdings.Bands(ctx, d.species.Core())

		wanted := map[string]bool{}
		for _, name := range values {
			wanted[strings.ToLower(name)] = true
		}

		named := map[int64][]holdings.Band{}
		for sequence, bands := range all {
			for _, b := range bands {
				if wanted[strings.ToLower(b.Name)] {
					named[sequence] = append(named[sequence], b)
				}
			}
		}

		return func(r *row) bool {
			return slices.ContainsFunc(named[r.gene.On.ID], func(b holdings.Band) bool { return passes(r.gene, b) })
		}, err
	}
}

// sequenceNames lists the top-level sequences, but not those of LRGs.
func sequenceNames(ctx context.Context, d *dataset) (names []string, err error) {
	core := d.species.Core()
	if !core.HasTable("seq_region_attrib") {
		return nil, nil
	}

	sequences, err := holdings.WithAttribute(ctx, core, "toplevel")
	for _, s := range sequences {
		isLRG := strings.EqualFold(s.System, "lrg") || strings.HasPrefix(s.Name, "LRG_")
		if !isLRG {
			names = append(names, s.Name)
		}
	}

	return lists.SortedSet(names), err
}

// maxSequenceNames limits the sequences that a dataset's filters name, because each is looked up in all its spellings.
// biomaRt sends at most as many values at a time.
const maxSequenceNames = 5000

// checkSequenceNames takes the values of all filters, by name.
func checkSequenceNames(all map[string][]string) error {
	names := map[string]bool{}
	for _, name := range all["chromosome_name"] {
		names[name] = true
	}
	for _, text := range all["chromosomal_region"] {
		if interval, ok := parseRegion(text); ok {
			names[interval.Name] = true
		}
	}

	if len(names) > maxSequenceNames {
		return ensembl.BadRequest("The filters chromosome_name and chromosomal_region name %d sequences. Send at most "+
			"%d in each query", len(names), maxSequenceNames)
	}
	return nil
}

// chooseSequences reads only the stretch that the filters start and end leave.
func chooseSequences(ctx context.Context, d *dataset, names []string,
	all map[string][]string) (*genetable.Choice, error) {
	stretch := genetable.Interval{Start: 1}

	// These filters report their own errors.
	start, _, err := parseRange(all["start"])
	if err == nil && len(all["start"]) > 0 {
		stretch.Start = start
	}
	_, end, err := parseRange(all["end"])
	if err == nil && len(all["end"]) > 0 {
		stretch.End = end
	}

	var intervals []genetable.Interval
	for _, name := range names {
		stretch.Name = name
		intervals = append(intervals, stretch)
	}
	return chooseIntervals(ctx, d, intervals)
}

func chooseListedIntervals(ctx context.Context, d *dataset, values []string,
	_ map[string][]string) (*genetable.Choice, error) {
	var intervals []genetable.Interval

	for _, text := range values {
		if text == "" {
			continue
		}

		interval, ok := parseRegion(text)
		if !ok {
			return nil, ensembl.BadRequest("'%.100s' is no interval. Write name:start:end, as in 7:1000:2000, with "+
				":1 or :-1 after it for a strand", text)
		}
		if interval.End > 0 { // 0 would stand for the sequence's end
			intervals = append(intervals, interval)
		}
	}
	return chooseIntervals(ctx, d, intervals)
}

// parseRegion reads name:start:end or name:start-end, each with an optional :strand. The name may contain colons.
func parseRegion(text string) (i genetable.Interval, ok bool) {
	fields := strings.Split(strings.TrimSpace(text), ":")

	strand := strands[fields[len(fields)-1]]
	if strand != 0 {
		i, ok = parseBounds(fields[:len(fields)-1])
		i.Strand = strand
	}
	if !ok {
		return parseBounds(fields)
	}
	return i, true
}

func parseBounds(fields []string) (i genetable.Interval, ok bool) {
	if len(fields) < 2 {
		return i, false
	}

	last := len(fields) - 1
	start, end, hasDash := strings.Cut(fields[last], "-")
	name := fields[:last]
	if !hasDash || start == "" {
		name = fields[:last-1]
		start, end = fields[last-1], fields[last]
	}

	var hasStart, hasEnd bool
	i.Name = strings.Join(name, ":")
	i.Start, hasStart = parseNumber(start)
	i.End, hasEnd = parseNumber(end)
	return i, i.Name != "" && hasStart && hasEnd
}

func chooseIntervals(ctx context.Context, d *dataset, intervals []genetable.Interval) (*genetable.Choice, error) {
	a, err := assembly.Of(ctx, d.species.Core())
	if err != nil {
		return nil, err
	}
	return genetable.ChooseIntervals(ctx, d.species.Core(), a, intervals)
}
