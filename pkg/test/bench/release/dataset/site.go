package dataset

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// Site describes the download site that [WriteSite] has written.
type Site struct {
	Dump    string         // the folder of the human core, below the site
	Rows    map[string]int // the number of rows, by table
	Genes   []string       // the IDs of up to 1,000 genes, in random order
	Variant Variant        // an SNV in a start or stop codon
}

// WriteSite writes a download site to dir. Its one database is the human core that [Write] gives for the size.
func WriteSite(ctx context.Context, dir, testDatabases string, size Size) (Site, error) {
	s := Site{Dump: fmt.Sprintf("release-%d/mysql/%s_core_%[1]d_38", release, human.name)}
	schemas, err := readSchemas(testDatabases)
	if err != nil {
		return s, err
	}

	db := newCore(dumps.Create(filepath.Join(dir, s.Dump), schemas.core), human)
	l := newLayout(size)
	for number := 1; number <= size.Chromosomes && ctx.Err() == nil; number++ {
		c := newChromosome(human, number, l.length(number), l.share(size.Transcripts, number))
		db.addChromosome(c)
		if number == 1 {
			s.Variant = c.firstCodingSNV()
		}
	}
	if err := errors.Join(db.close(), ctx.Err()); err != nil {
		return s, err
	}

	for gene := range db.shuffledGenes {
		if len(s.Genes) < 1000 {
			s.Genes = append(s.Genes, gene.ID)
		}
	}

	s.Rows, err = db.Publish(ctx)
	return s, err
}

func (c *chromosome) firstCodingSNV() Variant {
	at := c.codingSpans()[0].From
	change := genemodel.Change{At: at + 1, Ref: string(c.bases[at]), Alt: "G"} // no CDS has G at its lower end
	return Variant{Change: change, Chromosome: c.name}
}
