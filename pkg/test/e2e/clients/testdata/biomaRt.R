# Usage: biomaRt.R HOST PORT STATUS, where STATUS is the URL of the origin's status.json.
options(warn = 2) # biomaRt only warns if it cannot name the columns
suppressPackageStartupMessages(library(biomaRt))

arguments <- commandArgs(trailingOnly = TRUE)
host <- arguments[1]
port <- as.integer(arguments[2])

say <- function(...) writeLines(paste(c(...), collapse = " "))
show <- function(title, table) {
  say(title, names(table))
  writeLines(sort(do.call(paste, c(unname(table), sep = "|")), method = "radix"))
}

ensembl <- useMart("ensembl", host = host, port = port)
show("datasets", listDatasets(ensembl)[, c("dataset", "version")])

human <- useDataset("hsapiens_gene_ensembl", ensembl)
mouse <- useMart("ensembl", "mmusculus_gene_ensembl", host = host, port = port)

show("attributes", subset(listAttributes(human), name %in% c("hgnc_symbol", "peptide") & page != "structure"))
say("filters", intersect(c("biotype", "chromosome_name", "hgnc_symbol", "mgi_symbol"), listFilters(human)$name))

show("genes", getBM(c("hgnc_symbol", "ensembl_gene_id", "chromosome_name", "strand", "description"),
                    filters = "hgnc_symbol", values = c("BRAF", "BRCA2", "NOSUCH1"), mart = human))

show("terms", getBM(c("external_gene_name", "go_id", "go_linkage_type"),
                    filters = list(chromosome_name = "X", with_go = TRUE), mart = human))

# biomaRt sends these in two queries.
many <- c("ENSG00000157764", sprintf("ENSG%011d", 1:5000), "ENSG00000139618")
show("many", getBM("external_gene_name", filters = "ensembl_gene_id", values = many, mart = human))

show("sequence", getSequence(id = "ENST00000288602", type = "ensembl_transcript_id", seqType = "peptide", mart = human))

show("linked", getLDS(attributes = "hgnc_symbol", filters = "hgnc_symbol", values = c("BRAF", "IRAK1"), mart = human,
                      attributesL = c("mgi_symbol", "ensembl_gene_id"), martL = mouse))

refusal <- tryCatch(getBM("ensembl_gene_id", "no_such", "1", human, checkFilters = FALSE), error = conditionMessage)
say("error", grepl("^Query ERROR.*no_such", refusal))

pinned <- useMart("ENSEMBL_MART_ENSEMBL", "hsapiens_gene_ensembl", host = host, port = port,
                  path = "/datasets/pinned/biomart/martservice")
show("pinned", getBM("description", filters = "hgnc_symbol", values = "BRAF", mart = pinned))

# Each request has another multipart boundary.
origin_requests <- function() jsonlite::fromJSON(arguments[3])$requests
for (turn in c("first", "again")) {
  before <- origin_requests()
  genes <- getBM("ensembl_gene_id", filters = "chromosome_name", values = "MT", mart = human, useCache = FALSE)
  say(turn, nrow(genes), "genes,", origin_requests() - before, "at the origin")
}
