package dataset

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

const cacheInterval = 1_000_000

// writeVEPCache writes an indexed VEP cache of one chromosome. Like Ensembl's caches, it has introns, coordinate maps
// and matrices of SIFT and PolyPhen, which take most of the time to read. It has no motifs.
func writeVEPCache(root string, v *variants, regulatory []regulatoryFeature) error {
	cache := filepath.Join(root, human.name, fmt.Sprint(release, "_", human.assembly))
	dir := filepath.Join(cache, v.name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	info := fmt.Sprintf("species\t%s\nassembly\t%s\nregulatory\t1\nsift\tb\npolyphen\tb\nvar_type\ttabix\n"+
		"variation_cols\tchr,variation_name,failed,somatic,start,end,allele_string,strand,gnomADg\n",
		human.name, human.assembly)
	err := errors.Join(os.WriteFile(filepath.Join(cache, "info.txt"), []byte(info), 0o644), writeKnown(dir, v))

	w := cacheWriter{v.chromosome, human.random(v.number, cacheStream), map[*genemodel.Gene]perlArray{}}
	for from := 0; from < len(v.bases) && err == nil; from += cacheInterval {
		interval := genemodel.Span{From: from, To: from + cacheInterval}
		name := filepath.Join(dir, fmt.Sprint(interval.From+1, "-", interval.To))

		err = errors.Join(
			w.writeFile(name+".gz", w.transcripts(interval)),
			w.writeFile(name+"_reg.gz", regulatoryObjects(regulatory, interval)))
	}
	return err
}

func writeKnown(dir string, v *variants) error {
	byStart := slices.Clone(v.known)
	slices.SortStableFunc(byStart, func(a, b known) int { return cmp.Compare(a.trimmed().Start, b.trimmed().Start) })

	var table []byte
	for _, k := range byStart {
		failed, allele := 0, k.trimmed()
		if k.failed() {
			failed = 1
		}
		table = fmt.Appendf(table, "%s\t%s\t%d\t.\t%d\t%d\t%s\t.\t%s:0.%05d\n",
			v.name, k.name(), failed, allele.Start, allele.End, k.alleles(), cmp.Or(allele.Alt, "-"), k.number%1000)
	}
	return tabix.Write(filepath.Join(dir, "all_vars.gz"), table, tabix.Columns{Sequence: 1, Start: 5, End: 5})
}

type cacheWriter struct {
	*chromosome
	random genemodel.Random
	built  map[*genemodel.Gene]perlArray // a gene that spans two intervals must be the same in both
}

func (w cacheWriter) writeFile(path string, content perlValue) error {
	data := nstore(perlHash{fields: []perlField{{w.name, content}}})
	return os.WriteFile(path, compress(data, gzip.BestSpeed), 0o644)
}

func compress(data []byte, level int) []byte {
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, level) // the level is valid, and a buffer cannot fail
	z.Write(data)
	z.Close()
	return packed.Bytes()
}

// feature returns an object of a class of Ensembl's API with a position.
func feature(class string, s genemodel.Span, strand int, more ...perlField) perlHash {
	return perlHash{"Bio::EnsEMBL::" + class, append(more,
		perlField{"start", perlNumber(s.From + 1)}, perlField{"end", perlNumber(s.To)},
		perlField{"strand", perlNumber(strand)})}
}

func regulatoryObjects(all []regulatoryFeature, interval genemodel.Span) perlHash {
	var list perlArray
	for _, f := range all {
		if f.Overlaps(interval) {
			list = append(list, feature("Funcgen::RegulatoryFeature", f.Span, 0, perlField{"dbID", perlNumber(f.id)},
				perlField{"stable_id", perlText(f.stableID)}, perlField{"feature_type", perlText(f.term)}))
		}
	}
	return perlHash{fields: []perlField{{"RegulatoryFeature", list}}}
}

// transcripts returns all transcripts of the genes that overlap an interval.
func (w cacheWriter) transcripts(interval genemodel.Span) (list perlArray) {
	id := 0
	for _, g := range w.genes {
		if g.Overlaps(interval) && w.built[g] == nil {
			for i := range g.Transcripts {
				w.built[g] = append(w.built[g], w.transcript(g, i, id+i+1))
			}
		}
		if g.Overlaps(interval) {
			list = append(list, w.built[g]...)
		}
		id += len(g.Transcripts)
	}
	return list
}

func (w cacheWriter) transcript(g *genemodel.Gene, index, id int) perlHash {
	t := &g.Transcripts[index]
	exons, introns, pairs := exonObjects(t, g.Strand)
	extra := []perlField{{"codon_table", perlNumber(1)}, {"introns", introns}, {"mapper", pairs}}

	fields := []perlField{
		{"stable_id", perlText(t.ID)}, {"version", perlNumber(1)}, {"dbID", perlNumber(id)},
		{"biotype", perlText(t.Biotype)}, {"source", perlText("ensembl")}, {"_trans_exon_array", exons},
		{"_gene", feature("Gene", g.Span, g.Strand)}, {"_gene_stable_id", perlText(g.ID)},
		{"_gene_symbol", perlText(g.Symbol)}, {"_gene_symbol_source", perlText("HGNC")},
	}
	if index == 0 {
		fields = append(fields, perlField{"is_canonical", perlNumber(1)})
	}

	if t.Codes() {
		m := w.model(g, t)
		translation := []perlField{{"stable_id", perlText(m.ProteinID)}, {"version", perlNumber(1)}}
		fields = append(fields, perlField{"translation", perlHash{"Bio::EnsEMBL::Translation", translation}},
			perlField{"cdna_coding_start", perlNumber(m.CodingStart)}, perlField{"cdna_coding_end", perlNumber(m.CodingEnd)})
		extra = append(extra, w.codingFields(m)...)
	}

	fields = append(fields, perlField{"_variation_effect_feature_cache", perlHash{fields: extra}})
	return feature("Transcript", t.Span(), g.Strand, fields...)
}

// exonObjects returns a transcript's exons and introns, and the pairs that map its cDNA to the chromosome.
func exonObjects(t *genemodel.Transcript, strand int) (exons, introns, pairs perlArray) {
	var cdna genemodel.Span
	for i, e := range t.Parts(strand) {
		key := e.Key()
		exons = append(exons, feature("Exon", e.Span, strand,
			perlField{"phase", perlNumber(key.Phase)}, perlField{"end_phase", perlNumber(key.EndPhase)}))

		cdna = genemodel.Span{From: cdna.To, To: cdna.To + e.Len()}
		pairs = append(pairs, perlHash{"Bio::EnsEMBL::Mapper::Pair",
			[]perlField{{"from", feature("Mapper::Unit", cdna, 1)}, {"to", feature("Mapper::Unit", e.Span, strand)}}})

		if i > 0 {
			previous := t.Exons[i-1]
			between := genemodel.Span{From: min(previous.To, e.To), To: max(previous.From, e.From)}
			introns = append(introns, feature("Intron", between, strand))
		}
	}
	return exons, introns, pairs
}

func (w cacheWriter) codingFields(t *effect.Transcript) []perlField {
	sequence := func(bases string) perlHash {
		primary := perlHash{"Bio::PrimarySeq", []perlField{{"seq", perlText(bases)}}}
		return perlHash{"Bio::Seq", []perlField{{"primary_seq", primary}}}
	}
	predictions := []perlField{{"sift", w.matrix(len(t.Protein))}, {"polyphen_humvar", w.matrix(len(t.Protein))}}

	return []perlField{
		{"peptide", perlText(t.Protein)},
		{"five_prime_utr", sequence(t.Spliced[:t.CodingStart-1])},
		{"translateable_seq", perlText(t.Spliced[t.CodingStart-1 : t.CodingEnd])},
		{"three_prime_utr", sequence(t.Spliced[t.CodingEnd:])},
		{"protein_function_predictions", perlHash{fields: predictions}},
	}
}

// matrix returns a score for each of the 20 substitutions of each residue.
func (w cacheWriter) matrix(residues int) perlHash {
	scores := []byte("VEP")
	for range 20 * residues {
		scores = binary.LittleEndian.AppendUint16(scores, uint16(10*w.random.IntN(101)))
	}

	return perlHash{"Bio::EnsEMBL::Variation::ProteinFunctionPredictionMatrix",
		[]perlField{{"matrix", perlText(compress(scores, gzip.HuffmanOnly))}, {"matrix_compressed", perlNumber(1)}}}
}
