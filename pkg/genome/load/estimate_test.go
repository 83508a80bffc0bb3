package load_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/test/kit/tabixtest"
)

// storedBytes returns the size of a load's target.
func storedBytes(t *testing.T, target string) (stored int64) {
	t.Helper()

	err := filepath.WalkDir(target, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			stored += info.Size()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return stored
}

// checkEstimate compares an estimate with the bytes that a load has stored at its target.
func checkEstimate(t *testing.T, disk load.Disk, target string, stored int64, tolerance float64) {
	t.Helper()

	ratio := float64(disk.Stored) / float64(stored)
	t.Logf("%s: estimated %d bytes, stored %d: %.2f", filepath.Base(target), disk.Stored, stored, ratio)
	if ratio > tolerance || ratio < 1/tolerance || disk.Needed < disk.Stored {
		t.Errorf("%s: the estimate %+v is %.2f times the %d stored bytes", filepath.Base(target), disk, ratio, stored)
	}
}

func checkDumpEstimates(t *testing.T, from string, tolerance float64, targets ...string) {
	t.Helper()

	for _, target := range targets {
		var disk load.Disk
		config := load.Config{From: from, DB: t.TempDir() + "/" + target}
		config.CheckDisk = func(d load.Disk) error {
			disk = d
			return nil
		}

		if _, err := load.Run(t.Context(), config); err != nil {
			t.Fatal(err)
		}
		checkEstimate(t, disk, config.DB, storedBytes(t, config.DB), tolerance)
	}
}

func TestEstimateOfGeneratedDump(t *testing.T) {
	skipWithDetector(t)

	random := rand.New(rand.NewPCG(1, 2))
	var genes strings.Builder
	for i := range 15_000 {
		fmt.Fprintf(&genes, "%d\tENSG%011d\t%d\t\\N\tlncRNA\t\\N\n", i+1, random.IntN(1e6), random.IntN(1e8))
	}

	from := tree(t, map[string]string{"ape/cdna/table.sql": tinySchema, "ape/cdna/meta.txt": tinyMeta,
		"ape/cdna/gene.txt.gz": genes.String()})
	checkDumpEstimates(t, from, 1.2, "data/")

	url, _ := recordingSite(t, from)
	checkDumpEstimates(t, url+"/ape/cdna/", 2, "data/")
}

func TestEstimateOfRealDumps(t *testing.T) {
	skipWithDetector(t)

	checkDumpEstimates(t, filepath.Join(shared(t), "homo_sapiens"), 1.3, "data/", "genome.sqlite")
	checkDumpEstimates(t, filepath.Join(shared(t), "homology"), 1.3, "data/")
}

func TestEstimateOfRealGenomes(t *testing.T) {
	skipWithDetector(t)

	for i, annotation := range []string{"yeast/ensembl115.gtf.gz", "human-chr22/ensembl111.gtf.gz"} {
		for j, target := range []string{"/data/", "/genome.sqlite"} {
			if i != j && testing.Short() { // each genome and each target once
				continue
			}

			config := load.GenomeConfig{DB: t.TempDir() + target, Species: "one", Assembly: "v1"}
			config.Annotation = sharedtest.Path(t, "genomes/"+annotation)
			config.FASTA = filepath.Join(filepath.Dir(config.Annotation), "genome.fa.gz")

			disk, err := load.EstimateGenome(config, nil)
			if err == nil {
				_, err = load.Genome(t.Context(), config)
			}
			if err != nil {
				t.Fatal(err)
			}
			checkEstimate(t, disk, config.DB, storedBytes(t, config.DB), 1.6)
		}
	}
}

func TestEstimateCountsEachNameOfAVariant(t *testing.T) {
	skipWithDetector(t)
	const records = 100_000

	for name, columns := range map[string]string{
		"one ID":  "rs%[1]d|C|T|.|.|RS=%[1]d",
		"no ID":   ".|C|T|.|.|DP=%[1]d",
		"ClinVar": "%[1]d|C|T|.|.|RS=%[1]d",
		"two IDs": "rs%[1]d;COSV%[1]d|C|T|.|.|.",
		"repeats": "rs%[1]d;rs%[1]d|C|T,<DEL>|.|.|.",
	} {
		t.Run(name, func(t *testing.T) {
			db := newFolder(t)
			mustLoadGenome(t, genomeOf(t, ">2\n"+strings.Repeat("C", records)+"\n", load.GenomeConfig{DB: db}))
			before := storedBytes(t, db)

			var text strings.Builder
			text.WriteString(vcfHeader)
			for i := range records {
				fmt.Fprintf(&text, "2|%d|%s\n", i+1, fmt.Sprintf(columns, 1_000_000+i))
			}
			path := filepath.Join(t.TempDir(), "known.vcf.gz")
			tabixtest.Write(t, path, strings.ReplaceAll(text.String(), "|", "\t"), 1, 2, 2)

			var disk load.Disk
			mustAdd(t, load.AddConfig{DB: db, Variants: []string{path}, CheckDisk: func(d load.Disk) error {
				disk = d
				return nil
			}})
			checkEstimate(t, disk, db, storedBytes(t, db)-before, 1.3)
		})
	}
}
