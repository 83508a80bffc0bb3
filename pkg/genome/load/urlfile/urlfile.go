// Package urlfile downloads the input files that a load gets as URLs.
//
// A download has a folder of its own, below which it has the URL's path. The loader learns from the names of files and
// folders, as it does for the user's own. A download stays if the load fails, so that the next one need not fetch it.
package urlfile

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
)

// Is reports whether a user has given an http or https URL in place of a path.
func Is(given string) bool {
	scheme, _, found := strings.Cut(strings.ToLower(given), "://")
	return found && (scheme == "http" || scheme == "https")
}

// Source tells where a download comes from, without the secrets that its URL may have.
type Source struct {
	Host     string
	Path     string // is clean, and ends in the name of the file
	HasQuery bool
	Label    string // the URL for messages
}

// Parse returns the source of a URL for which [Is] is true.
func Parse(given string) (Source, error) {
	at, err := url.Parse(given)
	if err != nil || at.Host == "" {
		return Source{}, fmt.Errorf("%s is no valid URL: write it like https://example.org/calls.vcf.gz",
			redact.URL(given))
	}

	s := Source{Host: strings.ToLower(at.Host), Path: path.Clean("/" + at.Path), HasQuery: at.RawQuery != "",
		Label: redact.URL(given)}
	if s.Path == "/" {
		s.Path = "/download"
	}
	return s, nil
}

// Set holds the downloads of one command. A nil Set has none.
type Set struct {
	Dir    string // gets the downloads
	Client *sitefetch.Client

	files []file
}

type file struct {
	Source
	at      *url.URL
	version sitefetch.Validator
	dir     string // for all downloads of this host and path
	local   string
}

// Add asks for the size of the file at a URL, and returns the path that [Set.Fetch] will give it.
func (s *Set) Add(ctx context.Context, given string) (local string, err error) {
	var f file
	f.Source, err = Parse(given)
	if err != nil {
		return "", err
	}
	f.at, _ = url.Parse(given) // Parse has checked it

	// A signed URL has a new query each time. Sharing the folder lets the load that succeeds delete the failed ones.
	f.dir = filepath.Join(s.Dir, "url-"+shortHash(f.Host+f.Path))
	f.local = filepath.Join(f.dir, f.Path)
	if f.HasQuery {
		f.local = filepath.Join(f.dir, shortHash(f.at.RawQuery), f.Path)
	}

	if _, isRepeated := s.Sources()[f.local]; isRepeated {
		return f.local, nil
	}

	f.version, err = s.Client.Version(ctx, f.at)
	s.files = append(s.files, f)
	return f.local, err
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:6])
}

func (s *Set) all() []file {
	if s == nil {
		return nil
	}
	return s.files
}

// Sources returns the source of each download, by its path.
func (s *Set) Sources() map[string]Source {
	sources := map[string]Source{}
	for _, f := range s.all() {
		sources[f.local] = f.Source
	}
	return sources
}

// Sizes returns the size of each download, by its path. It is -1 if the server does not state it.
func (s *Set) Sizes() map[string]int64 {
	sizes := map[string]int64{}
	for _, f := range s.all() {
		sizes[f.local] = f.version.Size
	}
	return sizes
}

// Missing returns the bytes that are still to fetch, if the files that an earlier load has left are current.
func (s *Set) Missing() (bytes int64) {
	for _, f := range s.all() {
		bytes += max(0, f.version.Size-sitefetch.OnDisk(f.local))
	}
	return bytes
}

// Fetch downloads the files. report gets the present step, and the bytes of all files so far.
func (s *Set) Fetch(ctx context.Context, report func(doing string, done int64)) error {
	var done int64

	for _, f := range s.all() {
		if err := sharing.MkdirAll(filepath.Dir(f.local)); err != nil {
			return err
		}

		err := s.Client.FetchVersion(ctx, f.at, f.local, f.version, func(doing string, onDisk int64) {
			report(path.Base(f.Path)+"  "+doing, done+onDisk)
		})
		if err != nil {
			return err
		}
		done += sitefetch.OnDisk(f.local)
	}
	return nil
}

// Remove deletes the downloads.
func (s *Set) Remove() (err error) {
	for _, f := range s.all() {
		err = errors.Join(err, os.RemoveAll(f.dir))
		os.Remove(s.Dir) // fails unless it is empty
	}
	return err
}
