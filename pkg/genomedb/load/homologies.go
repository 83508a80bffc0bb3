package load

import (
	"context"
	"errors"
	"fmt"
)

// HomologyFile is one of Ensembl's TSV files of homologies. It may be plain or gzip.
type HomologyFile struct {
	Path string
	// Species is the production name of the species in whose folder the site has the file. It matters only if the file
	// has no rows. The default is the name of the file's folder.
	Species string
	// URL is the origin of a downloaded file, or "".
	URL string
}

// HomologiesConfig configures [Homologies].
type HomologiesConfig struct {
	// DB is the data folder or single file. It must exist.
	DB string
	// Files replace the earlier files of the same species and collection. The others stay.
	Files []HomologyFile
	// Progress, if not nil, is called periodically from the goroutine of Homologies.
	Progress func(Progress)
}

// HomologiesReport tells what [Homologies] did.
type HomologiesReport struct {
	Homologies []HomologyReport `json:"homologies"`
	Notes      []string         `json:"notes"`
}

// HomologyReport counts the rows that a file has for one species.
type HomologyReport struct {
	Species    string `json:"species"`
	Collection string `json:"collection"` // such as protein_default
	Rows       int64  `json:"rows"`
	Partners   int    `json:"other_species"`
}

// HomologyPaths returns the files that hold a species' share of the homologies. The orthologues of two species need
// the files of both. The paths are relative to a release's folder on the site, which also has the folder mysql. Their
// names are the same for all species.
//
// The first file, of proteins, exists for each species that Ensembl has compared. The second, of non-coding genes,
// exists only on the main site. Release 113 has both without ".gz". Since release 113, CHECKSUMS is beside them.
func HomologyPaths(species string, release int) []string {
	const path = "tsv/ensembl-compara/homologies/%s/Compara.%d.%s_default.homologies.tsv.gz"

	return []string{fmt.Sprintf(path, species, release, "protein"), fmt.Sprintf(path, species, release, "ncrna")}
}

// Homologies adds files of homologies to loaded data. If it fails or ctx is done, c.DB is unchanged.
func Homologies(ctx context.Context, c HomologiesConfig) (report HomologiesReport, err error) {
	return report, errors.ErrUnsupported
}
