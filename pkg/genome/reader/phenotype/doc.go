// Package phenotype reads phenotype annotations of genes, variants and intervals from an Ensembl variation
// database.
//
// Annotations are sorted by descending database ID, or by position for an interval. The reference server returns
// them in random order.
//
// Ensembl's indexes cannot find long annotations that overlap an interval, or gene lists that contain a gene.
// Both sets are small, so they are cached in memory.
package phenotype
