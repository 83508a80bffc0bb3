package load_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/tabixtest"
)

// sixSequences give a file up to six chunks, because each sequence begins one.
var sixSequences = strings.Fields("1 2 3 4 5 6")

// segmentsFrom gives files a segment from some chunks on.
func segmentsFrom(t *testing.T, chunks int) { t.Setenv("MIRRORNET_SEGMENT_CHUNKS", fmt.Sprint(chunks)) }

// writeSpread writes a file with a record on each of some sequences. The ID of a site is the same in all files.
func (l *lab) writeSpread(name, meta string, position int, sequences ...string) (path string) {
	l.written++

	text := meta + vcfHeader
	for _, sequence := range sequences {
		text += fmt.Sprintf("%s|%d|rs%[1]s%[2]d|C|T|.|.|AF=0.%d\n", sequence, position, l.written)
	}
	text = strings.ReplaceAll(text, "|", "\t")

	path = filepath.Join(l.dir, name)
	if l.isBgzip {
		tabixtest.Write(l.T, path, text, 1, 2, 2)
	} else {
		must(l.T, os.WriteFile(path, []byte(text), 0o644))
	}
	return path
}

func variationOf(t *testing.T, dir string) manifest.Database {
	t.Helper()

	for _, d := range tidyManifest(t, dir).Databases {
		if d.Kind == "variation" {
			return d
		}
	}
	return manifest.Database{}
}

// allAnswers returns what each way to read the variants of my_species gives.
func allAnswers(t *testing.T, dir string) string {
	t.Helper()
	ctx := t.Context()

	registry, err := genomedb.Open(ctx, genomedb.Config{SQLite: dir})
	must(t, err)
	defer registry.Close()

	core, _ := registry.Owned("my_species", "core")
	variation, found := registry.Owned("my_species", "variation")
	if !found {
		return ""
	}
	genome, err := assembly.Of(ctx, core)
	must(t, err)
	store := vcfstore.Of(variation, genome)

	var text strings.Builder
	var ids []int64
	show := func(v *vcfstore.Variant) {
		fmt.Fprintln(&text, v.ID, v.File.Name, v.On.Name, v.Start, v.Names, v.Details().Frequencies[0].Value)
	}
	tell := func(value any, err error) {
		must(t, err)
		fmt.Fprintln(&text, value)
	}

	for _, name := range sixSequences {
		on, err := genome.Find(ctx, name, nil)
		must(t, err)

		must(t, store.Each(ctx, on, 1, on.Length, func(v *vcfstore.Variant) error {
			show(v)
			ids = append(ids, v.ID)
			return nil
		}))
		tell(store.Covers(ctx, on))
		tell(store.CountWithin(ctx, on, 1, on.Length))

		for position := 1; position <= 3; position++ {
			named, err := store.Named(ctx, fmt.Sprint("rs", name, position))
			must(t, err)
			for _, v := range named {
				show(&v)
			}
		}
	}

	byID, err := store.WithIDs(ctx, ids)
	tell(len(byID), err)
	tell(store.AnyName(ctx))
	tell(store.Cohorts(ctx))
	must(t, store.Sample(ctx, 5, nil, show))
	return text.String()
}

// drawChange returns a load, a replacement, a removal or new genes.
func (l *lab) drawChange(random *rand.Rand, loaded []manifest.VCF) func(db string) error {
	drawFiles := func(most int) (paths []string) {
		for _, number := range random.Perm(8)[:random.IntN(most+1)] {
			meta := ""
			if number < 2 {
				meta = fmt.Sprintf("##source=ClinVar\n##fileDate=%d0101\n", 2000+l.written)
			}

			l.isBgzip = random.IntN(2) == 0
			first := random.IntN(6)
			sequences := sixSequences[first : first+1+random.IntN(6-first)]
			paths = append(paths, l.writeSpread(fmt.Sprint("f", number), meta, 1+random.IntN(3), sequences...))
		}
		return paths
	}

	switch kind := random.IntN(6); {
	case kind == 0 && len(loaded) > 0:
		name := loaded[random.IntN(len(loaded))].Name
		return func(db string) error {
			_, err := load.RemoveVariants(l.Context(), load.RemoveVariantsConfig{DB: db, Files: []string{name}})
			return err
		}

	case kind == 1:
		order := slices.Clone(sixSequences)
		i, j := random.IntN(6), random.IntN(6)
		order[i], order[j] = order[j], order[i]

		genes := labGenome(l.T, "", order...)
		genes.MoreVariants, genes.Older = drawFiles(1), vcfscan.KeepOlder
		return func(db string) error {
			genes.DB = db
			_, err := load.Genome(l.Context(), genes)
			return err
		}
	}

	var paths []string
	for len(paths) == 0 {
		paths = drawFiles(2)
	}
	older := []vcfscan.Older{vcfscan.ReplaceOlder, vcfscan.KeepOlder}[random.IntN(2)]

	return func(db string) error {
		_, err := load.Add(l.Context(), load.AddConfig{DB: db, Variants: paths, Older: older})
		return err
	}
}

func TestSegmentsChangeNoAnswer(t *testing.T) {
	skipWithDetector(t)

	steps := 300
	if testing.Short() {
		steps = 40
	}

	l := &lab{T: t, dir: t.TempDir()}
	whole, split := newFolder(t), newFolder(t)
	for _, db := range []string{whole, split} {
		mustLoadGenome(t, labGenome(t, db, sixSequences...))
	}

	random := rand.New(rand.NewPCG(1, 2))
	mostSegments := 0
	for step := range steps {
		change := l.drawChange(random, new(variationOf(t, whole)).VariantFiles())

		segmentsFrom(t, 1000)
		must(t, change(whole))
		segmentsFrom(t, 3)
		must(t, change(split))

		if got, want := allAnswers(t, split), allAnswers(t, whole); got != want {
			t.Fatalf("step %d: with segments, the answers are\n%s\nwant\n%s", step, got, want)
		}
		mostSegments = max(mostSegments, len(variationOf(t, split).Segments))
	}

	if mostSegments < 2 {
		t.Errorf("the folder had at most %d segments", mostSegments)
	}
}

// labWithSegment has a small file in its main file, and a large one in a segment.
func labWithSegment(t *testing.T) (l *lab, large string) {
	skipWithDetector(t)
	segmentsFrom(t, 4)

	l = &lab{T: t, db: newFolder(t), dir: t.TempDir()}
	mustLoadGenome(t, labGenome(t, l.db, sixSequences...))

	large = l.writeSpread("large.vcf", "", 1, "1", "2", "3", "4")
	for _, path := range []string{l.writeSpread("small.vcf", "", 1, "1"), large} {
		mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{path}})
	}
	return l, large
}

func TestSmallChangesLeaveASegmentUntouched(t *testing.T) {
	l, _ := labWithSegment(t)

	segmentFile := func() os.FileInfo {
		info, err := os.Stat(filepath.Join(l.db, variationOf(t, l.db).Segments[0].Path))
		must(t, err)
		return info
	}
	add := func(name string, sequences ...string) {
		mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{l.writeSpread(name, "", 2, sequences...)}})
	}

	changes := map[string]func(){
		"1. a longer file before it": func() { add("small.vcf", "1", "2") },
		"2. a further file":          func() { add("other.vcf", "5") },
		"3. a removal":               func() { must(t, l.remove("small.vcf")) },
		"4. a new release": func() {
			genes := labGenome(t, l.db, "1", "2", "3", "4", "6", "5")
			genes.Release = 116
			mustLoadGenome(t, genes)
		},
		"5. genes with their own file": func() {
			genes := labGenome(t, l.db, sixSequences...)
			genes.Variants = l.writeSpread("own.vcf", "", 3, "2")
			mustLoadGenome(t, genes)
		},
	}

	before := segmentFile()
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		changes[name]()
		if !os.SameFile(before, segmentFile()) {
			t.Fatalf("%s has written the segment again", name)
		}
	}

	must(t, l.remove("large.vcf"))
	listing, err := os.ReadFile(l.db + manifest.Name)
	if err != nil || !strings.HasPrefix(string(listing), `{"version":2,`) {
		t.Errorf("without large files, the manifest is %.20q: %v", listing, err)
	}
}

func TestOneCommandForEachChromosomeLeavesFewSegments(t *testing.T) {
	skipWithDetector(t)
	segmentsFrom(t, 1)

	l := &lab{T: t, db: newFolder(t), dir: t.TempDir()}
	mustLoadGenome(t, labGenome(t, l.db, "2"))

	for i := range 12 {
		l.mustAdd(vcfscan.RefuseOlder, fmt.Sprint("part", i))
	}
	if segments := variationOf(t, l.db).Segments; len(segments) > 3 {
		t.Errorf("12 commands have left %d segments", len(segments))
	}
}

func TestFingerprintCoversASegment(t *testing.T) {
	l, large := labWithSegment(t)
	const query = "SELECT fingerprint FROM {vcf_segment} WHERE segment = 1"
	before, ofRows := variationOf(t, l.db), queried(t, l.db, "variation", query)

	text, err := os.ReadFile(large)
	must(t, err)
	must(t, os.WriteFile(large, []byte(strings.Replace(string(text), "AF=0.1", "AF=0.9", 1)), 0o644))
	mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{large}})

	if variationOf(t, l.db).Fingerprint == before.Fingerprint || queried(t, l.db, "variation", query) == ofRows {
		t.Error("a changed record has left the fingerprint as it was")
	}
}

func TestLoadingItsFilesAgainRepairsASegment(t *testing.T) {
	for name, harm := range map[string]func(path string, size int64) error{
		"lost":        func(path string, _ int64) error { return os.Remove(path) },
		"overwritten": func(path string, size int64) error { return os.WriteFile(path, make([]byte, size), 0o644) },
	} {
		t.Run(name, func(t *testing.T) {
			l, large := labWithSegment(t)

			// The small file has more chunks than when the segment was written.
			mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{l.writeSpread("small.vcf", "", 1, "1", "2")}})
			want, segment := allAnswers(t, l.db), variationOf(t, l.db).Segments[0]
			must(t, harm(filepath.Join(l.db, segment.Path), segment.Size))

			mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{large}})
			if got := allAnswers(t, l.db); got != want || variationOf(t, l.db).Segments[0] != segment {
				t.Errorf("the answers are\n%s\nwant\n%s, from the same segment", got, want)
			}
		})
	}
}

func TestEstimateCountsOnlyTheSegmentsThatAreWrittenAgain(t *testing.T) {
	l, large := labWithSegment(t)

	needed := func() (bytes int64) {
		_, err := load.Add(t.Context(), load.AddConfig{DB: l.db, Variants: []string{l.writeSpread("small.vcf", "", 1, "1")},
			CheckDisk: func(d load.Disk) error {
				bytes = d.Needed - 3*variationOf(t, l.db).File.Size
				return os.ErrClosed
			}})
		wantError(t, err, os.ErrClosed.Error())
		return bytes
	}

	size := variationOf(t, l.db).Segments[0].Size
	if got := needed(); got >= size {
		t.Errorf("beside a segment of %d bytes that stays, the load needs %d more", size, got)
	}

	mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{large, filepath.Join(l.dir, "small.vcf")}})
	if got := needed(); got < size {
		t.Errorf("for a file in a segment of %d bytes, the load needs only %d more", size, got)
	}
}
