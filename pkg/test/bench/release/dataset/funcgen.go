package dataset

import (
	"fmt"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

const (
	basesPerRegulatoryFeature = 7500 // 400,000 in the genome
	motifsPerFeature          = 2
	motifLength               = 12
	bindingMatrices           = 300
)

var regulatoryTypes = []struct{ name, accession, term string }{
	{"Enhancer", "SO:0000165", "enhancer"},
	{"Promoter", "SO:0000167", "promoter"},
	{"CTCF Binding Site", "SO:0001974", "CTCF_binding_site"},
}

// regulatoryFeature is a row of regulatory_feature.
type regulatoryFeature struct {
	genemodel.Span
	id             int
	stableID, term string
}

// funcgen writes a regulation database.
type funcgen struct {
	*dumps.Writer
	random genemodel.Random
}

func newFuncgen(w *dumps.Writer) *funcgen {
	db := &funcgen{w, human.random(0, funcgenStream)}
	addMeta(w, "funcgen")
	db.Add("meta", metaColumns, 1, "species.production_name", human.name)

	analysis := db.Add("analysis", "created logic_name", date, "Regulatory_Build")
	db.Add("regulatory_build", "name version feature_type_id analysis_id is_current", "Invented", "1", 1, analysis, 1)
	db.Add("epigenome", "name short_name", "Invented cells", "Invented cells")
	for _, t := range regulatoryTypes {
		db.Add("feature_type", "name class analysis_id description so_accession so_term",
			t.name, "Regulatory Feature", analysis, "Invented "+t.term, t.accession, t.term)
	}

	for n := 1; n <= bindingMatrices; n++ {
		db.addMatrix(n)
	}
	return db
}

func (db *funcgen) close() error {
	db.AddMetaCoord(chromosomeSystem)
	return db.Close()
}

// addMatrix adds the n-th binding matrix, with a transcription factor and a complex of the same number.
func (db *funcgen) addMatrix(n int) {
	name := fmt.Sprint("TF", n)
	db.Add("binding_matrix", "name threshold source stable_id", name, 4.4, "SELEX", fmt.Sprintf("ENSPFM%04d", n))
	db.Add("transcription_factor", "name", name)
	db.Add("transcription_factor_complex", "production_name display_name", name, name)
	db.Add("transcription_factor_complex_composition", "transcription_factor_complex_id transcription_factor_id", n, n)
	db.Add("binding_matrix_transcription_factor_complex", "binding_matrix_id transcription_factor_complex_id", n, n)

	for position := 1; position <= motifLength; position++ {
		for _, nucleotide := range "ACGT" {
			db.Add("binding_matrix_frequencies", "binding_matrix_id position nucleotide frequency",
				n, position, string(nucleotide), db.random.LogNormal(300, 1.5, 0, 20_000))
		}
	}
}

func (db *funcgen) addChromosome(c *chromosome) (features []regulatoryFeature) {
	const longest = basesPerRegulatoryFeature / 3

	for window := c.usable.From; window+basesPerRegulatoryFeature < c.usable.To; window += basesPerRegulatoryFeature {
		kind := db.random.IntN(len(regulatoryTypes))
		f := regulatoryFeature{id: db.Rows("regulatory_feature") + 1, term: regulatoryTypes[kind].term}
		f.stableID = human.stableID('R', f.id)
		f.From = window + db.random.IntN(basesPerRegulatoryFeature-longest)
		f.To = f.From + db.random.LogNormal(400, 0.6, 100, longest)

		db.Add("regulatory_feature", "feature_type_id seq_region_id seq_region_start seq_region_end stable_id "+
			"epigenome_count regulatory_build_id", kind+1, c.number, f.From+1, f.To, f.stableID, 1, 1)
		db.Add("regulatory_activity", "regulatory_feature_id activity epigenome_id", f.id, "ACTIVE", 1)
		db.addMotifs(c, f)
		features = append(features, f)
	}
	return features
}

func (db *funcgen) addMotifs(c *chromosome, f regulatoryFeature) {
	step := f.Len() / motifsPerFeature
	for i := range motifsPerFeature {
		start := f.From + i*step + db.random.IntN(step-motifLength) + 1
		id := db.Add("motif_feature",
			"binding_matrix_id seq_region_id seq_region_start seq_region_end seq_region_strand score stable_id",
			1+db.random.IntN(bindingMatrices), c.number, start, start+motifLength-1, db.random.Strand(),
			4.4+5*db.random.Float64(), human.stableID('M', db.Rows("motif_feature")+1))

		db.Add("motif_feature_regulatory_feature", "motif_feature_id regulatory_feature_id epigenome_id has_matching_Peak",
			id, f.id, 1, 1)
	}
}
