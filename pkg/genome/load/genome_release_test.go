package load

import (
	"testing"

	"mirrornet/pkg/genome/format/gff"
)

func TestReleaseFromFileNames(t *testing.T) {
	const human = "in/Homo_sapiens.GRCh38.115.gtf.gz"

	for _, c := range []struct {
		files    []string
		assembly string // in the header
		flag     int
		want     int
	}{
		{[]string{human}, "", 0, 115},
		{[]string{human}, "", 114, 114},
		{[]string{"homo_sapiens.GRCh38.115 (1).gtf"}, "", 0, 115},
		{[]string{"Drosophila_melanogaster.BDGP6.46.112.chr.gff3.gz"}, "", 0, 112},
		{[]string{"Mus_musculus.GRCm39.116.chromosome.19.gff3", "Mus_musculus.GRCm39.116.chromosome.X.gff3"}, "", 0, 116},
		{[]string{"Arabidopsis_thaliana.TAIR10.62.gff3.gz"}, "TAIR10", 0, 115},
		{[]string{"Mus_musculus.NCBIM37.62.gtf.gz"}, "", 0, 0},
		{[]string{human, "transgenes.gtf"}, "", 0, 0},
		{[]string{"My_fish.v1.10.gff3"}, "v1", 0, 0},
		{[]string{"My_fish.v1.200.gff3"}, "v1", 0, 0},
		{[]string{"gencode.v44.annotation.gtf.gz"}, "GRCh38", 0, 0},
	} {
		g := &genomeLoader{
			loader:     newLoader(Config{}),
			config:     GenomeConfig{Annotation: c.files[0], MoreAnnotations: c.files[1:], Release: c.flag},
			annotation: &gff.Annotation{Header: gff.Header{Assembly: c.assembly}},
		}
		g.takeReleaseFromNames()

		isNoted := len(g.notes) > 0
		if g.config.Release != c.want || isNoted != (c.want != c.flag) {
			t.Errorf("%q with --release %d: got %d and the notes %q, want %d", c.files, c.flag, g.config.Release, g.notes,
				c.want)
		}
	}
}
