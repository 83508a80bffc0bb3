package assembly_test

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// The tests of this file compare each interval of a small assembly with a model that knows only single bases.

// layerSequences are in the order of their IDs. The systems are 1 chromosome, 2 scaffold, 3 contig and 4 clone.
var layerSequences = []struct {
	name           string
	system, length int64
}{
	{"1", 1, 18}, {"Y", 1, 13}, {"P", 1, 20}, {"MT", 1, 7}, {"K", 4, 15},
	{"a", 3, 6}, {"b", 3, 5}, {"c", 3, 3}, {"d", 3, 4}, {"e", 3, 2}, {"y", 3, 3}, {"p", 3, 4},
	{"R", 1, 18}, {"r", 3, 8}, {"z", 3, 2},
}

// stretch says that some bases of a sequence are those of another one, from otherStart on.
type stretch struct {
	name        string
	start, end  int64
	other       string
	otherStart  int64
	orientation int
}

var (
	components = []stretch{
		{"1", 1, 4, "a", 2, 1}, {"1", 5, 9, "b", 1, -1}, {"1", 12, 13, "e", 1, 1}, {"1", 14, 16, "d", 2, -1},
		{"1", 17, 18, "c", 2, 1}, {"Y", 11, 13, "y", 1, 1}, {"P", 10, 13, "p", 1, 1},
		{"K", 1, 4, "b", 2, 1}, {"K", 6, 8, "c", 1, 1}, {"K", 9, 14, "a", 1, -1}, {"K", 15, 15, "e", 2, 1},

		// R has many pieces of one contig.
		{"R", 1, 1, "r", 6, 1}, {"R", 3, 4, "r", 1, 1}, {"R", 7, 8, "r", 7, 1}, {"R", 11, 12, "r", 4, -1},
		{"R", 14, 15, "z", 1, 1}, {"R", 18, 18, "r", 3, 1},
	}

	// Y has a PAR. P replaces the gap of chromosome 1.
	loans = []stretch{{"Y", 4, 9, "1", 3, 1}, {"P", 1, 9, "1", 1, 1}, {"P", 14, 20, "1", 12, 1}}
)

const longestFeature = 3

// base is a position on one strand.
type base struct {
	name     string
	position int64
	strand   int
}

// through returns the other side of b in the first stretch that has it, and whether there is one.
func (b base) through(stretches []stretch) (base, bool) {
	for _, s := range stretches {
		if s.name != b.name || b.position < s.start || b.position > s.end {
			continue
		}
		if s.orientation < 0 {
			return base{s.other, s.otherStart + s.end - b.position, -b.strand}, true
		}
		return base{s.other, s.otherStart + b.position - s.start, b.strand}, true
	}
	return b, false
}

// upTo returns the components of some sequences, seen from the contigs.
func upTo(names ...string) (up []stretch) {
	for _, s := range components {
		if slices.Contains(names, s.name) {
			up = append(up, stretch{s.other, s.otherStart, s.otherStart + s.end - s.start, s.name, s.start, s.orientation})
		}
	}
	return up
}

// basesOf lists a slice in reading direction. A slice that ends before it starts passes the origin.
func basesOf(s assembly.Slice) (all []base) {
	for position := s.Start; ; position = position%s.On.Length + 1 {
		all = append(all, base{s.On.Name, position, s.Strand})
		if position == s.End {
			break
		}
	}

	if s.Strand < 0 {
		slices.Reverse(all)
	}
	return all
}

func slicesOf(on *assembly.Sequence) (all []assembly.Slice) {
	for start := int64(1); start <= on.Length; start++ {
		for end := start; end <= on.Length; end++ {
			all = append(all, assembly.Slice{On: on, Start: start, End: end, Strand: 1},
				assembly.Slice{On: on, Start: start, End: end, Strand: -1})
		}
	}
	return all
}

// shortFeatures returns all intervals up to longestFeature on chromosomes and contigs. Those of MT may wrap.
func shortFeatures() (all []assembly.Slice) {
	for i, s := range layerSequences {
		on := &assembly.Sequence{ID: int64(i + 1), Name: s.name, Length: s.length}

		for start := int64(1); start <= s.length && s.name != "K"; start++ {
			for end := start; end < start+longestFeature && (end <= s.length || s.name == "MT"); end++ {
				all = append(all, assembly.Slice{On: on, Start: start, End: (end-1)%s.length + 1, Strand: 1})
			}
		}
	}
	return all
}

func layerFiles() map[string]string {
	files := map[string]string{
		"table.sql": tiny["table.sql"] + `
			CREATE TABLE attrib_type (attrib_type_id int, code varchar(20));
			CREATE TABLE seq_region_attrib (seq_region_id int, attrib_type_id int, value varchar(20));
			CREATE TABLE simple_feature (simple_feature_id int, seq_region_id int, seq_region_start int, seq_region_end int);`,
		"coord_system.txt": "1\t1\tchromosome\tT1\t1\tdefault_version\n2\t1\tscaffold\tT1\t2\tdefault_version\n" +
			"3\t1\tcontig\t\\N\t3\tdefault_version,sequence_level\n4\t1\tclone\t\\N\t4\t\\N\n",
		"assembly_exception.txt": "1\t2\t4\t9\tPAR\t1\t3\t8\t1\n2\t3\t10\t13\tPATCH_FIX\t1\t10\t11\t1\n",
		"attrib_type.txt":        "1\tcircular_seq\n",
		"seq_region_attrib.txt":  "4\t1\t1\n",
		"meta_coord.txt":         "repeat_feature\t1\t3\nrepeat_feature\t3\t3\nsimple_feature\t1\t3\n",
		"meta.txt":               "9\t1\tspecies.production_name\ttiny\n",
		"seq_region_synonym.txt": "",
		"dna.txt":                "",
	}

	// The shortest path between two systems counts. Chromosomes and clones are joined only by their contigs.
	for i, path := range []string{"chromosome:T1|scaffold:T1|contig", "chromosome:T1|contig", "clone|contig",
		"chromosome:T1|clone|nothing"} {
		files["meta.txt"] += fmt.Sprintf("%d\t1\tassembly.mapping\t%s\n", i+1, path)
	}

	ids := map[string]int{}
	for i, s := range layerSequences {
		ids[s.name] = i + 1
		files["seq_region.txt"] += fmt.Sprintf("%d\t%s\t%d\t%d\n", i+1, s.name, s.system, s.length)
	}
	for _, s := range components {
		files["assembly.txt"] += fmt.Sprintf("%d\t%d\t%d\t%d\t%d\t%d\t%d\n", ids[s.name], ids[s.other], s.start, s.end,
			s.otherStart, s.otherStart+s.end-s.start, s.orientation)
	}
	for i, f := range shortFeatures() {
		files["repeat_feature.txt"] += fmt.Sprintf("%d\t%d\t%d\t%d\n", i+1, f.On.ID, f.Start, f.End)
	}
	files["simple_feature.txt"] = files["repeat_feature.txt"] // of which meta_coord lists only those on chromosomes
	return files
}

type layers struct {
	*assembly.Assembly
	db        *genomedb.Database
	sequences map[string]*assembly.Sequence
}

func TestLayersAgreeWithSingleBases(t *testing.T) {
	file := filepath.Join(t.TempDir(), "layers.sqlite")
	loadDump(t, layerFiles(), file)

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	defer genome.Close()

	l := layers{sequences: map[string]*assembly.Sequence{}}
	l.db, _ = genome.Owned("tiny", "core")
	if l.Assembly, err = assembly.Of(t.Context(), l.db); err != nil {
		t.Fatal(err)
	}
	for i, s := range layerSequences {
		if l.sequences[s.name], err = l.Sequence(t.Context(), int64(i+1)); err != nil {
			t.Fatal(err)
		}
	}

	t.Run("conversion", l.testConversion)
	t.Run("features", l.testFeatures)
	t.Run("circle", l.testCircle)
}

func (l layers) testConversion(t *testing.T) {
	chromosomes, clones := upTo("1", "Y", "P"), upTo("K")

	for _, c := range []struct {
		from, to string
		steps    [][]stretch
	}{
		{"1", "contig", [][]stretch{components}},
		{"Y", "contig", [][]stretch{components}},
		{"P", "contig", [][]stretch{components}},
		{"a", "chromosome", [][]stretch{chromosomes}},
		{"b", "clone", [][]stretch{clones}},
		{"1", "clone", [][]stretch{components, clones}},
		{"K", "chromosome", [][]stretch{components, chromosomes}},
		{"K", "scaffold", [][]stretch{nil}},
	} {
		for _, s := range slicesOf(l.sequences[c.from]) {
			want := map[int64]base{}
			for i, b := range basesOf(s) {
				b, _ = b.through(loans)
				isMapped := true
				for _, step := range c.steps {
					if isMapped {
						b, isMapped = b.through(step)
					}
				}
				if isMapped {
					want[int64(i+1)] = b
				}
			}

			converted, err := l.Convert(t.Context(), s, assembly.System{Name: c.to})
			var parts []assembly.Segment
			for _, p := range converted {
				parts = append(parts, assembly.Segment{Start: p.Start, End: p.End, To: p.To})
			}
			if err != nil || !maps.Equal(byOffset(t, parts), want) {
				t.Fatalf("%s converts to %v (%v), want %v", s.Name(), byOffset(t, parts), err, want)
			}

			parts, err = l.Project(t.Context(), s, l.SystemNamed(c.to, ""))
			if err != nil || !maps.Equal(byOffset(t, parts), want) {
				t.Fatalf("%s projects to %v (%v), want %v", s.Name(), byOffset(t, parts), err, want)
			}
		}
	}
}

func byOffset(t *testing.T, parts []assembly.Segment) map[int64]base {
	all := map[int64]base{}
	for _, p := range parts {
		if p.End-p.Start != p.To.End-p.To.Start || p.To.Start < 1 || p.To.End > p.To.On.Length || p.End < p.Start {
			t.Fatalf("%d-%d cannot be %s", p.Start, p.End, p.To.Name())
		}
		for i, b := range basesOf(p.To) {
			all[p.Start+int64(i)] = b
		}
	}
	return all
}

// featuresOn returns the location of each row that the places of a slice select, by key.
func (l layers) featuresOn(t *testing.T, s assembly.Slice) map[int]assembly.Located {
	places, err := l.Places(t.Context(), s, l.db, "repeat_feature")
	if err != nil {
		t.Fatal(err)
	}

	const query = "SELECT repeat_feature_id, seq_region_start, seq_region_end FROM {repeat_feature} x WHERE"
	found := map[int]assembly.Located{}

	for _, p := range places {
		err := l.db.Each(t.Context(), query+p.Where(), p.Args(), func(scan func(...any) error) error {
			var key int
			var start, end int64
			err := scan(&key, &start, &end)

			if at, ok := p.Carry(start, end, 1); ok {
				found[key] = at
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return found
}

// A feature is found if all its bases lie on the slice's sequence, and one of them in the slice.
func (l layers) testFeatures(t *testing.T) {
	features := shortFeatures()

	for _, name := range []string{"1", "Y", "P", "R"} {
		on := l.sequences[name]
		whole := assembly.Slice{On: on, Start: 1, End: on.Length, Strand: 1}

		// here maps the forward strand of each sequence that on is made of.
		here := map[base]base{}
		for _, b := range basesOf(whole) {
			lender, _ := b.through(loans)
			contig, _ := lender.through(components)
			here[b], here[lender] = b, b
			here[base{contig.name, contig.position, 1}] = base{name, b.position, contig.strand}
		}

		for _, s := range slicesOf(on) {
			want, spans := map[int]assembly.Located{}, []assembly.Span{}
			for i, f := range features {
				first, hasFirst := here[base{f.On.Name, f.Start, 1}]
				last, hasLast := here[base{f.On.Name, f.End, 1}]
				start, end := min(first.position, last.position), max(first.position, last.position)

				if !hasFirst || !hasLast || end-start != f.End-f.Start || start > s.End || end < s.Start {
					continue
				}

				want[i+1] = assembly.Located{Start: start, End: end, Strand: first.strand * s.Strand}
				if layerSequences[f.On.ID-1].system == 1 {
					spans = append(spans, s.Within(start, end))
				}
			}

			if s.Length() == on.Length {
				l.checkSpans(t, s, spans)
			}

			if got := l.featuresOn(t, s); !maps.Equal(got, want) {
				t.Fatalf("%s:\ngot  %v\nwant %v", s.Name(), got, want)
			}
		}
	}
}

func (l layers) checkSpans(t *testing.T, s assembly.Slice, want []assembly.Span) {
	got, err := l.Overlapping(t.Context(), s, "simple_feature")

	for _, spans := range [][]assembly.Span{got, want} {
		slices.SortFunc(spans, func(a, b assembly.Span) int { return int(cmp.Or(a.Start-b.Start, a.End-b.End)) })
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s (%v):\ngot  %v\nwant %v", s.Name(), err, got, want)
	}
}

func (l layers) testCircle(t *testing.T) {
	on, features := l.sequences["MT"], shortFeatures()

	for _, s := range slicesOf(on) {
		l.checkFeaturesOnCircle(t, s, features)

		s.Start, s.End = s.End, s.Start
		if s.Start <= s.End+1 {
			continue
		}
		l.checkFeaturesOnCircle(t, s, features)

		all := basesOf(s)
		parts := s.Parts()
		if s.Length() != int64(len(all)) || !slices.Equal(append(basesOf(parts[0]), basesOf(parts[1])...), all) {
			t.Errorf("%s has %d bases in the parts %v", s.Name(), s.Length(), parts)
		}

		for first := int64(0); first <= s.Length(); first++ {
			for last := first - 1; last <= s.Length()+1; last++ {
				sub, ok := s.Sub(first, last)
				if ok != (first >= 1 && first <= last && last <= s.Length()) {
					t.Fatalf("%s has the bases %d to %d: %t", s.Name(), first, last, ok)
				}

				span := assembly.Span{Start: first, End: last}
				if ok && (!slices.Equal(basesOf(sub), all[first-1:last]) || s.Within(sub.Start, sub.End) != span) {
					t.Fatalf("%v of %s is %s, which lies at %v", span, s.Name(), sub.Name(), s.Within(sub.Start, sub.End))
				}
			}
		}

		longer, ok := s.Expand(1, 0)
		if ok != (s.Length()+1 < on.Length) || (ok && !slices.Equal(basesOf(longer)[1:], all)) {
			t.Errorf("%s grows to %s: %t", s.Name(), longer.Name(), ok)
		}
	}
}

func (l layers) checkFeaturesOnCircle(t *testing.T, s assembly.Slice, features []assembly.Slice) {
	if s.Strand < 0 {
		return
	}

	want := map[int]assembly.Located{}
	for i, f := range features {
		isShared := func(b base) bool { return slices.Contains(basesOf(s), b) }
		if f.On.Name == "MT" && slices.ContainsFunc(basesOf(f), isShared) {
			want[i+1] = assembly.Located{Start: f.Start, End: f.End, Strand: 1}
		}
	}

	if got := l.featuresOn(t, s); !maps.Equal(got, want) {
		t.Errorf("%s:\ngot  %v\nwant %v", s.Name(), got, want)
	}
}
