// Package sample generates a small fictional genome in Ensembl's schema, for demonstrations and tests.
//
// homo_sapiens has chromosomes 7, 13, X and MT, with BRAF, BRCA2, IRAK1, about thirty fictional genes, variants
// and promoters. mus_musculus is smaller. The named genes have real stable IDs, but all sequences, coordinates
// and structures are invented. The data is consistent: exons lie in transcripts and transcripts in genes,
// introns run from GT to AG, and coding sequences run from a start codon to their only stop codon.
//
// # Decisions
//
// The sample is generated, so every property can be tested and the repository holds no binary data.
//
// Random numbers come from a seeded PCG and a modulo. The methods of math/rand may change between Go releases,
// and the content must be the same everywhere.
//
// Every core table that the API may query exists, even if it is empty.
package sample

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coreschema"
	"mirrornet/pkg/genome/load"
)

// Release is the Ensembl release number of the sample.
const Release = 115

// seed determines the content of the sample.
const seed = 20261124

//go:embed stable_ids.sql
var stableIDsSchema string

// Write writes the sample to an SQLite file, replacing any existing file. It takes about a second.
func Write(ctx context.Context, file string) (err error) {
	w, err := load.Create(ctx, file)
	if err != nil {
		return fmt.Errorf("sample: %w", err)
	}
	defer func() {
		if err = errors.Join(err, w.Close()); err != nil {
			err = fmt.Errorf("sample: %w", err)
		}
	}()

	ids, err := newRows("stable_ids.sql", stableIDsSchema)
	if err != nil {
		return err
	}

	var cores []*annotator
	for i, sp := range []species{human(), mouse()} {
		core, err := newRows("core.sql", coreschema.SQL)
		if err != nil {
			return err
		}
		a := &annotator{species: sp, rows: core, random: newRandom(uint64(i + 1))}
		a.annotate()
		a.lookup(ids, i+1)
		cores = append(cores, a)
		a.conserve(cores[0])

		entry := genomedb.Entry{Name: fmt.Sprintf("%s_core_%d_%d", sp.name, Release, sp.assemblyVersion), Owner: sp.name,
			Kind: "core", SchemaVersion: Release}
		if err := core.write(ctx, w, entry); err != nil {
			return err
		}
		if i > 0 {
			continue // only human has more than a core database
		}

		for _, extra := range []struct {
			kind string
			make func() (*rows, error)
		}{{"variation", a.variations}, {"funcgen", a.regulation}} {
			more, err := extra.make()
			if err != nil {
				return err
			}
			entry.Name, entry.Kind = fmt.Sprintf("%s_%s_%d_%d", sp.name, extra.kind, Release, sp.assemblyVersion), extra.kind
			if err := more.write(ctx, w, entry); err != nil {
				return err
			}
		}
	}

	ids.add("meta", "meta_key", "schema_version", "meta_value", fmt.Sprint(Release))
	entry := genomedb.Entry{Name: fmt.Sprintf("ensembl_stable_ids_%d", Release), Owner: "multi", Kind: "stable_ids",
		SchemaVersion: Release}
	if err := ids.write(ctx, w, entry); err != nil {
		return err
	}

	if err := shared(ctx, w, cores); err != nil {
		return err
	}
	return w.Commit(ctx)
}

// random is a source of numbers that are the same on every machine.
type random struct{ pcg *rand.PCG }

func newRandom(stream uint64) *random { return &random{rand.NewPCG(seed, stream)} }

// below returns a number from 0 to n-1.
func (r *random) below(n int) int { return int(r.pcg.Uint64() % uint64(n)) }

// between returns a number from a to b.
func (r *random) between(a, b int) int { return a + r.below(b-a+1) }

// bases appends n random bases to s, two in five of them C or G.
func (r *random) bases(s []byte, n int) []byte {
	const ten = "AAACCGGTTT"
	for range n {
		s = append(s, ten[r.below(10)])
	}
	return s
}

// rows collects the rows of one database.
type rows struct {
	tables []mysqldump.Table
	values map[string][][]any // by table
	err    error              // first error of add
}

func newRows(name, schema string) (*rows, error) {
	s, err := mysqldump.ParseSchema(name, strings.NewReader(schema))
	return &rows{tables: s.Tables, values: map[string][][]any{}}, err
}

// add adds a row from column and value pairs, and returns the row number. Omitted columns get their default. An
// omitted AUTO_INCREMENT column gets the row number.
func (r *rows) add(table string, pairs ...any) int {
	n := len(r.values[table]) + 1
	for i := range r.tables {
		t := &r.tables[i]
		if t.Name != table {
			continue
		}

		row := make([]any, len(t.Columns))
		given := 0
		for j := range t.Columns {
			c := &t.Columns[j]
			row[j], _ = c.DefaultValue()
			if c.Auto {
				row[j] = int64(n)
			}
			for k := 0; k+1 < len(pairs); k += 2 {
				if pairs[k] == c.Name {
					given++
					row[j] = pairs[k+1]
					if v, ok := row[j].(int); ok {
						row[j] = int64(v)
					}
				}
			}
		}

		if given*2 != len(pairs) && r.err == nil {
			r.err = fmt.Errorf("a row of %s gives columns that it does not have: %v", table, pairs)
		}
		r.values[table] = append(r.values[table], row)
		return n
	}

	if r.err == nil {
		r.err = fmt.Errorf("no table %s", table)
	}
	return n
}

// set sets a column of the table's last row.
func (r *rows) set(table, column string, value any) {
	for i := range r.tables {
		if r.tables[i].Name != table {
			continue
		}
		if j := slices.IndexFunc(r.tables[i].Columns, named(column)); j >= 0 && len(r.values[table]) > 0 {
			r.values[table][len(r.values[table])-1][j] = value
			return
		}
	}
	if r.err == nil {
		r.err = fmt.Errorf("no row of %s with a column %s", table, column)
	}
}

func (r *rows) write(ctx context.Context, w *load.Writer, e genomedb.Entry) error {
	if r.err != nil {
		return r.err
	}
	for i := range r.tables {
		t := &r.tables[i]
		tw, err := w.Table(ctx, e.Name, t)
		if err != nil {
			return err
		}
		for _, row := range r.values[t.Name] {
			if err := tw.Insert(ctx, row); err != nil {
				return errors.Join(fmt.Errorf("%s: %w", t.Name, err), tw.Abandon())
			}
		}
		if err := tw.Close(ctx); err != nil {
			return err
		}
	}
	return w.Catalogue(ctx, e)
}
