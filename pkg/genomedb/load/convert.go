package load

import "mirrornet/pkg/genomedb"

// convertedDatabase is what a database keeps from the single file that it comes from.
type convertedDatabase struct {
	fingerprint string
	sources     []genomedb.SourceFile
	vcf         *linkedVCF
}
