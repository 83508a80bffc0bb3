# Asks for the previous human assembly.
options(warn = 2)
suppressPackageStartupMessages(library(biomaRt))

human <- useEnsembl("genes", "hsapiens_gene_ensembl", GRCh = 37)
genes <- getBM(c("hgnc_symbol", "description"), "hgnc_symbol", "BRAF", human)
writeLines(sort(do.call(paste, c(genes, sep = "|"))))
