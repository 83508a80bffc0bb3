package autoload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
)

// A Demand is what one request waits for.
type Demand struct {
	Promise    apispec.Promise
	Needs      []advice.Need
	IsOptional bool     // the request can be answered without the data
	Used       []string // the species of the folder's earlier answers, some by an alias
	// IsAnswered, if not nil, reports whether this request, or a client's repetition of it, has been answered since.
	IsAnswered func() bool
}

// A task is the one attempt to give a folder a kind of data.
type task struct {
	subject string // what the first request has lacked
	done    chan struct{}
	err     error
}

type taskKey struct {
	dir, kind, owners, groups string
	isOptional                bool // such a task gives up sooner, so its failure does not count for the others
}

// Supply returns when a folder serves what the site has of a demand. The loads go on if ctx ends.
func (r *Run) Supply(ctx context.Context, f *Folder, d Demand) (err error) {
	var tasks []*task
	for _, need := range d.Needs {
		for _, kind := range need.Kinds {
			for _, owners := range ownersByLoad(kind, need.Species) {
				o := order{Dir: f.Dir, Kind: kind, Owners: owners, IsOptional: d.IsOptional}
				if kind == core {
					o.Groups = append([]string{genesGroup}, need.Groups...)
				}
				tasks = append(tasks, r.start(f, d.Promise, o))
			}
		}
	}

	// The command may end before its client's departure is noticed here, so the wait is noted in advance.
	withdraw := r.noteWait(f, d, tasks)

	for _, t := range tasks {
		select {
		case <-t.done:
			err = cmp.Or(err, t.err)
		case <-ctx.Done():
			return ctx.Err()
		}
	}

	withdraw()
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

// start returns the task for an order, which it begins unless an earlier request has.
func (r *Run) start(f *Folder, p apispec.Promise, o order) *task {
	r.mu.Lock()
	defer r.mu.Unlock()

	subject := o.subject()
	if !f.InCache { // the user's folder gets whole species
		o.Groups = nil
	}

	// Most of BioMart's queries ask for HGNC or Entrez IDs, and a second load would copy and hash the first.
	if o.Groups != nil && !p.REST {
		o.FirstLoadGroups = []string{geneXrefsGroup}
	}

	key := taskKey{dir: f.Dir, kind: o.Kind, owners: strings.Join(slices.Sorted(slices.Values(o.Owners)), ","),
		groups: strings.Join(o.Groups, ","), isOptional: o.IsOptional}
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
	lacking, err := load.LackingGroups(r.ctx, f.Dir, o.Kind, o.Owners, o.Groups)
	if err != nil || len(lacking) == 0 {
		return err
	}

	if f.Release < firstRelease {
		return fmt.Errorf("release %d is not downloaded, because dumps before release %d cannot be served; "+
			"load its GTF file with --release %[1]d, and name that folder with --db", f.Release, firstRelease)
	}

	// This precedes the turn, because the load that has the turn may be waiting for the site.
	if o.IsOptional {
		if err := r.checkSite(f.Edition); err != nil {
			return fmt.Errorf("requests failed or were answered without %s: %w. %s", subject, err, siteRemedy)
		}
	}

	edition, isListed, err := r.editionFor(f, p, o)
	switch {
	case err != nil:
		return fmt.Errorf("%s cannot be downloaded, because %w", subject, err)
	case !isListed:
		r.note(fmt.Sprintf("%s cannot be downloaded, because %s does not have it", o.Owners[0], edition.address(r.From)))
		return nil
	case o.Owners[0] == human && !p.FitsHuman(edition.HumanAssembly()):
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

// editionFor finds the site that has the data of an order.
func (r *Run) editionFor(f *Folder, p apispec.Promise, o order) (e Edition, isListed bool, err error) {
	// All sites share the ontology of the main one.
	if o.Kind == ontology {
		return Edition{Release: f.Release}, true, nil
	}

	first := f.Edition
	if p.Division != "" {
		first = Edition{Release: f.Release, Division: p.Division}
	}
	return r.editionWith(o.Owners[0], first, !o.IsOptional)
}

// optionalWait is how long a site may keep an optional load waiting. Python's httpx gives up after 5 seconds.
const optionalWait = 4 * time.Second

// checkSite fails if an edition's site keeps refusing a request, or cannot be reached.
func (r *Run) checkSite(e Edition) error {
	ctx, giveUp := context.WithCancelCause(r.ctx)
	defer giveUp(nil)

	client := sitefetch.Client{HTTP: &http.Client{Transport: r.Transport}, Tries: briefAttempts, Idle: optionalWait}
	client.Retrying = func(_ string, err error, pause time.Duration) {
		// One failure of a site that is there must not change an answer. Without internet, no request should wait.
		isThere := sitefetch.StatusOf(err) != 0 || errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET)
		if !isThere || pause > optionalWait {
			giveUp(err)
		}
	}

	at := e.address(r.From)
	_, err := client.Head(ctx, at)

	switch status := sitefetch.StatusOf(err); {
	case status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable:
		return fmt.Errorf("%s answers with status %d", at.Host, status)
	case err != nil && status == 0:
		return fmt.Errorf("%s cannot be reached (%s)", at.Host, withoutAdvice(err.Error()))
	}
	return nil // a site may hide this folder, and still have the files
}
