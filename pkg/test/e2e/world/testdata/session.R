# Runs a biomaRt session for each line "URL FILE" of the standard input. It writes the results to the file, and prints
# the seconds that the session took. One process serves all sessions, because R takes seconds to start.
suppressPackageStartupMessages(library(biomaRt))

session <- function(url) {
  mart <- useMart("ensembl", "scerevisiae_gene_ensembl", host = url)

  genes <- getBM(c("ensembl_gene_id", "external_gene_name", "chromosome_name", "start_position", "end_position"),
                 mart = mart, useCache = FALSE)

  exons <- getBM(c("ensembl_gene_id", "ensembl_transcript_id", "exon_chrom_start", "exon_chrom_end"),
                 filters = "ensembl_gene_id", values = head(genes$ensembl_gene_id, 200), mart = mart, useCache = FALSE)

  list(genes, exons)
}

input <- file("stdin", "r")
port <- 10000

while (length(line <- scan(input, "", nlines = 1, quiet = TRUE)) > 0) {
  # libcurl reuses a connection only for the same local ports, so each session opens its own.
  port <- port + 10
  httr::handle_reset(line[1])
  httr::set_config(httr::config(cainfo = Sys.getenv("CURL_CA_BUNDLE"), localport = port, localportrange = 10))

  seconds <- system.time(tables <- session(line[1]))[["elapsed"]]
  writeLines(unlist(lapply(tables, function(table) do.call(paste, table))), line[2])

  cat(seconds, "\n", sep = "")
  flush(stdout())
}
