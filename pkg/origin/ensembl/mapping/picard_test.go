package mapping_test

import (
	"cmp"
	"compress/gzip"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
)

// TestAgainstPicard compares /map with Picard's LiftOverIntervalList on a real file, such as hg19ToHg38.over.chain.gz.
//
// Picard returns one interval from one chain, and /map returns each block. So Picard lifts the intervals, and then each
// of our parts and each stretch that we leave out. Each part must also map back.
func TestAgainstPicard(t *testing.T) {
	path := os.Getenv("MIRRORNET_TEST_CHAIN")
	if _, err := exec.LookPath("PicardCommandLine"); err != nil || path == "" {
		t.Skip("needs PicardCommandLine, and the path of a gzipped chain file in MIRRORNET_TEST_CHAIN")
	}

	peer := newPicard(t, path)
	db := loadLengths(t, peer.targets)
	must(t, addChains(t, db, load.ChainFile{Assembly: "old", Path: path}))
	h, _ := open(t, db)

	intervals := drawIntervals(peer.sources, 100_000)
	lifted := peer.lift(t, intervals, "0.95")

	kinds := map[string]int{}
	var stretches, images []side // the image of a stretch that we leave out is the zero value

	for i, interval := range intervals {
		parts := converted(t, h, fmt.Sprintf("/map/human/old/%v/new", interval))
		kinds["interval: "+compare(t, interval, parts, lifted[i])]++

		slices.SortFunc(parts, func(a, b struct{ Mapped, Original side }) int {
			return cmp.Compare(a.Original.Start, b.Original.Start)
		})

		next := interval.Start
		leaveOut := func(end int64) {
			if next <= end {
				stretches = append(stretches, side{Sequence: interval.Sequence, Start: next, End: end, Strand: "1"})
				images = append(images, side{})
			}
		}

		for _, part := range parts {
			leaveOut(part.Original.Start - 1)
			next = max(next, part.Original.End+1)
			stretches, images = append(stretches, part.Original), append(images, part.Mapped)

			back := converted(t, h, fmt.Sprintf("/map/human/new/%v/old", part.Mapped))
			if !slices.ContainsFunc(back, func(b struct{ Mapped, Original side }) bool { return b.Mapped == part.Original }) {
				t.Errorf("%v maps to %v, and back to %v", part.Original, part.Mapped, back)
			}
			if len(back) > 1 {
				kinds["way back: the original and other places"]++
			} else {
				kinds["way back: only the original"]++
			}
		}
		leaveOut(interval.End)
	}

	// Picard rejects a part that joins the blocks of several chains, so it gets the two ends of such a part.
	var ends, endImages []side

	for i, theirs := range peer.lift(t, stretches, "0.000001") {
		switch {
		case theirs.Sequence == "" && images[i].Sequence != "":
			ends, endImages = append(ends, endsOf(stretches[i])...), append(endImages, endsOf(images[i])...)
			kinds["stretch: joins several chains, and its ends are equal"]++
		case theirs.String() != images[i].String():
			t.Errorf("%v maps to %v, and with Picard to %v", stretches[i], images[i], theirs)
		case theirs.Sequence == "":
			kinds["stretch: left out by both"]++
		default:
			kinds["stretch: equal"]++
		}
	}

	for i, theirs := range peer.lift(t, ends, "1") {
		if theirs.String() != endImages[i].String() {
			t.Errorf("%v maps to %v, and with Picard to %v", ends[i], endImages[i], theirs)
		}
	}

	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		t.Logf("%7d  %s", kinds[kind], kind)
	}
}

// endsOf returns the first and the last base along the strand.
func endsOf(s side) []side {
	low, high := s, s
	low.End, high.Start = s.Start, s.End

	if s.Strand == "-1" {
		return []side{high, low}
	}
	return []side{low, high}
}

// compare names the relation between our parts of an interval and Picard's result.
func compare(t *testing.T, interval side, parts []struct{ Mapped, Original side }, theirs side) string {
	var aligned int64
	var starts, ends, outside bool
	for _, p := range parts {
		m := p.Mapped
		aligned += m.End - m.Start + 1

		sameStrand := m.Sequence == theirs.Sequence && m.Strand == theirs.Strand
		starts = starts || (sameStrand && m.Start == theirs.Start)
		ends = ends || (sameStrand && m.End == theirs.End)
		outside = outside || !sameStrand || m.Start < theirs.Start || m.End > theirs.End
	}

	rejected := theirs.Sequence == ""
	switch {
	case rejected && len(parts) == 0:
		return "unmapped by both"
	case rejected && float64(aligned) < 0.95*float64(interval.End-interval.Start+1):
		return "Picard rejects it, because under 95 % are aligned"
	case rejected && len(parts) > 1:
		return "Picard rejects it, because it needs several chains"
	case starts && ends && outside:
		return "the same ends, and more parts from other chains"
	case starts && ends && len(parts) > 1:
		return "the same ends, in several blocks"
	case starts && ends:
		return "equal"
	}

	t.Errorf("%v maps to %v, and with Picard to %v", interval, parts, theirs)
	return "different"
}

// drawIntervals draws seeded intervals of 1 base to 100 kb, evenly over the bases of the sequences.
func drawIntervals(lengths map[string]int64, n int) (intervals []side) {
	random := rand.New(rand.NewPCG(19, 38))
	names := slices.Sorted(maps.Keys(lengths))

	var total int64
	for _, length := range lengths {
		total += length
	}

	for range n {
		start, i := random.Int64N(total)+1, 0
		for ; start > lengths[names[i]]; i++ {
			start -= lengths[names[i]]
		}

		end := min(start+int64(math.Pow(100_000, random.Float64()))-1, lengths[names[i]])
		strand := []json.Number{"1", "-1"}[random.IntN(2)]
		intervals = append(intervals, side{Sequence: names[i], Start: start, End: end, Strand: strand})
	}
	return intervals
}

// loadLengths makes a genome whose sequences have the given lengths, but hardly any bases.
func loadLengths(t *testing.T, lengths map[string]int64) string {
	names := slices.Sorted(maps.Keys(lengths))
	fasta := ">" + strings.Join(names, "\nACGTACGTA\n>") + "\nACGTACGTA\n"

	path := filepath.Join(t.TempDir(), "genome.sqlite")
	_, err := load.Genome(t.Context(), load.GenomeConfig{DB: path, Species: "homo_sapiens", Assembly: "new",
		Annotation: write(t, "genes.gtf", geneOn(names[0])), FASTA: write(t, "genome.fa", fasta)})
	must(t, err)

	db, err := sql.Open("sqlite", path)
	must(t, err)
	defer db.Close()

	for name, length := range lengths {
		_, err := db.Exec(`UPDATE "homo_sapiens_core.seq_region" SET length = ? WHERE name = ?`, length, name)
		must(t, err)
	}
	return path
}

// picard is Picard with one chain file.
type picard struct {
	chain            string
	sources, targets map[string]int64 // lengths by name
}

func newPicard(t *testing.T, path string) picard {
	file, err := os.Open(path)
	must(t, err)
	defer file.Close()

	unpacked, err := gzip.NewReader(file)
	must(t, err)
	text, err := io.ReadAll(unpacked)
	must(t, err)

	p := picard{write(t, "picard.chain", string(text)), map[string]int64{}, map[string]int64{}}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "chain") {
			fields := strings.Fields(line)
			p.sources[fields[2]], p.targets[fields[7]] = integer(t, fields[3]), integer(t, fields[8])
		}
	}
	return p
}

func integer(t *testing.T, text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	must(t, err)
	return n
}

// lift returns the image of each interval, or the zero value. One chain must align the share minimum of its bases.
func (p picard) lift(t *testing.T, intervals []side, minimum string) []side {
	signs := map[json.Number]string{"1": "+", "-1": "-"}
	strands := map[string]json.Number{"+": "1", "-": "-1"}

	input := samHeader(p.sources)
	for i, s := range intervals {
		input = fmt.Appendf(input, "%s\t%d\t%d\t%s\t%d\n", s.Sequence, s.Start, s.End, signs[s.Strand], i)
	}

	output := filepath.Join(t.TempDir(), "out.interval_list")
	command := exec.CommandContext(t.Context(), "PicardCommandLine", "LiftOverIntervalList",
		"I="+write(t, "in.interval_list", string(input)), "O="+output, "CHAIN="+p.chain,
		"SD="+write(t, "target.dict", string(samHeader(p.targets))), "MIN_LIFTOVER_PCT="+minimum, "VERBOSITY=ERROR")
	log, failure := command.CombinedOutput() // it also fails if it rejects an interval

	text, err := os.ReadFile(output)
	if err != nil {
		t.Fatalf("Picard: %v: %.2000s", failure, log)
	}

	images := make([]side, len(intervals))
	for line := range strings.Lines(string(text)) {
		if line[0] != '@' {
			f := strings.Fields(line)
			images[integer(t, f[4])] = side{Sequence: f[0], Start: integer(t, f[1]), End: integer(t, f[2]),
				Strand: strands[f[3]]}
		}
	}
	return images
}

// samHeader returns a SAM header that lists the sequences.
func samHeader(lengths map[string]int64) []byte {
	header := []byte("@HD\tVN:1.6\n")
	for _, name := range slices.Sorted(maps.Keys(lengths)) {
		header = fmt.Appendf(header, "@SQ\tSN:%s\tLN:%d\n", name, lengths[name])
	}
	return header
}
