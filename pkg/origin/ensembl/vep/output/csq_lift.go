package output

import "mirrornet/pkg/origin/ensembl/vep/source"

// liftColumns returns the column with a variant's new place, if the input is lifted. Clients look for its name, because
// an older server ignores the request to lift.
func liftColumns(data *source.Data) []column {
	if data.Lift == nil {
		return nil
	}
	return []column{{data.Version + "_variant", ofAllele, appendVCFStrings}}
}

func appendVCFStrings(b []byte, r *row) []byte {
	if text, ok := r.result.VCF.(string); ok {
		return append(b, text...)
	}
	list, _ := r.result.VCF.([]string)
	return appendJoined(b, list)
}

// isRecordReversed reports whether REF and ALT are on the genome's reverse strand. VCF keeps them as they were written,
// and programs find an allele's consequences by comparing it with ALT.
func (r *row) isRecordReversed() bool { return r.variant.Lifted < 0 && !r.file.TSV }
