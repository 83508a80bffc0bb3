package dataset

import (
	"fmt"
	"slices"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// predictor prepares each transcript of a chromosome once.
type predictor struct {
	*chromosome
	prepared map[*genemodel.Transcript]*effect.Prepared
}

func (p predictor) prepare(g *genemodel.Gene, index int) *effect.Prepared {
	t := &g.Transcripts[index]
	if p.prepared[t] == nil {
		prepared, err := effect.Prepare(p.model(g, t))
		if err != nil {
			panic(fmt.Sprintf("the generated transcript %s is invalid: %v", t.ID, err))
		}
		p.prepared[t] = prepared
	}
	return p.prepared[t]
}

// Base implements [effect.Bases].
func (c *chromosome) Base(at int) byte {
	if at < 1 || at > len(c.bases) {
		return 'N'
	}
	return c.bases[at-1]
}

// addConsequences sets the terms of all known variants from each gene's first transcript. In some islands with a coding
// exon, it also adds a row for each transcript.
func (db *variation) addConsequences(v *variants) {
	var stored []genemodel.Span
	for _, island := range v.islands {
		if db.islandsToStore > 0 && overlapsAny(v.coding, island) {
			stored = append(stored, island)
			db.islandsToStore--
		}
	}

	p := predictor{v.chromosome, map[*genemodel.Transcript]*effect.Prepared{}}
	genes := sweep{genes: v.genes}
	for i := range v.known {
		k := &v.known[i]
		variant := k.trimmed()

		for _, g := range genes.near(k.At) {
			c := p.prepare(g, 0).Predict(&variant)
			if c.Near(flank, flank) {
				k.terms |= c.Terms
			}
			if overlapsAny(stored, base(k.At)) {
				db.addTranscriptRows(p, g, k)
			}
		}

		if k.terms == 0 {
			k.terms = effect.SetOf(effect.Intergenic)
		}
	}
}

// addTranscriptRows adds a row for each allele of a variant and each transcript of a gene.
func (db *variation) addTranscriptRows(p predictor, g *genemodel.Gene, k *known) {
	alleles := []effect.Variant{k.trimmed()}
	if k.secondAlt != "" {
		alleles = append(alleles, alleles[0])
		alleles[1].Alt = k.secondAlt
	}

	for _, v := range alleles {
		genomic := effect.GenomicName(p.name, 'g', &v, p.chromosome)
		ref, alt := []byte(v.Ref), []byte(v.Alt)
		if g.Strand < 0 {
			ref, alt = bio.ReverseComplement(ref), bio.ReverseComplement(alt)
		}

		for index, t := range g.Transcripts {
			prepared := p.prepare(g, index)
			c := prepared.Predict(&v)
			if !c.Near(flank, flank) {
				continue
			}

			c.Names = prepared.NameOf(&v, &c, p.chromosome)
			db.addTranscriptRow(k, t.ID, alleleString(string(ref), string(alt)), genomic, &c)

			if index == 0 && c.CDS.Start > 0 && !slices.Contains(db.storedProteins, t.ProteinID) {
				db.storedProteins = append(db.storedProteins, t.ProteinID)
			}
		}
	}
}

func (db *variation) addTranscriptRow(k *known, transcript, alleles, genomicName string, c *effect.Consequence) {
	display := 1
	if k.failed() {
		display = 0
	}

	number, text := dumps.Optional[int], dumps.Optional[string]
	db.Add("transcript_variation", "variation_feature_id feature_stable_id allele_string consequence_types "+
		"cds_start cds_end cdna_start cdna_end translation_start translation_end distance_to_transcript "+
		"codon_allele_string pep_allele_string hgvs_genomic hgvs_transcript hgvs_protein display",
		k.id, transcript, alleles, c.Terms.String(),
		number(c.CDS.Start), number(c.CDS.End), number(c.CDNA.Start), number(c.CDNA.End),
		number(c.Protein.Start), number(c.Protein.End), number(c.Distance),
		text(c.Codons), text(c.AminoAcids), genomicName, text(c.HGVSTranscript), text(c.HGVSProtein), display)
}
