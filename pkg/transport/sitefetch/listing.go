package sitefetch

import (
	"context"
	"errors"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// maxNames limits the entries of one folder. A release of all Ensembl genomes has a few thousand.
const maxNames = 50_000

// maxListing limits the size of a listing.
const maxListing = 16 << 20

// Listing holds the distinct names in a folder.
type Listing struct {
	Folders []string
	Files   []string
}

// link matches link targets, quoted or not.
var link = regexp.MustCompile(`(?is)<a\b[^>]*?\bhref\s*=\s*("[^"]*"|'[^']*'|[^\s>"']+)`)

// List returns the listing of a folder, and its URL after redirects.
func (c *Client) List(ctx context.Context, at *url.URL) (l Listing, final *url.URL, err error) {
	page, final, err := c.Get(ctx, at, maxListing)
	if err != nil {
		return l, nil, err
	}
	if l, err = ParseListing(final, page); err != nil {
		return l, nil, fmt.Errorf("%s: %w", at, err)
	}
	return l, final, nil
}

// ParseListing parses the HTML index of the folder at base. It keeps only links to direct children, and so skips
// parents, other sites and sort links.
func ParseListing(base *url.URL, page []byte) (Listing, error) {
	var l Listing
	if len(page) > maxListing {
		return l, fmt.Errorf("the listing has more than %d MiB", maxListing>>20)
	}
	seen := map[string]bool{}
	for _, m := range link.FindAllSubmatch(page, -1) {
		name, folder := child(base, html.UnescapeString(strings.Trim(string(m[1]), `"'`)))
		if name == "" || seen[name] {
			continue
		}
		seen[name] = true
		if len(seen) > maxNames {
			return Listing{}, fmt.Errorf("the listing has more than %d names", maxNames)
		}
		if folder {
			l.Folders = append(l.Folders, name)
		} else {
			l.Files = append(l.Files, name)
		}
	}
	if len(seen) == 0 {
		return l, errors.New("not a folder listing: the page has no links to files or subfolders")
	}
	slices.Sort(l.Folders)
	slices.Sort(l.Files)
	return l, nil
}

// child returns the name of the direct child of base that href points to, or "".
func child(base *url.URL, href string) (name string, folder bool) {
	href = strings.TrimSpace(href)
	ref, err := url.Parse(href)
	if err != nil || ref.RawQuery != "" || ref.ForceQuery || ref.Fragment != "" {
		return "", false
	}
	to := base.ResolveReference(ref)
	dir := base.EscapedPath()
	rest, ok := strings.CutPrefix(to.EscapedPath(), dir[:strings.LastIndexByte(dir, '/')+1])
	if !ok || to.Scheme != base.Scheme || to.Host != base.Host {
		return "", false
	}
	rest, folder = strings.CutSuffix(rest, "/")
	name, err = url.PathUnescape(rest)
	if err != nil || !plainName(name) {
		return "", false
	}
	return name, folder
}

// plainName reports whether name is safe to use as a file name.
func plainName(name string) bool {
	return name != "" && name[0] != '.' && len(name) <= 255 && !strings.ContainsFunc(name, func(r rune) bool {
		return r <= ' ' || r >= 0x7f || strings.ContainsRune(`/\<>:"|?*%`, r)
	})
}
