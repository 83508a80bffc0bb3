package refseq

import "strings"

// A Transcript is one of Ensembl's, with its attributes.
type Transcript interface {
	Attribute(code string) (value string, isSet bool)
}

// ProteinPartner is the attribute that names the RefSeq protein of a MANE pair. Only a load of MANE's table writes it.
const ProteinPartner = "_refseq_protein"

// IsMANEPartner reports whether MANE declares a transcript or its protein identical to an accession. The version is
// optional.
func IsMANEPartner(t Transcript, accession string) bool {
	for _, code := range []string{"MANE_Select", "MANE_Plus_Clinical", ProteinPartner} {
		partner, _ := t.Attribute(code)
		stem, _, _ := strings.Cut(partner, ".")

		if strings.EqualFold(accession, partner) || strings.EqualFold(accession, stem) {
			return true
		}
	}
	return false
}
