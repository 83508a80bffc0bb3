package refseq

import "testing"

func TestIn(t *testing.T) {
	for _, c := range []struct {
		assembly, accession, name string
		same                      bool
	}{
		{"GRCh38.p14", "NC_000022.11", "22", true},
		{"GRCh38", "NC_000022.10", "22", false},
		{"hg19", "nc_000024.9", "Y", true},
		{"GRCh37", "NC_012920.1", "MT", true},
		{"hg19", "NC_012920.1", "", false},
		{"GRCm39", "NC_000086.8", "X", true},
		{"mm10", "NC_000085", "19", true},
		{"GRCm39", "NC_000022.11", "", false},
		{"v1", "NC_000022.11", "", false},
	} {
		got, ok := In(c.assembly, c.accession)
		if ok != (c.name != "") || (ok && (got.Name != c.name || got.Is(c.accession) != c.same)) {
			t.Errorf("%s in %s: got %+v, %v", c.accession, c.assembly, got, ok)
		}
	}
}

func TestNamedChromosomesAtTheEndsOfEachAssembly(t *testing.T) {
	for _, c := range [][3]string{
		{"GRCh38", "chr1", "NC_000001.11"}, {"GRCh38", "X", "NC_000023.11"}, {"GRCh38", "chrY", "NC_000024.10"},
		{"GRCh37", "1", "NC_000001.10"}, {"GRCh37", "X", "NC_000023.10"},
		{"GRCm39", "1", "NC_000067.7"}, {"GRCm39", "Y", "NC_000087.8"}, {"GRCm38", "1", "NC_000067.6"},
		{"GRCm39", "MT", "NC_005089.1"}, {"GRCm39", "20", ""},
	} {
		if got, _ := Named(c[0], c[1]); got.Accession != c[2] {
			t.Errorf("%v: got %s", c, got.Accession)
		}
	}
}
