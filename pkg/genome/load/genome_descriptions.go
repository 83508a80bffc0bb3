package load

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/util/words"
)

// readDescriptions gives genes the descriptions of a GFF3 file, if the load has one.
func (g *genomeLoader) readDescriptions(ctx context.Context, genes []*gff.Gene) error {
	path := g.config.Descriptions
	if path == "" {
		return nil
	}
	g.step("reading descriptions")

	file, err := g.open(ctx, "descriptions", path)
	if err != nil {
		return err
	}
	defer file.Close()

	found, described, err := gff.Describe(genes, gff.Input{Name: path, Text: file})
	if err != nil {
		return err
	}
	g.described = described

	// A user can give another file. A site has only one, and its genome is useful without descriptions.
	isDownload := g.config.URLs[path] != ""
	if found == 0 && !isDownload {
		return fmt.Errorf("%s has no row like ID=gene:%s for any gene of the annotation: give --descriptions "+
			"Ensembl's GFF3 file of the same gene set", path, genes[0].ID.Name)
	}

	if absent := len(genes) - found; absent > 0 {
		g.note("some descriptions may be missing, because %s lacks %s of the annotation", path,
			words.Count(absent, "gene"))
	}
	if found > 0 && described == 0 {
		g.note("%s has the genes, but none of them has the attribute description", path)
	}
	return g.recordSource(file)
}

// noteDescriptionsFromXrefs warns that cross-references describe only the genes that they name.
func (g *genomeLoader) noteDescriptionsFromXrefs() {
	described := g.core.DescribedByXrefs()
	if described > 0 && g.config.Descriptions == "" {
		g.note("the cross-references gave a description to %s, but describe no gene without a symbol; for all "+
			"descriptions, add Ensembl's GFF3 file with --descriptions",
			words.Count(described, "gene"))
	}
}
