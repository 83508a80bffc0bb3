//go:build linux

package main

import (
	"flag"
	"fmt"
)

const help = `Usage: make bench-release BENCH='FLAGS'

This measures the origin on generated data of a release's size, and prints Markdown. A wrong answer fails its row. A
missed goal only shows in the last table.

The human genome is loaded beside 300 small species. Each round of the row convert starts a new process. The manual's
figures of the rows endpoints and sorted are for 500,000 transcripts and 1.8 million links to cross-references.

The rows first-answer and whole-genome measure elapsed time on all cores, so they need an idle machine:

  make bench-release BENCH='-rows first-answer,whole-genome -baseline DIR -scale 0.1 -dir KEEP'

DIR holds the programs of a release, as "make build" writes them. The goals of first-answer are meant for 0.9.0, and
those of whole-genome for 0.7.0. The answers must be the same byte for byte, and a whole load must have the same
fingerprint. -requests selects lines by the names in the first column, as in -requests 'HGNC|load|^all'.

Both rows use a generated download site with one human core database. The numbers of transcripts, proteins and exon
links, and the size of the DNA, follow what others report of release 116. Those of cross-references, exons, attributes,
domains and ID history are estimates, and may be wrong by a factor of two. first-answer prints them.

first-answer runs curl once under "origin run --download", with an empty cache and the site on the loopback interface.
It asks for all genes' names, a gene's lookup, all HGNC symbols with Entrez IDs, and one variant's consequences. Before
a query of the mart, it lists the marts, datasets, attributes and filters, as biomaRt does. The goal for the
consequences appears only at the default -site-rate, and is meant for the full scale.

  Elapsed      from the start of the run to its end
  Download     the bytes that the site sends; a file counts again if it is requested again from its start
  CPU          the run and its child processes, without the site
  Disk         the files in the cache at the end
  Peak memory  the resident memory of these processes together, sampled every 25 ms, with and without mapped files

whole-genome first times one "origin load" of the whole core from disk. If -requests leaves that out, it reuses the data
folder in -dir. It then asks the mart for transcripts, their lengths, exons, RefSeq IDs and GO terms, of all genes and
of lists of 50. It also asks /table for all transcripts, and lets eight clients ask at once. Both programs serve the
folder that the baseline has loaded. They take turns, and each round starts a new process. Times are medians of the
rounds. Memory is the highest peak, without mapped files. The queries of RefSeq IDs and GO terms keep their links in
memory, within --memory.

Flags:
`

func printHelp() {
	fmt.Fprint(flag.CommandLine.Output(), help)
	flag.PrintDefaults()
}
