package load

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/util/words"
)

// readDescriptions gives the annotation's genes the descriptions of a GFF3 file, if the load has one.
func (g *genomeLoader) readDescriptions(ctx context.Context) error {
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

	found, err := g.annotation.Describe(gff.Input{Name: path, Text: file})
	if err != nil {
		return err
	}

	// A user can give another file. A site has only one, and its genome is useful without descriptions.
	isDownload := g.config.URLs[path] != ""
	if found == 0 && !isDownload {
		return fmt.Errorf("%s has no row like ID=gene:%s for any gene of the annotation: give --descriptions "+
			"Ensembl's GFF3 file of the same gene set", path, g.annotation.Genes[0].ID.Name)
	}

	if absent := len(g.annotation.Genes) - found; absent > 0 {
		g.note("some descriptions may be missing, because %s lacks %s of the annotation", path,
			words.Count(absent, "gene"))
	}
	return g.recordSource(file)
}

// noteDescriptionsFromXrefs warns that cross-references describe only the genes that they name.
func (g *genomeLoader) noteDescriptionsFromXrefs() {
	described := g.core.DescribedByXrefs()
	if described > 0 && g.config.Descriptions == "" {
		g.note("the cross-references gave a description to %s, but describe no gene without a symbol; for all "+
			"descriptions, load the annotation with --descriptions and Ensembl's GFF3 file",
			words.Count(described, "gene"))
	}
}
