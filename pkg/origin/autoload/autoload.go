// Package autoload loads Ensembl's data while a request of "origin run --download" waits for it.
//
// A run only adds to a folder, tries each load once, and stays within its limit. Each load is a child process, which
// takes turns with those of other runs.
package autoload

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
)

// The kinds that are downloaded.
const (
	core          = "core"
	homologies    = "homologies"
	ontology      = "ontology"
	otherFeatures = "otherfeatures"
)

// The groups of tables that a run names by itself.
const (
	genesGroup     = "genes"
	geneXrefsGroup = "gene-xrefs"
)

// firstRelease is the oldest one whose dumps have all the columns that requests read.
// With older dumps, many requests fail with status 500.
const firstRelease = 75

// Config configures a [Run].
type Config struct {
	From      *url.URL // ends in a slash
	Cache     string
	Limit     int64             // of the bytes of all loads
	Transport http.RoundTripper // reaches the site
	Stderr    io.Writer
	Mirrors   []byte // the argument of each loader's [Connect]
}

// A Run holds the downloads for one command. It is safe for concurrent use.
type Run struct {
	Config
	command string // the name that begins each printed line
	ctx     context.Context
	stop    context.CancelFunc

	turn       sync.Mutex // one load at a time knows what the limit has left
	downloaded atomic.Int64
	overLimit  atomic.Int64 // the bytes of the loads that the limit has refused
	abandoned  atomic.Bool  // the command has ended without an answer that a load was to supply
	hasEnded   atomic.Bool  // the command has ended
	sites      sync.Map     // *sitefetch.Patience by host
	folders    sync.Map     // has the paths of those that needed a load

	mu       sync.Mutex
	tasks    map[taskKey]*task
	listings map[listingKey]func() ([]string, error)
	notes    []string // for the summary
	waits    []*wait
}

// New contacts no site, and writes no file. The caller calls [Run.Finish].
func New(cfg Config) *Run {
	r := &Run{Config: cfg, command: "origin run", tasks: map[taskKey]*task{},
		listings: map[listingKey]func() ([]string, error){}}
	r.ctx, r.stop = context.WithCancel(context.Background())
	return r
}

// Clean deletes the files that additions have replaced. The run must have closed its folders.
func (r *Run) Clean() {
	for dir := range r.folders.Range {
		// The lock would create a folder that no load has made, without the rights that colleagues need.
		if IsNew(dir.(string)) {
			continue
		}

		if writer, err := folder.Lock(dir.(string)); err == nil {
			_, _ = writer.Clean(context.Background(), 0) // the next load tries again
			writer.Close()
		}
	}
}

// SiteOf returns the URL of the release on the one of Ensembl's sites that has a species, or else that of the edition.
func SiteOf(ctx context.Context, species string, e Edition, stderr io.Writer) (string, error) {
	from, _ := url.Parse(DefaultSite)
	cache, _ := CacheDir() // it only keeps the lists of species
	r := New(Config{From: from, Cache: cmp.Or(cache, os.DevNull), Transport: sitefetch.NewTransport(nil), Stderr: stderr})
	r.command = "origin load"
	defer context.AfterFunc(ctx, r.stop)()

	e, _, err := r.editionWith(species, e, true)
	return e.address(from).String(), err
}

// WriteSummary tells what was downloaded, and what to do about the rest. withLimit returns the user's command with
// another limit.
func (r *Run) WriteSummary(withLimit func(size string) string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if n := r.downloaded.Load(); n > 0 {
		r.say("%s downloaded", display.Bytes(n))
	}
	for _, note := range r.notes {
		r.say("%s", note)
	}
	for dir := range r.folders.Range {
		for _, core := range load.IncompleteIn(context.Background(), dir.(string)) {
			r.say("tables are downloaded only when a request needs them, so %s", core)
		}
	}

	if r.abandoned.Load() {
		r.say("the command did not wait for its data, so its results may be incomplete; run it again")
	}
	if n := r.overLimit.Load(); n > 0 {
		const gigabyte = 1e9
		r.say("to allow the download: %s", withLimit(fmt.Sprintf("%dGB", (r.downloaded.Load()+n)/gigabyte+1)))
	}
}

func (r *Run) note(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if !slices.Contains(r.notes, text) {
		r.notes = append(r.notes, text)
	}
}

// say prints a whole line and never redraws it, because the command owns the terminal.
func (r *Run) say(format string, args ...any) {
	fmt.Fprintln(r.Stderr, r.command+":", redact.Text(fmt.Sprintf(format, args...)))
}
