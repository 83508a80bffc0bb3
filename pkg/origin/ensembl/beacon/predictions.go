package beacon

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl/vep"
)

// structuralAlleles maps the classes of structural variants to VEP's input codes.
var structuralAlleles = map[string]string{
	"insertion": "INS", "mobile_element_insertion": "INS", "inversion": "INV", "copy_number_variation": "CNV",
	"deletion": "DEL", "mobile_element_deletion": "DEL", "copy_number_loss": "DEL",
	"duplication": "DUP", "copy_number_gain": "DUP", "tandem_duplication": "TDUP",
}

// ancestries names gnomAD's populations.
var ancestries = map[string]string{
	"afr": "African/African-American", "ami": "Amish", "amr": "Latino", "asj": "Ashkenazi Jewish", "eas": "East Asian",
	"fin": "Finnish", "mid": "Middle Eastern", "nfe": "Non-Finnish European", "oth": "Other", "sas": "South Asian",
}

var (
	gnomADNames = strings.NewReplacer("gnomade", "gnomAD exomes", "gnomadg", "gnomAD genomes")
	caddTool    = map[string]string{"toolName": "Combined Annotation-Dependent Depletion (CADD)", "version": "v1.6"}
)

// hitsPerPrediction bounds memory, because a structural variant can overlap thousands of transcripts.
const hitsPerPrediction = 50

// predict runs VEP on the hits and calls add with each result.
func (s *search) predict(ctx context.Context, from vep.Sources, add func(*beaconVariant, vep.Prediction)) error {
	for hits := range slices.Chunk(s.hits, hitsPerPrediction) {
		var lines []string
		for i, h := range hits {
			lines = append(lines, fmt.Sprintf("%s %d %d %s 1 hit%d", s.slice.On.Name, h.Start, h.End, s.alleles(h), i))
		}
		results, err := s.predictor.Predict(ctx, from, lines)
		if err != nil {
			return err
		}
		for _, r := range results {
			if i := slices.Index(lines, r.Input); i >= 0 {
				add(hits[i].result, r)
			}
		}
	}
	return nil
}

// alleles returns a hit's alleles for VEP. The alternative is the requested one, or the first one for a range.
func (s *search) alleles(h *hit) string {
	for _, a := range h.Alternatives {
		if s.query.alternatives == nil || slices.Contains(s.query.alternatives, a) || s.query.isAllele(h.Site, a) {
			return h.Reference + "/" + a
		}
	}
	return cmp.Or(structuralAlleles[h.Class], h.Reference+"/N")
}

// addStructuralEffects predicts the consequences of structural variants, which the database does not store.
func (s *search) addStructuralEffects(ctx context.Context) error {
	from := vep.Sources{Genome: s.call.Genome, Species: human} // the Perl server uses no VEP cache here
	return s.predict(ctx, from, func(v *beaconVariant, r vep.Prediction) {
		for _, t := range r.Transcripts {
			v.addEffects(t.Terms...)
		}
		if len(r.Transcripts) == 0 {
			v.addEffects("intergenic_variant")
		}
	})
}

// addFrequenciesAndScores adds gnomAD frequencies from the VEP cache and CADD scores from the score files.
func (s *search) addFrequenciesAndScores(ctx context.Context) error {
	from := vep.Sources{Genome: s.call.Genome, Species: human, Caches: s.call.VEPCache}
	for _, table := range s.scores {
		if table.Name == "CADD" && table.Fits(human, s.assembly) {
			from.Scores = append(from.Scores, table)
		}
	}
	if from.Scores == nil && from.Caches == nil {
		return nil
	}

	return s.predict(ctx, from, func(v *beaconVariant, r vep.Prediction) {
		for _, byAllele := range r.Frequencies {
			for _, allele := range slices.Sorted(maps.Keys(byAllele)) {
				v.Populations.Frequencies = append(v.Populations.Frequencies, gnomAD(byAllele[allele])...)
			}
		}

		for _, t := range r.Transcripts {
			phred, raw := score(t.Scores, "cadd_phred"), score(t.Scores, "cadd_raw")
			if phred != nil || raw != nil { // the score is the same for all transcripts
				v.Clinical.Predictions = []beaconPrediction{{caddTool, phred, raw}}
			}
		}
	})
}

// score returns the first number of that name, or nil.
func score(values []scores.Value, name string) *float64 {
	for _, v := range values {
		number, err := strconv.ParseFloat(v.Text, 64)
		if v.Name == name && err == nil && !math.IsNaN(number) && !math.IsInf(number, 0) {
			return &number
		}
	}
	return nil
}

// gnomAD selects and names the frequencies with keys like gnomade and gnomadg_afr.
func gnomAD(frequencies map[string]any) (list []beaconFrequency) {
	for _, key := range slices.Sorted(maps.Keys(frequencies)) {
		project, population, _ := strings.Cut(key, "_")
		if ancestry, ok := ancestries[population]; ok {
			population = "allele frequency in samples of " + ancestry + " ancestry"
		}
		if strings.HasPrefix(project, "gnomad") {
			name := strings.TrimSpace(gnomADNames.Replace(project) + " " + population)
			list = append(list, beaconFrequency{name, frequencies[key]})
		}
	}
	return list
}
