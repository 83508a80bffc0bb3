package source

import (
	"fmt"
	"slices"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/scores"
)

// openScores opens the score tables of several settings files.
func openScores(files []string, genome *genomedb.Registry) (all []*scores.Source, err error) {
	for _, file := range files {
		sources, err := openScoreFile(file, genome)
		if err != nil {
			scores.Close(all)
			return nil, err
		}
		all = append(all, sources...)
	}
	return all, nil
}

// openScoreFile opens the tables that the --scores file lists. Each table must match a served species and assembly.
func openScoreFile(file string, genome *genomedb.Registry) ([]*scores.Source, error) {
	sources, err := scores.Open(file)
	if err != nil {
		return nil, cli.Configf("--scores: %w", err)
	}

	for _, s := range sources {
		var served []string
		fits := slices.ContainsFunc(genome.Species(), func(of *genomedb.Species) bool {
			core, ok := of.Database("core")
			if !ok {
				return false
			}
			assembly := core.MetaFirst("assembly.default")
			served = append(served, fmt.Sprintf("%s %s", of.Name, assembly))
			return s.Fits(of.Name, assembly)
		})

		if !fits {
			scores.Close(sources)
			return nil, cli.Configf("--scores: %s: %s is for %s %s, and the genome served has %q: "+
				"use a table for one of these assemblies", file, s.Name, s.Species, s.Assembly, served)
		}
	}
	return sources, nil
}
