// Package scores looks up precomputed annotations of variants and genes, such as CADD, SpliceAI, REVEL and LOEUF, in
// tables. A YAML settings file names the tables and their columns; docs/vep.md has its keys. known.yaml and
// layouts.yaml hold the defaults for well-known tables. Settings replace single defaults of the tables that VEP's
// plugins read, from CADD to Enformer. The other tables lose all their defaults if the settings have values.
// [CommandLine] makes such settings from the arguments of VEP's --custom and --plugin.
//
// A table with alleles gives a variant only the values of its own allele, unless the settings ask for another match.
// Row.fits has the rules. One without alleles is read at an indel's leftmost position.
//
// A score does not depend on the strand, on the line's other alleles, or on how an allele is aligned and padded. But an
// index cannot find a padded row quickly, so the search goes back only this far from the changed base:
//
//   - to the position of the input's own record, and at least 16 bases;
//   - 256 bases, if a sample of the table has padded rows; in a dense table, only if the first search finds nothing.
package scores
