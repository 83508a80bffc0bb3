package autoload

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/apispec"
)

// CacheVariable is the environment variable that moves the cache.
const CacheVariable = "MIRRORNET_CACHE"

const human = "homo_sapiens"

// CacheDir returns the folder that holds a data folder for each release. It need not exist.
func CacheDir() (string, error) {
	if dir := os.Getenv(CacheVariable); dir != "" {
		return filepath.Abs(dir)
	}

	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("%w; set %s to a folder for downloaded data", err, CacheVariable)
	}
	return filepath.Join(dir, "mirrornet"), nil
}

// LastRelease returns the last release that has dumps.
func LastRelease() int { return apispec.Archives()[0].Release }

// An Edition is one release on one of Ensembl's sites.
type Edition struct {
	Release  int
	GRCh37   bool   // from the site that continues this assembly
	Division string // empty for the main site
}

// EditionOf returns the edition that keeps a promise. It returns false if Ensembl has published none.
func EditionOf(p apispec.Promise) (Edition, bool) {
	e := Edition{Release: p.Release, GRCh37: p.GRCh37, Division: p.Division}
	if e.Release == 0 {
		e.Release = LastRelease()
	}
	return e, e.Release <= LastRelease()
}

// WithGRCh37 returns the release's edition with that assembly if it is wanted, and else e.
func (e Edition) WithGRCh37(isWanted bool) Edition {
	e.GRCh37 = e.GRCh37 || (isWanted && e.HumanAssembly() != "GRCh37")
	return e
}

// Name returns the name of the edition's folder in the cache. A division has its own, because the sites publish
// different homologies of one species under one name.
// Examples are 105, grch37 and 116-plants.
func (e Edition) Name() string {
	release := strconv.Itoa(e.Release)

	switch {
	case e.Division != "":
		return release + "-" + e.Division
	case e.GRCh37 && e.Release == LastRelease():
		return "grch37"
	case e.GRCh37:
		return release + "-grch37"
	}
	return release
}

func (e Edition) String() string {
	release := "release " + strconv.Itoa(e.Release)

	switch {
	case e.Division != "":
		return release + " of " + e.Division
	case e.GRCh37:
		return release + " of GRCh37"
	}
	return release
}

func (e Edition) promise() apispec.Promise {
	return apispec.Promise{Release: e.Release, GRCh37: e.GRCh37}
}

// HumanAssembly returns the assembly of the edition's human genome.
func (e Edition) HumanAssembly() string { return e.promise().HumanAssembly() }

// A Folder is a data folder to which a run may add the databases of an edition.
type Folder struct {
	Edition
	Dir     string
	InCache bool
	// Refresh returns when requests get all that the folder holds.
	Refresh func(context.Context) error
}

// IsNew reports whether a path is absent, or a data folder without databases.
func IsNew(path string) bool {
	hasData, err := (&Folder{Dir: path}).HasData()
	return err == nil && !hasData
}

// HasData reports whether a folder of the cache holds a database. It fails for a genome of another edition.
func (f *Folder) HasData() (bool, error) {
	snapshot, err := folder.Open(f.Dir)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, folder.ErrNoManifest) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer snapshot.Close()

	for _, d := range snapshot.Manifest.Databases {
		fits := d.SchemaVersion == f.Release && (d.Owner != human || f.promise().FitsHuman(d.Assembly))
		if d.Kind == core && !fits {
			return false, fmt.Errorf("%s is not of %s with human %s; move or delete the folder", d.Name, f.Edition,
				f.HumanAssembly())
		}
	}
	return len(snapshot.Manifest.Databases) > 0, nil
}
