package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/util/words"
)

const (
	// linkedArchive is the release that scripts name for getLDS.
	linkedArchive = 105
	// oldestArchive is the oldest release whose dumps the manual promises.
	oldestArchive = 75
	// genomesLag is how far the release numbers of plants are behind Ensembl's.
	genomesLag = 53
)

// archives checks with one request for each release that a load selects one genome of human and one of mouse.
func archives(ctx context.Context, v visit) {
	for release := oldestArchive; release <= lastDumps; release++ {
		names, err := load.ProbeListing(ctx, load.Config{From: fmt.Sprintf("%srelease-%d/mysql/", v.at, release),
			Release: release, Species: []string{"human", "mouse"}, Kinds: []string{"core"}, Site: v.client})

		isPair := len(names) == 2 && strings.HasPrefix(names[0], "homo_") && strings.HasPrefix(names[1], "mus_")
		if err == nil && !isPair {
			err = fmt.Errorf("a load selects %q", names)
		}
		v.report(fmt.Sprintf("release %d has one core each of human and mouse", release), strings.Join(names, ", "), err)
	}
}

// speciesList checks the list from which origin run --download makes a mart's datasets. The release is in the site's
// own numbering. After a load of that release, it needs no request.
func (v visit) speciesList(ctx context.Context, release int, wanted string) {
	folder := fmt.Sprintf("release-%d/mysql/", release)
	at := v.at.JoinPath(folder)

	species, err := autoload.ListSpecies(ctx, v.client, at)
	if err == nil && !slices.Contains(species, wanted) {
		err = fmt.Errorf("%s lists no core database of %s", at, wanted)
	}
	if err == nil {
		err = checkDatasetNames(species)
	}

	v.report(folder+" gives each species its own dataset", words.Count(len(species), "dataset"), err)
}

// checkDatasetNames fails if two species have the same initials and last word, from which a dataset has its name.
func checkDatasetNames(species []string) error {
	owners := map[string]string{}

	for _, name := range species {
		parts := strings.Split(name, "_")
		for i, part := range parts[:len(parts)-1] {
			parts[i] = part[:min(1, len(part))]
		}

		short := strings.Join(parts, "")
		if other, isTaken := owners[short]; isTaken {
			return fmt.Errorf("%s and %s are both %s", other, name, short)
		}
		owners[short] = name
	}
	return nil
}

// homologyList checks with one request that origin run --download finds the human homologies of a release.
// linkedArchive and GRCh37 must have them.
func (v visit) homologyList(ctx context.Context, release int) {
	folder := fmt.Sprintf("release-%d/tsv/ensembl-compara/homologies/homo_sapiens/", release)
	_, err := v.findFile(ctx, folder, fmt.Sprintf("Compara.%d.protein_default.homologies.tsv.gz", release))

	v.report(fmt.Sprintf("release %d has the homologies of human", release), "", err)
}
