package organismsite

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"

	"mirrornet/pkg/genome/load"
)

// Probe is like [load.Probe] for the download of a genome's default gene set, with its variants if the index lists any.
// It downloads the whole index, and the start of each other file.
func (s *Site) Probe(ctx context.Context, query string, report func(claim, seen string, err error)) {
	listed := IndexName + " lists the genome " + query

	genome, err := s.Find(ctx, query)
	if err != nil {
		report(listed, "", err)
		return
	}

	set := genome.GeneSets[0]
	report(listed, fmt.Sprintf("%s, gene set %s", genome.ScientificName, set), nil)

	// A check may send only a few requests, and a load can do without the descriptions.
	request := Request{Genome: genome, GeneSet: set, Variants: set.HasVariants, skipDescriptions: true}
	files, err := s.plan(ctx, request, "")
	if err == nil {
		err = s.checkComplete(files)
	}
	report("the gene set has genes, sequences, proteins and cross-references", baseNames(files), err)

	for _, f := range files {
		if f.role == annotation {
			report(sumsName+" has a checksum of the genes", "", f.checkListed())
		}
		load.ProbeFile(ctx, cmp.Or(s.Client.HTTP, http.DefaultClient), f.url, string(f.role), f.sum, report)
	}
}

// checkComplete fails if a file is missing that a load would do without.
func (s *Site) checkComplete(files []file) error {
	for _, optional := range []role{proteins, xrefs} {
		if !slices.ContainsFunc(files, func(f file) bool { return f.role == optional }) {
			return fmt.Errorf("%s leads to no %s", s.indexURL(), fileNames[optional][0])
		}
	}
	return nil
}

func (f file) checkListed() error {
	if f.sum.String() == "" {
		return fmt.Errorf("the site has none for %s", f.url.Redacted())
	}
	return nil
}

func baseNames(files []file) string {
	var names []string
	for _, f := range files {
		names = append(names, path.Base(f.url.Path))
	}
	return strings.Join(names, ", ")
}
