// Package phenotype serves /phenotype: the phenotypes and diseases associated with genes, variants and intervals.
//
// As in the Perl server, include_associated and include_overlap can list an annotation twice. Rows added by
// include_associated have only the attribute associated_gene.
package phenotype
