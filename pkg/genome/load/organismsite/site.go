package organismsite

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/wake"
)

// DefaultURL is where Ensembl publishes its genomes.
const DefaultURL = "https://ftp.ebi.ac.uk/pub/ensemblorganisms/"

// IndexName is the file that lists a site's genomes.
const IndexName = "species.json"

// Site is a site with genomes. All fields but Cache are required.
type Site struct {
	URL      *url.URL
	Client   *sitefetch.Client
	Cache    string // folder that keeps the index between commands; without it, each search downloads the index
	Progress func(load.Progress)
	Note     func(format string, args ...any)
}

func (s *Site) indexURL() string { return s.URL.JoinPath(IndexName).Redacted() }

// eachGenome reads the index, from the cache if the site's copy is unchanged.
func (s *Site) eachGenome(ctx context.Context, visit func(Genome)) error {
	at := s.URL.JoinPath(IndexName)
	validator, err := s.Client.Head(ctx, at)
	if err != nil {
		return fmt.Errorf("cannot read the index of genomes; --site names the folder that holds %s: %w", IndexName, err)
	}

	dir, release, err := s.indexFolder(ctx)
	if err != nil {
		return err
	}
	defer release()

	version := cmp.Or(versionOf(validator), rand.Text())
	index := file{url: at, size: validator.Size, local: filepath.Join(dir, version, IndexName)}
	for _, outdated := range otherVersions(index.local) {
		os.RemoveAll(outdated)
	}
	if err := s.fetchAll(ctx, []file{index}); err != nil {
		return err
	}

	f, err := os.Open(index.local)
	if err != nil {
		return err
	}
	defer f.Close()

	if err := readIndex(f, visit); err != nil {
		os.Remove(index.local)
		return fmt.Errorf("%s is not an index of genomes: %w", s.indexURL(), err)
	}
	return nil
}

// indexFolder locks the site's folder in the cache. If that fails, it returns a temporary folder.
func (s *Site) indexFolder(ctx context.Context) (dir string, release func(), err error) {
	if s.Cache != "" {
		dir = filepath.Join(s.Cache, shortHash(s.indexURL()))
		release, err = s.lock(ctx, dir)
		if err == nil {
			return dir, release, nil
		}
	}

	dir, err = os.MkdirTemp("", "origin-genomes")
	return dir, func() { os.RemoveAll(dir) }, err
}

// lock creates a folder, and waits until no other command downloads into it.
func (s *Site) lock(ctx context.Context, dir string) (release func(), err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}

	for attempt := 0; ; attempt++ {
		err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		isHeld := errors.Is(err, syscall.EWOULDBLOCK) || errors.Is(err, syscall.EACCES) // the latter on SMB
		if !isHeld {                                                                    // some cluster file systems have no locks
			return func() { f.Close() }, nil
		}
		if attempt == 0 {
			s.Note("waiting for another command that uses %s", dir)
		}

		if !wake.After(ctx, 100*time.Millisecond) {
			f.Close()
			return nil, context.Cause(ctx)
		}
	}
}

// versionOf names a file's version by its headers, or returns "". It prefers the date, because the servers behind one
// name may disagree on the ETag.
func versionOf(v sitefetch.Validator) string {
	stamp := cmp.Or(v.LastModified, v.ETag)
	if stamp == "" {
		return ""
	}
	return shortHash(fmt.Sprint(stamp, " ", v.Size))
}

func shortHash(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }

// otherVersions returns the folders beside the one that holds a file.
func otherVersions(local string) (dirs []string) {
	parent, own := filepath.Split(filepath.Dir(local))
	entries, _ := os.ReadDir(parent) // it is missing before the first download
	for _, entry := range entries {
		if entry.IsDir() && entry.Name() != own {
			dirs = append(dirs, filepath.Join(parent, entry.Name()))
		}
	}
	return dirs
}
