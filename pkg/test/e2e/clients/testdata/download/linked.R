# Links two datasets of an archive.
options(warn = 2)
suppressPackageStartupMessages(library(biomaRt))

mouse <- useMart("ensembl", "mmusculus_gene_ensembl", host = "https://dec2021.archive.ensembl.org/")
human <- useMart("ensembl", "hsapiens_gene_ensembl", host = "https://dec2021.archive.ensembl.org/")
genes <- getLDS("mgi_symbol", "mgi_symbol", c("Braf", "Irak1"), mouse,
                attributesL = c("hgnc_symbol", "description"), martL = human)
writeLines(sort(do.call(paste, c(genes, sep = "|"))))
