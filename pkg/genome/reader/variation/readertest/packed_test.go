package readertest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/variation"
)

// The bytes of "1323" are the samples 49 and 50 with the genotype 51. As hexadecimal digits, they are the sample 19
// with the genotype 35.
func TestGenotypesThatLookHexadecimal(t *testing.T) {
	const binaryRow = "2\t\\N\t\x8c\x38\x11\n"
	for _, c := range []struct {
		name      string
		samples   []int
		otherRows string
		want      string
	}{
		{"a binary table", []int{19, 49, 50}, binaryRow, "[S49 C S50 C]"},
		{"the only row", []int{19, 49, 50}, "", "[S49 C S50 C]"},
		{"a binary table with an unknown sample", []int{19, 49}, binaryRow, "[S49 C]"},
		{"a hexadecimal table", []int{19}, "2\t\\N\tCC3811\n", "[S19 T]"},
	} {
		samples := ""
		for _, id := range c.samples {
			samples += fmt.Sprintf("%d\t1\tS%[1]d\n", id)
		}
		r := loadGenotypes(t, map[string]string{"sample.txt": samples,
			"compressed_genotype_var.txt": "1\t\\N\t1323\n" + c.otherRows})

		found, err := r.Genotypes(t.Context(), []int64{1})
		var got []string
		for _, g := range found[1] {
			got = append(got, *g.Sample, g.String())
		}
		if err != nil || fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v, %v; want %s", c.name, got, err, c.want)
		}
	}
}

func loadGenotypes(t *testing.T, files map[string]string) *variation.Reader {
	files["table.sql"] = `CREATE TABLE compressed_genotype_var (variation_id int, subsnp_id int, genotypes blob);
CREATE TABLE sample (sample_id int, individual_id int, name text);
CREATE TABLE individual (individual_id int, gender text);
CREATE TABLE genotype_code (genotype_code_id int, allele_code_id int, haplotype_id int);
CREATE TABLE allele_code (allele_code_id int, allele text);
`
	files["individual.txt"] = "1\tMale\n"
	files["genotype_code.txt"] = "51\t1\t1\n35\t2\t1\n"
	files["allele_code.txt"] = "1\tC\n2\tT\n"

	dumps, file := t.TempDir(), filepath.Join(t.TempDir(), "genome.sqlite")
	dir := filepath.Join(dumps, "homo_sapiens_variation_115_38")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if _, err := load.Run(t.Context(), load.Config{From: dumps, DB: file}); err != nil {
		t.Fatal(err)
	}
	reg, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reg.Close() })
	return &variation.Reader{DB: reg.Databases()[0]}
}
