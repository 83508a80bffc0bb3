package database_test

import (
	"bytes"
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/biogo/hts/bgzf"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/genome/reader/vcfstore"
)

const denseLength = 20_000

// denseFile is a random VCF file, with the variants that come of parsing every record.
type denseFile struct {
	random   *rand.Rand
	variants []vcfstore.Variant
	blocks   []int // the offsets of the bgzip blocks, and of the last one's end
	inBlock  []int // for each variant, the block in which its record ends
}

// drawRecord returns the columns from ID on.
func drawRecord(r *rand.Rand, at int, bases string) string {
	ref := bases[:1]
	other := strings.Replace("ACGT", ref, "", 1)
	alt, info := other[:1], fmt.Sprintf("AF=0.%d", r.IntN(100))

	switch r.IntN(20) {
	case 0:
		ref, alt = bases[:min(len(bases), 2+r.IntN(1<<r.IntN(14)))], ref
	case 1:
		alt, info = ref+other, "TSA=insertion"
	case 2:
		alt = other[:1] + "," + other[1:2] + ",*," + ref + "T"
	case 3:
		alt, info = "<DEL>", fmt.Sprint("END=", at+r.IntN(5000))
	case 4:
		alt, info = alt+",<DUP>", "SVLEN=700"
	case 5:
		alt = []string{".", ref, ref + "," + alt, "<NON_REF>"}[r.IntN(4)]
	case 6:
		ref, alt = strings.ToLower(ref), strings.ToLower(alt)
	case 7:
		info += ";CSQ=" + strings.Repeat("x", r.IntN(1<<r.IntN(16)))
	}

	number := r.IntN(20_000)
	id := []string{".", "rs%d", "rs%d", "Lab%[1]d;rs%[1]d", "%d"}[r.IntN(5)]
	if id != "." {
		id = fmt.Sprintf(id, number)
	}
	return fmt.Sprintf("%s\t%s\t%s\t.\t%s\t%s;RS=%d", id, ref, alt, []string{"PASS", ".", "q10"}[r.IntN(3)], info,
		[]int{-1, number + 1}[r.IntN(2)])
}

// loadDense draws a file and loads it into genome.sqlite, in a new working directory.
func loadDense(t *testing.T, seed uint64, name string) *denseFile {
	r := rand.New(rand.NewPCG(seed, 1))
	d := &denseFile{random: r}

	var genome strings.Builder
	for range denseLength {
		genome.WriteByte("ACGT"[r.IntN(4)])
	}
	on := &assembly.Sequence{Name: "1", Length: denseLength}

	text := []byte("##fileformat=VCFv4.2\n##source=ensembl;version=110\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n")
	var ends []int // of each variant's record
	for at := 1; at <= denseLength; at += r.IntN(7) {
		line := fmt.Sprintf("1\t%d\t%s", at, drawRecord(r, at, genome.String()[at-1:]))
		text = append(text, line+[]string{"\n", "\r\n"}[seed%2]...)

		var record vcf.Record
		parseErr := record.Parse([]byte(line))
		variants, err := vcfstore.Append(d.variants, &record, on)
		if err := errors.Join(parseErr, err); err != nil {
			t.Fatal(err)
		}
		ends = append(ends, slices.Repeat([]int{len(text)}, len(variants)-len(d.variants))...)
		d.variants = variants
	}
	vcfstore.NameByRS(d.variants)
	vcfstore.MoveInsertions(d.variants)

	var packed bytes.Buffer
	w := bgzf.NewWriter(&packed, 1)
	for at := 0; at < len(text); {
		d.blocks = append(d.blocks, packed.Len())
		end := min(len(text), at+1+r.IntN(30_000))
		w.Write(text[at:end])
		if err := errors.Join(w.Flush(), w.Wait()); err != nil {
			t.Fatal(err)
		}
		for at = end; len(d.inBlock) < len(ends) && ends[len(d.inBlock)] <= end; {
			d.inBlock = append(d.inBlock, len(d.blocks)-1)
		}
	}
	d.blocks = append(d.blocks, packed.Len())
	w.Close()

	t.Chdir(t.TempDir())
	err := errors.Join(os.WriteFile("known.vcf", text, 0o600), os.WriteFile("known.vcf.gz", packed.Bytes(), 0o600),
		os.WriteFile("genome.fa", []byte(">1\n"+genome.String()+"\n"), 0o600),
		os.WriteFile("genes.gtf", []byte("1\tx\texon\t1\t9\t.\t+\t.\tgene_id \"g\"; transcript_id \"t\";\n"), 0o600))
	if err != nil {
		t.Fatal(err)
	}

	_, err = load.Genome(t.Context(), load.GenomeConfig{DB: "genome.sqlite", Species: "homo_sapiens", Assembly: "Lab1",
		Annotation: "genes.gtf", FASTA: "genome.fa", Variants: name})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// compare reports a difference between the known variants of an interval and the parsed ones. It returns the source's
// error.
func (d *denseFile) compare(t *testing.T, s *database.Source, start, end int) error {
	t.Helper()
	found, err := s.Known(t.Context(), "1", start, end)
	if err != nil {
		return err
	}

	var touching []*vcfstore.Variant
	first := func(v *vcfstore.Variant) int64 { return min(v.Start, v.End) }
	for i := range d.variants {
		v := &d.variants[i]
		if !v.Structural() && first(v) <= int64(max(start, end)) && max(v.Start, v.End) >= int64(min(start, end)) {
			touching = append(touching, v)
		}
	}
	slices.SortStableFunc(touching, func(a, b *vcfstore.Variant) int { return cmp.Compare(first(a), first(b)) })

	var got, want []string
	for _, k := range found {
		got = append(got, fmt.Sprintln(k.Name, k.Start, k.End, k.Alleles, k.Failed))
	}
	for _, v := range touching {
		want = append(want, fmt.Sprintln(v.Names[0], v.Start, v.End, v.AlleleString(), v.Failed != ""))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%d-%d has\n%.60q, want\n%.60q", start, end, got, want)
	}
	return nil
}

func openStore(t *testing.T) (*vcfstore.Store, *genomedb.Database) {
	human, _ := open(t, "genome.sqlite").Resolve("homo_sapiens")
	core, _ := human.Database("core")
	known, _ := human.Database("variation")

	a, err := assembly.Of(t.Context(), core)
	if err != nil {
		t.Fatal(err)
	}
	return vcfstore.Of(known, a), known
}

func TestSearchesFindWhatParsingEveryRecordDoes(t *testing.T) {
	for seed, name := range []string{"known.vcf.gz", "known.vcf.gz", "known.vcf"} {
		d := loadDense(t, uint64(seed), name)
		r := d.random

		// Sorted positions come first, and then scattered ones. A length of 0 is an insertion.
		s := source(t, open(t, "genome.sqlite"), "homo_sapiens")
		for i := range 1500 {
			start := 1 + r.IntN(denseLength)
			if i <= 1000 {
				start = max(1, i*denseLength/1000)
			}
			if err := d.compare(t, s, start, start+r.IntN(2<<r.IntN(7))-1); err != nil {
				t.Fatal(err)
			}
		}

		store, _ := openStore(t)
		describe := func(v *vcfstore.Variant) string { return fmt.Sprintln(v.Names, v.Start, v.End, v.Alleles, v.Class) }
		for range 200 {
			names := d.variants[r.IntN(len(d.variants))].Names
			name := strings.ToUpper(names[r.IntN(len(names))])

			var got, want []string
			for i := range d.variants {
				if slices.ContainsFunc(d.variants[i].Names, func(n string) bool { return strings.EqualFold(n, name) }) {
					want = append(want, describe(&d.variants[i]))
				}
			}

			found, err := store.Named(t.Context(), name)
			for _, v := range found {
				got = append(got, describe(&v))

				same, err := store.WithIDs(t.Context(), []int64{v.ID})
				if err != nil || len(same) != 1 || describe(&same[0]) != describe(&v) {
					t.Fatalf("the ID of %s leads to %v (%v)", name, same, err)
				}
			}
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("seed %d: %s is %q (%v), want %q", seed, name, got, err, want)
			}
		}
	}
}

// The file rots after its digest was compared, so only the checksums of blocks and chunks can tell.
func TestADamagedBlockGivesAnError(t *testing.T) {
	d := loadDense(t, 4, "known.vcf.gz")
	whole, _ := os.ReadFile("known.vcf.gz")
	info, _ := os.Stat("known.vcf.gz")
	replace := func(data []byte) {
		err := errors.Join(os.WriteFile("known.vcf.gz", data, 0o600), os.Chtimes("known.vcf.gz", info.ModTime(),
			info.ModTime()))
		if err != nil {
			t.Fatal(err)
		}
	}

	for range 10 {
		replace(whole)
		s := source(t, open(t, "genome.sqlite"), "homo_sapiens")

		i := len(d.variants)/4 + d.random.IntN(len(d.variants)/2)
		const header = 16 // but for the length, a reader needs little of it
		from, to := d.blocks[d.inBlock[i]]+header, d.blocks[d.inBlock[i]+1]
		damaged := bytes.Clone(whole)
		damaged[from+d.random.IntN(to-from)] ^= 0xFF
		replace(damaged)

		at := int(d.variants[i].Start)
		for range 4 { // no cache may keep the damage
			if d.compare(t, s, at, at) == nil {
				t.Fatalf("block %d is damaged, but %d gives no error", d.inBlock[i], at)
			}
		}
		for range 20 { // elsewhere, the answer is right or an error
			at := 1 + d.random.IntN(denseLength)
			d.compare(t, s, at, at)
		}
	}
}

func TestADamagedCopyGivesAnError(t *testing.T) {
	d := loadDense(t, 5, "known.vcf")
	_, known := openStore(t)

	db, err := sql.Open("sqlite", "genome.sqlite")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	// The text of another chunk inflates without an error.
	table := genomedb.Physical(known.Name, "vcf_chunk")
	_, err = db.Exec(fmt.Sprintf(`UPDATE %s SET (bytes, deflated) = (SELECT bytes, deflated FROM %[1]s WHERE chunk_id = 2)
		WHERE chunk_id = 1`, table))
	if err != nil {
		t.Fatal(err)
	}

	err = d.compare(t, source(t, open(t, "genome.sqlite"), "homo_sapiens"), 5, 5)
	if err == nil || !strings.Contains(err.Error(), "known.vcf") {
		t.Errorf("got %v, want an error that names the file", err)
	}
}

// listChunks returns the chunks of genome.sqlite.
func listChunks(t *testing.T) []vcfstore.Place {
	human, _ := open(t, "genome.sqlite").Resolve("homo_sapiens")
	core, _ := human.Database("core")
	known, _ := human.Database("variation")

	a, err := assembly.Of(t.Context(), core)
	if err != nil {
		t.Fatal(err)
	}
	on, err := a.Find(t.Context(), "1", nil)
	if err != nil {
		t.Fatal(err)
	}
	chunks, err := vcfstore.Of(known, a).ChunksOn(t.Context(), on, 1, denseLength)
	if err != nil {
		t.Fatal(err)
	}
	return chunks
}

// Annotation costs what the wanted records do, however many lie between them.
func TestALookupParsesFewRecords(t *testing.T) {
	loadDense(t, 6, "known.vcf.gz")
	store, _ := openStore(t)
	chunks := listChunks(t)

	allocations := testing.AllocsPerRun(10, func() {
		chunk := chunks[0]
		chunks = chunks[1:] // no lookup finds its chunk in memory
		if _, err := store.Short(t.Context(), chunk, chunk.First+10, chunk.First+10); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > 4*vcfstore.ChunkLines {
		t.Errorf("a lookup makes %.0f allocations", allocations)
	}
}

// The passes read several times more text than is kept, so later chunks overwrite earlier ones.
func TestSortedPassesKeepNothingAndSpoilNoResult(t *testing.T) {
	loadDense(t, 7, "known.vcf.gz")
	chunks := listChunks(t)

	passes := make([][]*vcfstore.Variant, 24)
	stores := make([]*vcfstore.Store, len(passes))
	for i := range stores {
		stores[i], _ = openStore(t)
	}
	before, _ := memory.Usage()

	var running sync.WaitGroup
	for i, store := range stores {
		running.Go(func() {
			for _, chunk := range chunks {
				found, err := store.Short(t.Context(), chunk, chunk.First, chunk.First+20)
				if err != nil {
					t.Error(err)
				}
				passes[i] = append(passes[i], found...)
			}
		})
	}
	running.Wait()

	if after, _ := memory.Usage(); after-before > int64(len(passes))*10<<10 {
		t.Errorf("the caches have grown by %d bytes", after-before)
	}

	var ids []int64
	for _, v := range passes[0] {
		ids = append(ids, v.ID)
	}
	want, err := stores[0].WithIDs(t.Context(), ids)
	if err != nil || len(want) < len(chunks) {
		t.Fatalf("%d chunks gave %d variants (%v)", len(chunks), len(want), err)
	}

	isSame := func(a *vcfstore.Variant, b vcfstore.Variant) bool {
		return a.ID == b.ID && slices.Equal(a.Names, b.Names) && slices.Equal(a.Alleles, b.Alleles) && a.Failed == b.Failed
	}
	for i, got := range passes {
		if !slices.EqualFunc(got, want, isSame) {
			t.Errorf("pass %d has other variants than the file", i)
		}
	}
}
