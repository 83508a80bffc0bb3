package gff

import (
	"bufio"
	"bytes"
	"fmt"

	"mirrornet/pkg/util/textfile"
)

// Describe gives genes their descriptions from Ensembl's GFF3 file of the same gene set, because its GTF file has none.
// It reads only the rows of genes, and returns how many of them it has found there, and how many with a description.
func Describe(genes []*Gene, gff3 Input) (found, described int, err error) {
	open := make(map[string]*Gene, len(genes))
	for _, gene := range genes {
		open[gene.ID.Name] = gene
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
			return 0, 0, fmt.Errorf("%s, line %d: %w", gff3.Name, line, err)
		}

		id := current.text(keyGeneID)
		gene := open[id]
		if gene == nil {
			continue
		}
		delete(open, id)
		found++

		if description := current.text(keyDescription); description != "" {
			gene.Description = description
			described++
		}
	}

	if err := lines.Err(); err != nil {
		return 0, 0, fmt.Errorf("%s: %w", gff3.Name, err)
	}
	return found, described, nil
}
