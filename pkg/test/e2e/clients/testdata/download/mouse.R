# Asks for mouse alone. useEnsembl first tests the site with a query for human.
options(warn = 2)
suppressPackageStartupMessages(library(biomaRt))

mouse <- useEnsembl("genes", "mmusculus_gene_ensembl")
genes <- getBM(c("mgi_symbol", "ensembl_gene_id", "description"), "mgi_symbol", "Braf", mouse)
writeLines(sort(do.call(paste, c(genes, sep = "|"))))
