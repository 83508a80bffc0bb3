//go:build linux

package main

import (
	"context"
	"fmt"
	"time"

	"mirrornet/pkg/test/bench/release/dataset"
)

// realVariants is about the number of variants in Ensembl's human database.
const realVariants = 1_100_000_000

// databaseSize returns the size of the databases of a folder whose names match a pattern.
func databaseSize(folder loaded, name string) float64 {
	return diskSpace(folder.dir, "databases", name+".*")
}

func (b *bench) sizing(ctx context.Context) error {
	g, all, err := b.release(ctx, withEverything)
	if err != nil {
		return err
	}
	// These folders exist by now.
	_, genes, _ := b.release(ctx, withGenes)
	_, variants, _ := b.release(ctx, withVariants)
	species, _ := b.speciesFolder(ctx, 1)

	dumps := g.path(dataset.Dumps)
	loads := table{title: "Loading", head: []string{"Data", "Dumps", "In the folder", "CPU", "Wall", "Memory"},
		note: fmt.Sprintf("Each load adds to the folder of the row before it, on all cores. Generating took %s of CPU.",
			duration(g.CPU))}
	addLoad := func(name, text string, size float64, l loaded) {
		loads.add(name, text, fileSize(size), duration(l.CPU), duration(l.Wall), mebibytes(l.Peak))
	}

	added := b.speciesCounts()[1] - 1
	speciesSize := databaseSize(species, "*") / float64(added+1)
	coreSize, variationSize := databaseSize(all, "homo_sapiens_core"), databaseSize(all, "homo_sapiens_variation")

	addLoad(count(added)+" small species", "", speciesSize*float64(added), species)
	addLoad(fmt.Sprintf("core: %s Mb, %s genes, %s transcripts",
		count(g.Size.Bases/1e6), count(g.Genes), count(g.Transcripts)),
		fileSize(diskSpace(dumps, "*", "core")), coreSize, genes)
	addLoad("variation: "+count(g.KnownVariants)+" variants",
		fileSize(diskSpace(dumps, "*", "variation")), variationSize, variants)
	addLoad("regulation, gene trees, an alignment, taxonomy and ontology",
		fileSize(diskSpace(dumps, "*", "funcgen")+diskSpace(dumps, "multi")),
		databaseSize(all, "*")-databaseSize(variants, "*"), all)
	fmt.Fprint(b.out, &loads)

	rowSize, rowTime, err := b.storedConsequence(ctx)
	if err != nil {
		return err
	}

	variantSize, variantTime := variationSize/float64(g.KnownVariants), variants.CPU/time.Duration(g.KnownVariants)
	units := table{title: "Sizing", head: []string{"For", "Disk", "CPU to load"},
		note: "A known variant includes its share of all other tables of the variation database. " +
			"Stored consequences are measured on one chromosome."}
	units.add("a genome like the human one", fileSize(coreSize/b.scale),
		duration(time.Duration(float64(genes.CPU)/b.scale)))
	units.add("a nearly empty species", fileSize(speciesSize), duration(species.CPU/time.Duration(added)))
	units.add("a known variant", fileSize(variantSize), duration(variantTime))
	units.add("1.1 billion known variants, extrapolated", fileSize(variantSize*realVariants),
		figure((variantTime*realVariants).Hours())+" hours")
	units.add("a stored consequence", fileSize(rowSize), duration(rowTime))
	fmt.Fprint(b.out, &units)

	b.wantAtMost("disk for a known variant, without stored consequences", variantSize, 60, "bytes")
	return nil
}

// storedConsequence returns the disk space and the time to load for a row of transcript_variation.
func (b *bench) storedConsequence(ctx context.Context) (bytes float64, cpu time.Duration, err error) {
	g, with, err := b.chromosomeFolder(ctx)
	if err != nil {
		return 0, 0, err
	}
	without, err := b.load(ctx, "chromosome-without-consequences", loaded{},
		"--from", g.path(dataset.Dumps), "--skip-transcript-variation")
	if err != nil {
		return 0, 0, err
	}

	bytes = (databaseSize(with, "*") - databaseSize(without, "*")) / float64(g.StoredConsequences)
	return bytes, (with.CPU - without.CPU) / time.Duration(g.StoredConsequences), nil
}
