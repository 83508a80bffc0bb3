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
)

// checkEstimate compares an estimate with the bytes at a load's target.
func checkEstimate(t *testing.T, disk load.Disk, target string, tolerance float64) {
	t.Helper()

	var stored int64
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
		checkEstimate(t, disk, config.DB, tolerance)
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
			checkEstimate(t, disk, config.DB, 1.6)
		}
	}
}
