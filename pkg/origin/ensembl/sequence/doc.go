// Package sequence serves /sequence: the bases of an interval, and the genomic, cDNA, CDS or protein sequence of an
// object.
//
// # Decisions
//
// As in the Perl server, a batch omits elements that fail, and returns 404 if all fail. Some errors, such as an
// excessive length or an unknown mask, replace the entire response. The status is then 200 if another element
// succeeded, and 404 otherwise.
//
// start and end apply to each element of a batch separately. The Perl server reuses the first element's coordinates.
//
// A POST that requests SeqXML gets 400. The Perl server offers that format and then fails.
//
// The HTML format shows FASTA.
package sequence
