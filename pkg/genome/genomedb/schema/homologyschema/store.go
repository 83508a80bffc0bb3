// Package homologyschema describes the database that holds the rows of Ensembl's homology files.
//
// All species share one such database, because a row belongs to two species, and one of them need not be loaded. It
// knows genes by their stable IDs, so it outlasts a new load of a genome.
package homologyschema

import (
	"bytes"
	"compress/zlib"
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// The database in the table of databases.
const (
	Name  = "multi_homologies"
	Owner = "multi"
	Kind  = "homologies"
)

// Format is the version of the tables. It is the value of the meta key FormatKey.
const Format, FormatKey = "1", "homologies.format"

// PartKey is the meta key that has each [Part] in JSON.
const PartKey = "homologies.part"

// SQL is the CREATE TABLE statements, in MySQL's dialect. A block holds some [Row]s of one part and one other species.
const SQL = `
CREATE TABLE homology_block (
  block_id int NOT NULL AUTO_INCREMENT, species varchar(255) NOT NULL, other_species varchar(255) NOT NULL,
  collection varchar(255) NOT NULL, data longblob NOT NULL,
  PRIMARY KEY (block_id), KEY pair_idx (species,other_species)
);

CREATE TABLE meta (
  meta_id int NOT NULL AUTO_INCREMENT, meta_key text NOT NULL, meta_value text NOT NULL,
  PRIMARY KEY (meta_id)
);
`

// The kinds of gene trees, and the set of species that most have. A collection's name joins both: protein_default.
const (
	Coding     = "protein"
	NonCoding  = "ncrna"
	DefaultSet = "default"
)

// Part records that one species' share of a collection is loaded. On Ensembl's site, it is one file.
type Part struct {
	Species    string `json:"species"`
	Collection string `json:"collection"`
	Release    int    `json:"release,omitempty"` // 0 if the file's name does not tell
	// Rows counts the rows by their other species.
	Rows map[string]int64 `json:"rows"`
	// Among is set if the file had the shares of several species. It may have been cut down to them, so the part says
	// nothing about others.
	Among []string `json:"among,omitempty"`
	// Lacks lists the optional columns that the file did not have.
	Lacks []string `json:"lacks,omitempty"`
	// EnsemblIDs is true if the species' genes have IDs like ENSG00000139618.
	EnsemblIDs bool `json:"ensembl_ids,omitempty"`
	// WholeFolder is true if all published files of the species were loaded with this one. A set of species of which it
	// has no part does not include the species.
	WholeFolder bool `json:"whole_folder,omitempty"`
	// Source is the file, as a genomedb.SourceFile.
	Source json.RawMessage `json:"source"`
}

// Parts reads the parts from the values of the meta keys.
func Parts(meta func(key string) []string) ([]Part, error) {
	format := strings.Join(meta(FormatKey), ",")
	if format != Format {
		return nil, fmt.Errorf("%s has layout %q, and this program reads %s: upgrade it", Name, format, Format)
	}

	values := meta(PartKey)
	parts := make([]Part, len(values))
	for i, value := range values {
		if err := json.Unmarshal([]byte(value), &parts[i]); err != nil {
			return nil, fmt.Errorf("%s is damaged: %w", Name, err)
		}
	}
	return parts, nil
}

// Row is a pair of genes. The first is of the part's species. An unknown value is empty.
type Row [columns]string

// The positions in a Row.
const (
	Gene = iota
	Protein
	Identity
	Type
	OtherGene
	OtherProtein
	OtherIdentity
	GeneOrder
	Coverage
	Confidence
	columns
)

// Headers are the names of a Row's values in Ensembl's files. Those from GeneOrder on are optional.
var Headers = Row{"gene_stable_id", "protein_stable_id", "identity", "homology_type", "homology_gene_stable_id",
	"homology_protein_stable_id", "homology_identity", "goc_score", "wga_coverage", "is_high_confidence"}

// AppendLine appends the row as a line with tabs between its values.
func (r *Row) AppendLine(b []byte) []byte {
	for _, value := range r {
		b = append(append(b, value...), '\t')
	}

	b[len(b)-1] = '\n'
	return b
}

// ParseLine reads the first line of a block's text.
func ParseLine(text string) (r Row) {
	line, _, _ := strings.Cut(text, "\n")
	for i := range r {
		r[i], line, _ = strings.Cut(line, "\t")
	}
	return r
}

// Packer compresses lines. The zero value is ready.
type Packer struct {
	block  bytes.Buffer
	writer *zlib.Writer
}

// Pack returns the block of some lines. It is valid until the next call.
func (p *Packer) Pack(lines []byte) []byte {
	if p.writer == nil {
		p.writer = zlib.NewWriter(&p.block)
	}

	p.block.Reset()
	p.writer.Reset(&p.block)

	// Writes to a buffer do not fail.
	p.writer.Write(lines)
	p.writer.Close()
	return p.block.Bytes()
}

// Unpack returns the lines of a block.
func Unpack(block []byte) (string, error) {
	var lines strings.Builder

	r, err := zlib.NewReader(bytes.NewReader(block))
	if err == nil {
		_, err = io.Copy(&lines, r)
	}
	if err != nil {
		return "", fmt.Errorf("%s is damaged: %w", Name, err)
	}
	return lines.String(), nil
}
