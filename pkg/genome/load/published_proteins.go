package load

import (
	"io"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/util/words"
)

// proteinText returns the text of a file of proteins. The user cannot correct a download, so its odd records are left
// out. noteSkipped counts them after the text has been read.
func (g *genomeLoader) proteinText(path string, file io.Reader) (text io.Reader, noteSkipped func()) {
	if g.config.URLs[path] == "" {
		return file, func() {}
	}

	sieve := fastatext.NewSieve(fastatext.NewReader(file, path, fastatext.Protein))
	return sieve, func() {
		if sieve.Skipped > 0 {
			g.note("skipped %s of the publisher's proteins; the first is %v", words.Count(sieve.Skipped, "odd record"),
				sieve.FirstOdd)
		}
	}
}
