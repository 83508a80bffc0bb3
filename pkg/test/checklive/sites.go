package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/organismsite"
	"mirrornet/pkg/test/checklive/assume"
	"mirrornet/pkg/transport/sitefetch"
)

// yeastGenome is the one that the manual downloads.
const yeastGenome = "GCA_000146045.2"

// A knownSite is one of Ensembl's sites, with the manual's uses of it.
type knownSite struct {
	name  string // of its flag
	holds string
	check func(context.Context, visit)
}

// sites are checked in this order. Those of dumps follow the genomes, because a changed layout makes the loader search
// many folders, which can use up the requests. The REST server follows them all, because a slow one uses up the time.
var sites = []knownSite{
	{"genomes", "the folder with " + organismsite.IndexName, func(ctx context.Context, v visit) {
		genomes := organismsite.Site{URL: v.at, Client: v.client,
			Progress: func(load.Progress) {}, Note: func(string, ...any) {}}
		genomes.Probe(ctx, yeastGenome, v.report)
	}},

	{"dumps", "the folder with the main site's releases", func(ctx context.Context, v visit) {
		isFound := v.load(ctx, "human,mouse", "core,ontology")
		v.load(ctx, "human", "homologies")
		v.load(ctx, "yeast", "core")
		v.load(ctx, "human", "variation")
		v.xrefTable(ctx)

		if isFound {
			v.speciesList(ctx, v.release, "homo_sapiens")
			v.speciesList(ctx, oldestArchive, "homo_sapiens")
			v.speciesList(ctx, linkedArchive, "homo_sapiens")
			v.homologyList(ctx, linkedArchive)
		}
	}},

	{"plants", "the folder with the releases of plants", func(ctx context.Context, v visit) {
		isFound := v.load(ctx, "arabidopsis_thaliana", "core")
		v.load(ctx, "arabidopsis_thaliana", "homologies")

		if isFound {
			v.speciesList(ctx, v.release-genomesLag, "arabidopsis_thaliana")
		}
	}},

	{"grch37", "the folder with the releases for GRCh37", func(ctx context.Context, v visit) {
		isFound := v.load(ctx, "human", "core")

		if isFound {
			v.speciesList(ctx, v.release, "homo_sapiens")
			v.homologyList(ctx, v.release)
		}
	}},

	{"rest", "the REST server that a mirror asks", func(ctx context.Context, v visit) {
		server := assume.Server{Client: v.client.HTTP, URL: v.at, Report: v.report}
		server.Check(ctx)
	}},

	{"archives", "the folder with releases 75 to 116, for a separate run", archives},
}

// visit is the check of one site.
type visit struct {
	at      *url.URL
	release int
	client  *sitefetch.Client
	report  reporter
}

func (s knownSite) visit(ctx context.Context, at *url.URL, release int, sender *courtesy, report reporter) {
	ranges := &rangeWatcher{next: sender}
	client := &sitefetch.Client{HTTP: &http.Client{Transport: ranges}, Tries: 1}

	s.check(ctx, visit{at, release, client, report})

	if ranges.last != nil {
		seen, err := ranges.resume(ctx)
		report("an interrupted download can resume", seen, err)
	}
}

// load checks the command origin load --from with these --species and --kinds, into a data folder. It reports whether
// the listings lead to that data.
// Of a file over 64 KiB, only the size is verified, and only if its checksum states one.
func (v visit) load(ctx context.Context, species, kinds string) (isFound bool) {
	report := func(claim, seen string, err error) {
		isFound = isFound || err == nil // all other assumptions build on that one
		v.report(claim, seen, err)
	}

	load.Probe(ctx, load.Config{
		From:    v.at.String(),
		DB:      "data/",
		Release: v.release,
		Species: strings.Split(species, ","),
		Kinds:   strings.Split(kinds, ","),
		Site:    v.client,
	}, report)
	return isFound
}

// xrefTable checks a table that users download for origin load --xrefs.
func (v visit) xrefTable(ctx context.Context) {
	table, err := v.findFile(ctx, fmt.Sprintf("release-%d/tsv/homo_sapiens/", v.release), ".entrez.tsv.gz")
	v.report("tsv/homo_sapiens has a table of cross-references", "", err)

	if err == nil {
		load.ProbeFile(ctx, v.client.HTTP, table, "xrefs", sitefetch.Checksum{}, v.report)
	}
}

func (v visit) findFile(ctx context.Context, folder, suffix string) (*url.URL, error) {
	listing, at, err := v.client.List(ctx, v.at.JoinPath(folder))
	if err != nil {
		return nil, err
	}

	i := slices.IndexFunc(listing.Files, func(name string) bool { return strings.HasSuffix(name, suffix) })
	if i < 0 {
		return nil, fmt.Errorf("%s lists no file that ends with %s", at, suffix)
	}
	return at.JoinPath(listing.Files[i]), nil
}

// rangeWatcher notes whether a site's responses to ranges would let a download resume.
type rangeWatcher struct {
	next   *courtesy
	last   *http.Request // for a range
	header http.Header   // of its response
	fault  error         // the first
}

func (w *rangeWatcher) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := w.next.RoundTrip(req)
	if err != nil || req.Header.Get("Range") == "" || resp.StatusCode/100 != 2 || w.fault != nil {
		return resp, err
	}
	w.last, w.header = req, resp.Header

	hasValidator := resp.Header.Get("Last-Modified") != "" || strings.HasPrefix(resp.Header.Get("ETag"), `"`)
	switch {
	case resp.StatusCode != http.StatusPartialContent:
		w.fault = fmt.Errorf("%s: expected status 206 for a range, got %d", req.URL.Redacted(), resp.StatusCode)
	case !hasValidator:
		w.fault = fmt.Errorf("%s has neither Last-Modified nor a strong ETag", req.URL.Redacted())
	}
	return resp, nil
}

// resume asks for the last range again, with the If-Range that the loader would send. It uses a new connection, which
// may lead to another of the site's machines.
// The check fails if the site sends the whole file or another ETag.
func (w *rangeWatcher) resume(ctx context.Context) (seen string, err error) {
	if w.fault != nil {
		return "", w.fault
	}

	etag := w.header.Get("ETag")
	validator, seen := etag, "by its ETag"
	if !strings.HasPrefix(etag, `"`) {
		validator, seen = w.header.Get("Last-Modified"), "only by its date, without a strong ETag"
	}

	req := w.last.Clone(ctx)
	req.Header.Set("If-Range", validator)
	w.next.disconnect()

	resp, err := w.next.RoundTrip(req)
	if err != nil {
		return "", err
	}
	resp.Body.Close()

	switch again := resp.Header.Get("ETag"); {
	case resp.StatusCode != http.StatusPartialContent:
		return "", fmt.Errorf("%s: expected status 206 for a range with If-Range: %s, got %d", req.URL.Redacted(),
			validator, resp.StatusCode)
	case again != etag:
		return "", fmt.Errorf("%s had the ETag %s, and then %s", req.URL.Redacted(), etag, again)
	}
	return seen, nil
}
