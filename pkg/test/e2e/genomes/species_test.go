package genomes

import (
	"fmt"
	"maps"
	"testing"
)

const vep = "/vep/" + species

func TestYeast(t *testing.T) {
	s := serveReal(t, "yeast/ensembl115.gtf.gz")

	t.Run("sequences", func(t *testing.T) {
		checkSequences(t, s, "cdna", published(t, "yeast/cdna.fa.gz"), 6612)
		checkSequences(t, s, "cdna", published(t, "yeast/ncrna.fa.gz"), 424)

		// The proteins are of an older release, which annotates these genes differently.
		proteins := published(t, "yeast/pep.fa.gz")
		for _, id := range []string{"YDR098C", "YOR312C", "YGL033W", "YMR242C", "YJL041W", "YIL111W"} {
			delete(proteins, id)
		}

		// It also translates 93 genes, mostly transposons, for which this release has no CDS rows.
		coding := gtfValues(readReal(t, "yeast/ensembl115.gtf.gz"), "gene_id", "\tCDS\t")
		maps.DeleteFunc(proteins, func(id, _ string) bool { return !coding[id] })

		checkSequences(t, s, "protein", proteins, 6593)
	})

	t.Run("endpoints", func(t *testing.T) {
		checkEndpoints(t, s, gene{id: "YAL001C", symbol: "TFC3", transcript: "YAL001C_mRNA",
			sequence: "I", startCodon: 151166, strand: -1})
		s.expect(t, vep+"/hgvs/tP(UGG)A_tRNA:n.5del?hgvs=1", 200, `"hgvsc":"tP(UGG)A_tRNA:n.`)
	})
}

func TestEscherichiaColi(t *testing.T) {
	s := serveReal(t, "ecoli-refseq/refseq.gff3.gz")

	t.Run("sequences", func(t *testing.T) {
		checkSequences(t, s, "protein", published(t, "ecoli-refseq/pep.fa.gz"), 4298)
	})

	t.Run("endpoints", func(t *testing.T) {
		checkEndpoints(t, s, gene{id: "b0002", symbol: "thrA", sequence: "NC_000913.3", startCodon: 337, strand: 1})
		s.expect(t, "/xrefs/id/b0002", 200, `"945803"`)
		s.expect(t, vep+"/hgvs/NP_414543.1:p.Arg2Gln", 200, `"start":341`, "missense_variant")
	})

	t.Run("an ID of a gene and of one of its two transcripts", func(t *testing.T) {
		for _, transcript := range get[feature](t, s, "/lookup/id/b0470?expand=1").Transcript {
			s.expect(t, "/sequence/id/"+transcript.ID+"?type=cdna", 200, `"id":"`+transcript.ID+`"`)
			s.expect(t, "/sequence/id/"+transcript.ID+"?type=protein", 200, transcript.Translation.ID)
		}
	})

	t.Run("selenocysteine of fdhF", func(t *testing.T) {
		s.expect(t, vep+"/region/NC_000913.3:4298947-4298947/C?hgvs=1", 200, "NP_418503.1:p.Sec140Trp")
	})

	t.Run("after the slippage of dnaX", func(t *testing.T) {
		s.expect(t, vep+"/region/NC_000913.3:493384-493384/C?hgvs=1", 200, "YP_009518751.1:p.Ter432Arg")
	})

	t.Run("around the slippage of dnaX, copA and prfB", func(t *testing.T) {
		for protein, site := range map[string]int{"YP_009518751": 493375, "YP_009518752": 511176, "NP_417367": 3036207} {
			for start := site - 4; start <= site+4; start++ {
				for _, change := range []string{"del", "dup", "insGGG", "delinsTTT"} {
					s.expect(t, fmt.Sprintf("%s/hgvs/NC_000913.3:g.%d_%d%s?hgvs=1&protein=1", vep, start, start+1, change),
						200, protein)
				}
			}
		}
	})

	t.Run("start codon GTG of lacI", func(t *testing.T) {
		s.expect(t, vep+"/hgvs/lacI:c.3G>A", 200, `"consequence_terms":["start_lost"]`)
		s.expect(t, vep+"/hgvs/lacI:c.1G>A", 200, `"consequence_terms":["start_retained_variant"]`)
	})
}

func TestProkka(t *testing.T) {
	s := serve(t, realFile(t, "prokka/genes.gff3.gz"), "")

	checkSequences(t, s, "cdna", published(t, "prokka/cdna.fa.gz"), 91)
	checkSequences(t, s, "protein", published(t, "prokka/pep.fa.gz"), 91)
	checkEndpoints(t, s, gene{id: "FLLLIEBD_00001", symbol: "repA",
		sequence: "fake_chromosome", startCodon: 19, strand: 1})
}

func TestBakta(t *testing.T) {
	s := serve(t, realFile(t, "bakta/genes.gff3.gz"), "")

	proteins, cdna := published(t, "bakta/pep.fa.gz"), published(t, "bakta/cdna.fa.gz")
	maps.DeleteFunc(cdna, func(id, _ string) bool { return proteins[id] == "" }) // such as the origin of replication

	checkSequences(t, s, "cdna", cdna, 93)
	checkSequences(t, s, "protein", proteins, 93)
}

func TestAugustus(t *testing.T) {
	s := serveReal(t, "augustus/augustus.gtf.gz")

	checkSequences(t, s, "protein", published(t, "augustus/pep.fa.gz"), 269)
	checkNames(t, s, "g133.t1")
}

func TestRefSeqScaffold(t *testing.T) {
	s := serveReal(t, "human-refseq/refseq.gff3.gz")

	checkNames(t, s, "NM_178829")
	checkNames(t, s, "NM_001001317.4", "refseq_mismatch") // its row has exception=, and the file has no alignments
}

func TestChloroplast(t *testing.T) {
	s := serveReal(t, "chloroplast/genes.gff3.gz")

	checkSequences(t, s, "protein", published(t, "chloroplast/pep.fa.gz"), 5)

	// The two copies of rps12 share their first exon.
	s.expect(t, "/overlap/region/"+species+"/NC_022868.1:68200-68210?feature=exon", 200, "W848_p084_t1", "W848_p085_t1")
	s.expect(t, "/lookup/id/YP_008816270.1", 200, `"start":68177`, `"end":138650`, `"length":127`)
	s.expect(t, "/map/cds/W848_p084_t1/126..127", 200, `"start":68177,"strand":-1`, `"start":137862,"strand":1`)

	const bothStrands = "transcript W848_p084_t1 cannot be predicted: its exons lie on both strands"
	s.expect(t, vep+"/region/NC_022868.1:68200-68200/-", 400, bothStrands)
	s.expect(t, vep+"/hgvs/W848_p084_t1:c.5del", 400, bothStrands)
	s.expect(t, "/variant_recoder/"+species+"/NC_022868.1:g.137900del", 200, bothStrands)
}
