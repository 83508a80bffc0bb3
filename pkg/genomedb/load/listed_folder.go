package load

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb/load/site"
	"mirrornet/pkg/redact"
)

// listedFolder is a folder on a site, or a local one.
type listedFolder struct {
	at string // URL or path
	site.Listing
}

func (f listedFolder) child(name string) string {
	if isSite(f.at) {
		return strings.TrimSuffix(f.at, "/") + "/" + name
	}
	return filepath.Join(f.at, name)
}

func (l *loader) list(ctx context.Context, at string) (listedFolder, error) {
	if !isSite(at) {
		return listLocal(at)
	}

	address, err := folderURL(at)
	if err != nil {
		return listedFolder{}, err
	}
	page, final, err := l.site.Get(ctx, address, maxPage)
	if err != nil {
		return listedFolder{}, err
	}

	listing, err := site.ParseListing(final, page)
	if err != nil {
		return listedFolder{}, fmt.Errorf("%s: %w", at, err)
	}
	return listedFolder{final.String(), listing}, nil
}

func listLocal(dir string) (listedFolder, error) {
	listed := listedFolder{at: dir}
	entries, err := os.ReadDir(dir)

	for _, e := range entries {
		info, err := os.Stat(listed.child(e.Name())) // follows links
		if err == nil && info.IsDir() {
			listed.Folders = append(listed.Folders, e.Name())
		} else {
			listed.Files = append(listed.Files, e.Name())
		}
	}
	return listed, err
}

// describeFile returns the file at a URL or path, with its size and its stamp.
func (l *loader) describeFile(ctx context.Context, at, name string) (file, error) {
	if !isSite(at) {
		info, err := os.Stat(at)
		if err != nil {
			return file{}, err
		}
		return file{name: name, path: at, size: info.Size()}, nil
	}

	address, err := parseURL(at)
	if err != nil {
		return file{}, err
	}

	f := file{name: name, from: address}
	err = f.setVersion(ctx, l.site)
	return f, err
}

// readSums parses a folder's file of checksums, if it has one.
func readSums[Sum any](ctx context.Context, l *loader, dir listedFolder, name string,
	parse func([]byte) (map[string]Sum, error)) (map[string]Sum, error) {
	if !slices.Contains(dir.Files, name) {
		return nil, nil
	}

	text, err := l.readSmallFile(ctx, dir.child(name))
	if err != nil {
		return nil, err
	}

	sums, err := parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir.child(name), err)
	}
	return sums, nil
}

func (l *loader) readSmallFile(ctx context.Context, at string) ([]byte, error) {
	if !isSite(at) {
		return os.ReadFile(at)
	}

	address, err := parseURL(at)
	if err != nil {
		return nil, err
	}

	text, _, err := l.site.Get(ctx, address, maxSums)
	return text, err
}

// parseURL omits the error of url.Parse, which may quote a part of a password.
func parseURL(text string) (*url.URL, error) {
	address, err := url.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s is not a valid URL; percent-encode special characters", redact.URL(text))
	}
	return address, nil
}
