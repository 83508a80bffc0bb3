# Names the second species only in attributes.
options(warn = 2)
suppressPackageStartupMessages(library(biomaRt))

human <- useMart("ensembl", "hsapiens_gene_ensembl")
columns <- c("external_gene_name", "mmusculus_homolog_ensembl_gene", "mmusculus_homolog_associated_gene_name")
genes <- getBM(columns, "hgnc_symbol", c("BRAF", "IRAK1"), human)
writeLines(sort(do.call(paste, c(genes, sep = "|"))))
