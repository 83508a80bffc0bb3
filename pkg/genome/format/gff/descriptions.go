package gff

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"

	"mirrornet/pkg/util/textfile"
)

// Describe gives genes their descriptions from Ensembl's GFF3 file of the same gene set, because its GTF file has none.
// It reads only the rows of genes, and returns how many of the annotation's genes it has found there.
func (a *Annotation) Describe(gff3 Input) (found int, err error) {
	genes := make(map[string]*Gene, len(a.Genes))
	for _, gene := range a.Genes {
		genes[gene.ID.Name] = gene
	}

	lines := bufio.NewScanner(textfile.UnixLines(gff3.Text))
	lines.Buffer(make([]byte, bufferSize), maxLineLength)
	current := row{names: map[string]*attributeName{}}

	for line := 1; lines.Scan(); line++ {
		namesGene := bytes.Contains(lines.Bytes(), []byte("ID=gene:"))
		if !namesGene || current.split(lines.Bytes()) < columnCount {
			continue
		}
		if err := current.parse(current.columns[columnAttributes]); err != nil {
			return found, fmt.Errorf("%s, line %d: %w", gff3.Name, line, err)
		}

		id := current.text(keyGeneID)
		if gene := genes[id]; gene != nil {
			gene.Description = cmp.Or(current.text(keyDescription), gene.Description)
			delete(genes, id)
			found++
		}
	}

	if err := lines.Err(); err != nil {
		return found, fmt.Errorf("%s: %w", gff3.Name, err)
	}
	return found, nil
}
