# Meets three gaps: a species by its common name, one in a batch of IDs, and the ontology.
options(warn = 2)
library(httr)

# No load is as fast as this timeout, so the run must lift it.
ask <- function(method, path, ...) {
  response <- method(paste0("https://rest.ensembl.org", path), accept_json(), timeout(0.001), ...)
  content(stop_for_status(response))
}

gene <- ask(GET, "/lookup/symbol/mouse/Braf")
writeLines(paste0(gene$display_name, ": ", gene$description))

ids <- c("ENSG00000157764", "ENSMUSG00000031392")
genes <- ask(POST, "/lookup/id", body = list(ids = ids), encode = "json")
writeLines(paste(sapply(genes[ids], `[[`, "display_name"), collapse = " "))

writeLines(ask(GET, "/ontology/id/GO:0005634")$name)
