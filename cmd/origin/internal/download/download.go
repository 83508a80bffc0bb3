// Package download loads Ensembl's data while a request of "origin run --download" waits for it.
//
// A run only adds to a folder, tries each load once, and stays within its limit. Each load is a child process, which
// takes turns with those of other runs.
package download

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/cmd/origin/internal/display"
	"mirrornet/pkg/advice"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/genomedb/folder"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/genomedb/load/site"
	"mirrornet/pkg/redact"
)

// The kinds that are downloaded.
const (
	core          = "core"
	homologies    = "homologies"
	ontology      = "ontology"
	otherFeatures = "otherfeatures"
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
	abandoned  atomic.Bool  // a request has not waited for its load
	sites      sync.Map     // *site.Patience by host
	folders    sync.Map     // has the paths of those that needed a load

	mu       sync.Mutex
	tasks    map[taskKey]*task
	listings map[listingKey]func() ([]string, error)
	notes    []string // for the summary
}

// A task is the one attempt to give a folder a kind of data.
type task struct {
	subject string // what the first request has lacked
	done    chan struct{}
	err     error
}

type taskKey struct{ dir, kind, owners, groups string }

// New contacts no site, and writes no file. The caller calls [Run.Finish].
func New(cfg Config) *Run {
	r := &Run{Config: cfg, command: "origin run", tasks: map[taskKey]*task{},
		listings: map[listingKey]func() ([]string, error){}}
	r.ctx, r.stop = context.WithCancel(context.Background())
	return r
}

// Supply returns when a folder serves what the site has of some needs. The loads go on if ctx ends. A need
// without species stands for the rest of all incomplete ones.
func (r *Run) Supply(ctx context.Context, f *Folder, p apispec.Promise, needs []advice.Need) (err error) {
	var tasks []*task
	for _, need := range needs {
		if len(need.Species) == 0 {
			for _, c := range load.IncompleteIn(ctx, f.Dir) {
				tasks = append(tasks, r.start(f, p, core, []string{c.Species}, c.Lacks))
			}
		}

		for _, kind := range need.Kinds {
			for _, owners := range ownersByLoad(kind, need.Species) {
				tasks = append(tasks, r.start(f, p, kind, owners, need.Groups))
			}
		}
	}

	for _, t := range tasks {
		select {
		case <-t.done:
			err = cmp.Or(err, t.err)
		case <-ctx.Done():
			r.abandoned.Store(true)
			return ctx.Err()
		}
	}
	return err
}

// ownersByLoad divides a need into loads. It returns none for a kind that is never downloaded.
func ownersByLoad(kind string, species []string) [][]string {
	switch kind {
	case core, otherFeatures:
		return slices.Collect(slices.Chunk(species, 1))
	case homologies:
		return [][]string{species}
	case ontology:
		return [][]string{{"multi"}}
	}
	return nil
}

// start returns the task for some data, which it begins unless an earlier request has.
func (r *Run) start(f *Folder, p apispec.Promise, kind string, owners, groups []string) *task {
	r.mu.Lock()
	defer r.mu.Unlock()

	o := order{Dir: f.Dir, Kind: kind, Owners: owners}
	if kind == core {
		o.Groups = append([]string{"genes"}, groups...)
	}

	subject := o.subject()
	if !f.InCache { // the user's folder gets whole species
		o.Groups = nil
	}

	key := taskKey{f.Dir, kind, strings.Join(slices.Sorted(slices.Values(owners)), ","), strings.Join(o.Groups, ",")}
	if t := r.tasks[key]; t != nil {
		return t
	}

	t := &task{subject: subject, done: make(chan struct{})}
	r.tasks[key] = t

	go func() {
		defer close(t.done)

		err := r.add(f, p, o, subject)
		if err == nil {
			err = f.Refresh(r.ctx)
		}
		if err != nil {
			t.err = errors.New(redact.Text(err.Error()))
			r.note(err.Error())
		}
	}()
	return t
}

// add loads what the folder lacks. Data that does not exist is no error, so the request gets the origin's own answer.
func (r *Run) add(f *Folder, p apispec.Promise, o order, subject string) error {
	kind, owners := o.Kind, o.Owners
	lacking, err := load.LackingGroups(r.ctx, f.Dir, kind, owners, o.Groups)
	if err != nil || len(lacking) == 0 {
		return err
	}

	if f.Release < firstRelease {
		return fmt.Errorf("release %d is not downloaded, because dumps before release %d cannot be served; "+
			"load its GTF file with --release %[1]d, and name that folder with --db", f.Release, firstRelease)
	}

	edition, isListed := f.Edition, true
	if p.Division != "" {
		edition = Edition{Release: f.Release, Division: p.Division}
	}
	if kind == ontology { // all sites share that of the main one
		edition = Edition{Release: f.Release}
	} else if edition, isListed, err = r.editionWith(owners[0], edition); err != nil {
		return fmt.Errorf("%s cannot be downloaded, because %w", subject, err)
	}

	switch {
	case !isListed:
		r.note(fmt.Sprintf("%s cannot be downloaded, because %s does not have it", owners[0], edition.address(r.From)))
		return nil
	case owners[0] == human && !p.FitsHuman(edition.HumanAssembly()):
		r.note(fmt.Sprintf("human is not added to %s, because %s has %s and the command expects %s; leave out --db",
			f.Dir, edition, edition.HumanAssembly(), p.HumanAssembly()))
		return nil
	}

	r.turn.Lock()
	defer r.turn.Unlock()

	r.folders.Store(f.Dir, true)
	o.From, o.Release = edition.address(r.From).String(), edition.Release
	o.Owners, o.Limit = lacking, r.Limit-r.downloaded.Load()
	return r.load(f, edition, o)
}

// Clean deletes the files that additions have replaced. The run must have closed its folders.
func (r *Run) Clean() {
	for dir := range r.folders.Range {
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
	r := New(Config{From: from, Cache: cmp.Or(cache, os.DevNull), Transport: site.NewTransport(nil), Stderr: stderr})
	r.command = "origin load"
	defer context.AfterFunc(ctx, r.stop)()

	e, _, err := r.editionWith(species, e)
	return e.address(from).String(), err
}

// Finish waits for the loads that the command has left behind. It stops them when ctx ends.
func (r *Run) Finish(ctx context.Context) {
	defer r.stop()
	defer context.AfterFunc(ctx, r.stop)()

	running := r.running()
	if len(running) > 0 && ctx.Err() == nil {
		var subjects []string
		for _, t := range running {
			subjects = append(subjects, t.subject)
		}

		slices.Sort(subjects)
		r.say("the command has ended, but origin run goes on trying to get %s for the next run; Ctrl-C stops it",
			strings.Join(subjects, " and "))
	}

	for _, t := range running {
		r.abandoned.Store(true)
		<-t.done
	}
}

func (r *Run) running() (tasks []*task) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, t := range r.tasks {
		select {
		case <-t.done:
		default:
			tasks = append(tasks, t)
		}
	}
	return tasks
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
