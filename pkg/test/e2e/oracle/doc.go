// Package oracle tests /vep and /variant_recoder with seeded random alleles on real and generated genomes. Its oracle
// shares no code with the engine or the loader. It reads the GTF, GFF3 and FASTA files itself, edits the genome,
// splices, translates and parses HGVS names. The origin is asked only through its HTTP handler.
//
// The properties hold under the rules of releases 115 and 116:
//
//   - terms: each coding term of a result is true of the edited protein, and each true one is in the result. Splice
//     and intron terms need an intron, which a ribosomal frameshift is not.
//   - impact: it is at least that of the gravest coding term.
//   - one impact: all spellings of an allele have it, also on the reverse complement of a genome with a GTF file.
//   - name and terms: a row's protein name says what its terms say.
//   - protein names: each changed protein has a name. A name is valid HGVS and describes the edited protein.
//   - two donors: an allele that leaves two has a warning and no protein name. No other allele has that warning.
//   - names: every c., n. and g. name reads back to the same edited sequence, for the oracle and for the origin.
//   - spellings: all spellings of an allele have the same known variants, frequencies, scores and HGVS names.
//
// A case is an allele in several spellings, or a record that spans a border such as that of a CDS and an intron. The
// viruses get only records. exemptions_test.go lists each reason for which a result may differ from the plain truth.
//
// With -v, the test prints how often it checked each property, term and kind of border, and used each exemption. It
// fails if a term or a kind of border was never drawn. -cases and -seed select the cases, and -sample thins out the
// costly checks. make oracle runs a million. The real genomes are in the reference data (see CONTRIBUTING.md).
package oracle
