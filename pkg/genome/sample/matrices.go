package sample

import "strings"

// matrices adds two binding matrices and returns the ID of the one with motifs. The other is used in the API
// documentation.
func matrices(r *rows) (withMotifs int) {
	for i, name := range []string{"SMPF1", "SMPF2"} {
		r.add("transcription_factor", "name", name)
		r.add("transcription_factor_complex", "production_name", strings.ToLower(name), "display_name", name)
		r.add("transcription_factor_complex_composition", "transcription_factor_complex_id", i+1,
			"transcription_factor_id", i+1)
	}
	for _, m := range []struct{ name, stable, consensus string }{
		{"SMP_MATRIX", "ENSPFM9001", "NCGAAACCGAA"},
		{"SMP_MATRIX_2", "ENSPFM0001", "TGACTCAN"},
	} {
		matrix := r.add("binding_matrix", "name", m.name, "threshold", 4.4, "source", "SELEX", "stable_id", m.stable)
		for factor := range 2 {
			r.add("binding_matrix_transcription_factor_complex", "binding_matrix_id", matrix,
				"transcription_factor_complex_id", factor+1)
		}
		for i, likely := range m.consensus {
			for j, base := range "ACGT" {
				frequency := 40 + 7*i + 13*j
				if base == likely {
					frequency = 9000 + 100*i
				}
				r.add("binding_matrix_frequencies", "binding_matrix_id", matrix, "position", i+1, "nucleotide",
					string(base), "frequency", frequency)
			}
		}
	}
	return 1
}
