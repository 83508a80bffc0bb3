package scores

import "testing"

func TestAccessionsTellTheAssembly(t *testing.T) {
	dbSNP := &table{name: "t.tsv.gz", sequences: map[string]string{plainChromosome("NC_000022.11"): "NC_000022.11"}}
	if dbSNP.sequences[plainChromosome("chr22")] == "" {
		t.Error("chr22 does not find its accession")
	}

	var s Source
	if err := s.checkAccessions(dbSNP, 1); err != nil {
		t.Fatal(err)
	}
	for assembly, want := range map[string]bool{"GRCh38": true, "hg38": true, "GRCh37": false, "v1": true} {
		if s.Fits("homo_sapiens", assembly) != want {
			t.Errorf("fits %s: want %v", assembly, want)
		}
	}

	stated := Source{Assembly: "GRCh37"}
	if stated.checkAccessions(dbSNP, 1) == nil {
		t.Error("a table of GRCh38 is accepted for GRCh37")
	}
}
