package load

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

// listedFolder is a folder on a site, or a local one.
type listedFolder struct {
	at string // URL or path
	sitefetch.Listing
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
	listing, final, err := l.site.List(ctx, address)
	if err != nil {
		return listedFolder{}, err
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

// fileAt returns the file at a URL or path.
func fileAt(at, name string) (file, error) {
	if !isSite(at) {
		return file{name: name, path: at}, nil
	}

	address, err := parseURL(at)
	return file{name: name, from: address}, err
}

// describeFile returns the file at a URL or path, with its size and its stamp.
func (l *loader) describeFile(ctx context.Context, at, name string) (file, error) {
	f, err := fileAt(at, name)
	if err != nil {
		return f, err
	}

	if f.from != nil {
		err = f.setVersion(ctx, l.site)
		return f, err
	}

	info, err := os.Stat(at)
	if err != nil {
		return f, err
	}
	f.size = info.Size()
	return f, nil
}

// readSums returns the checksums in a folder's lists. Of a file that is in both, it takes the MD5.
func (l *loader) readSums(ctx context.Context, dir listedFolder) (map[string]sitefetch.Checksum, error) {
	all := map[string]sitefetch.Checksum{}

	for _, name := range []string{"CHECKSUMS", "MD5SUM"} {
		if !slices.Contains(dir.Files, name) {
			continue
		}

		list, err := fileAt(dir.child(name), name)
		if err != nil {
			return nil, err
		}
		text, err := l.readSmallFile(ctx, list)
		if err != nil {
			return nil, err
		}

		sums, skipped, err := parseSums(list, text)
		if err != nil {
			return nil, err
		}
		if skipped != "" {
			l.note("%s", skipped)
		}
		maps.Copy(all, sums)
	}
	return all, nil
}

// parseSums parses a list of checksums. The user cannot correct a site's list, so its odd lines are skipped, and a note
// counts them.
func parseSums(list file, text []byte) (sums map[string]sitefetch.Checksum, note string, err error) {
	sums, odd := sitefetch.ParseSums(list.name, text)

	switch {
	case len(odd) == 0:
		return sums, "", nil
	case list.from == nil:
		return nil, "", &mysqldump.Error{File: list.place(), Line: odd[0].Line, Err: odd[0].Err}
	}
	return sums, fmt.Sprintf("%s: skipped %s, so a file may not be verified; the first is %v", list.place(),
		words.Count(len(odd), "odd line"), odd[0]), nil
}

func (l *loader) readSmallFile(ctx context.Context, f file) ([]byte, error) {
	if f.from == nil {
		return os.ReadFile(f.path)
	}

	text, _, err := l.site.Get(ctx, f.from, maxSums)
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
