package organism

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
)

func TestIdentify(t *testing.T) {
	for want, clues := range map[string]Clues{
		`homo_sapiens GRCh38 "human" 2`:          {Annotation: gff.Header{Assembly: "GRCh38"}},
		`patient_7 GRCh38 "" 2`:                  {Species: "Patient 7", Assembly: "GRCh38"},
		`taeniopygia_guttata my_draft`:           {Species: "Zebra finch", Assembly: "my draft"},
		`saccharomyces_cerevisiae v2 "yeast" 3`:  {Assembly: "v2", Annotation: gff.Header{TaxonID: 559292}},
		`salmo_salar Ssal_v3.1 "" 0`:             {Paths: []string{"in/Salmo_salar.Ssal_v3.1.115.gtf.gz"}},
		`mus_musculus GRCm39`:                    {FASTA: fastatext.Header{Description: "unmasked:chromosome GRCm39:1:1:9:1"}},
		`add --species NAME --assembly NAME`:     {Paths: []string{"genes.gff3"}},
		`give --species a name that begins with`: {Species: "<b>", Assembly: "v1"},
		`give --assembly a name of letters`:      {Species: "a", Assembly: "v:1"},
		`bacillus_subtilis ASM904v1`: {
			FASTA: fastatext.Header{Name: "NC_000964.3", Description: "Bacillus subtilis subsp. subtilis str. 168"},
			Paths: []string{"GCF_000009045.1_ASM904v1_genomic.gff.gz"},
		},
	} {
		id, err := Identify(clues)

		got := fmt.Sprintf("%s %s %q %d %v", id.Name, id.Assembly, id.CommonName, id.MitochondrialCode, err)
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// The names that come from a FASTA header, a file's name and the flags can stand in a URL.
func FuzzIdentify(f *testing.F) {
	f.Add("1 dna:chromosome chromosome:GRCh38:1:1:248956422:1 REF", "Homo_sapiens.GRCh38.115.gtf.gz", "", "")
	f.Add("NC_000913.3 Escherichia coli chromosome 1, complete", "GCF_000005845.2_ASM584v2_genomic.gff.gz", "", "")
	f.Add("c [organism=Mus musculus] [gcode=11]", "genes.gff", "E. coli (K-12)", "my assembly")
	f.Add("", "", "ape", "..")

	f.Fuzz(func(t *testing.T, header, path, species, assembly string) {
		name, description, _ := strings.Cut(header, " ")
		fasta := fastatext.Header{Name: name, Description: description}
		if !strings.Contains(description, fasta.Chromosome()) {
			t.Errorf("the header does not name the chromosome %q", fasta.Chromosome())
		}

		id, err := Identify(Clues{Species: species, Assembly: assembly, FASTA: fasta, Paths: []string{path}})
		if err != nil {
			if !strings.Contains(err.Error(), "--species") && !strings.Contains(err.Error(), "--assembly") {
				t.Errorf("the error names no flag: %v", err)
			}
			return
		}

		for _, segment := range []string{id.Name, id.Assembly} {
			if segment == "" || url.PathEscape(segment) != segment || segment == "." || segment == ".." {
				t.Errorf("%q is no segment of a path", segment)
			}
		}
	})
}
