package variation

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// AlleleEffect is the stored effect of one alternative allele on one transcript.
type AlleleEffect struct {
	ID                     int64
	Transcript             string // stable ID without a version
	Reference, Alternative Allele
	Terms                  []string
	// CDNA, CDS and Protein hold a start and an end, which are 0 if not applicable.
	CDNA, CDS, Protein                       [2]int64
	HGVSGenomic, HGVSTranscript, HGVSProtein *string
	SIFT, PolyPhen                           Verdict
}

// Verdict is a prediction for an amino acid substitution. Its fields are nil if unknown.
type Verdict struct {
	Label *string
	Score *float64
}

// AlleleEffects returns the effects of short variants by [Site.ID]. Each list is sorted by transcript.
func (r *Reader) AlleleEffects(ctx context.Context, sites []int64) (map[int64][]*AlleleEffect, error) {
	if err := r.requireStoredEffects(); err != nil {
		return nil, err
	}

	out := map[int64][]*AlleleEffect{}
	err := genomedb.EachOf(ctx, r.DB, `SELECT variation_feature_id, transcript_variation_id,
		COALESCE(feature_stable_id, ''), COALESCE(allele_string, ''), COALESCE(codon_allele_string, ''),
		COALESCE(pep_allele_string, ''), COALESCE(consequence_types, ''), COALESCE(cdna_start, 0), COALESCE(cdna_end, 0),
		COALESCE(cds_start, 0), COALESCE(cds_end, 0), COALESCE(translation_start, 0), COALESCE(translation_end, 0),
		NULLIF(hgvs_genomic, 'NULL'), NULLIF(hgvs_transcript, ''), NULLIF(hgvs_protein, ''),
		sift_prediction, sift_score, polyphen_prediction, polyphen_score
		FROM {transcript_variation} WHERE variation_feature_id IN (%s) AND display = 1`, nil, sites,
		func(scan func(...any) error) error {
			e := &AlleleEffect{}
			var site int64
			var bases, codons, peptides, terms string
			var sift, polyphen *string
			err := scan(&site, &e.ID, &e.Transcript, &bases, &codons, &peptides, &terms, &e.CDNA[0], &e.CDNA[1], &e.CDS[0],
				&e.CDS[1], &e.Protein[0], &e.Protein[1], &e.HGVSGenomic, &e.HGVSTranscript, &e.HGVSProtein,
				&e.SIFT.Label, &sift, &e.PolyPhen.Label, &polyphen)
			e.Reference, e.Alternative = alleles(bases, codons, peptides)
			e.Terms = sqltext.Split(cmp.Or(terms, "sequence_variant"))
			e.SIFT.Score = number(sift)
			e.PolyPhen.Score = number(polyphen)
			out[site] = append(out[site], e)
			return err
		})
	for _, list := range out {
		slices.SortFunc(list, func(a, b *AlleleEffect) int {
			return cmp.Or(cmp.Compare(a.Transcript, b.Transcript), cmp.Compare(b.ID, a.ID))
		})
	}
	return out, err
}

// HasPredictions reports whether the database has any matrix of SIFT or PolyPhen scores.
func (r *Reader) HasPredictions(ctx context.Context) (found bool, err error) {
	if r.DB.HasTable("protein_function_predictions") {
		err = r.DB.Each(ctx, "SELECT 1 FROM {protein_function_predictions} LIMIT 1", nil,
			func(scan func(...any) error) error { return scan(&found) })
	}
	return found, err
}

// SourceVersion returns the unformatted version of a source, or nil if it is unknown.
func (r *Reader) SourceVersion(ctx context.Context, name string) (version *int64, err error) {
	err = r.DB.Each(ctx, "SELECT version FROM {source} WHERE name = ?", []any{name},
		func(scan func(...any) error) error { return scan(&version) })
	return version, err
}

var consequenceList = Consequences()

// Accession returns the Sequence Ontology accession of a consequence term, or "".
func Accession(term string) string {
	if rank, ok := ranks[term]; ok {
		return consequenceList[rank-1].Accession
	}
	return ""
}
