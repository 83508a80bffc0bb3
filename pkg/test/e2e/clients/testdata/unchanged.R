# Opens Ensembl's gene mart in each usual way, and names no host.
options(warn = 2)
suppressPackageStartupMessages(library(biomaRt))

show <- function(title, mart) {
  gene <- getBM("description", filters = "ensembl_gene_id", values = "ENSG00000157764", mart = mart)
  writeLines(paste0(title, ": ", gene$description))
}

human <- "hsapiens_gene_ensembl"
show("useMart", useMart("ensembl", human))
show("useEnsembl", useEnsembl("genes", human))
show("mirror asia", useEnsembl("genes", human, mirror = "asia"))
show("version 116", useEnsembl("genes", human, version = 116))
show("version 105", useEnsembl("genes", human, version = 105))
show("GRCh 37", useEnsembl("genes", human, GRCh = 37))
