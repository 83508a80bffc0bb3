package autoload

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/apispec"
)

// A wait is that of one request for its loads.
type wait struct {
	isAnswered func() bool // see [Demand]
	completion *completion // follows if the client gives up for good; may be nil
}

// A completion loads the rest of the species that a client has used, after that client has given up on a load. Its time
// limit would otherwise cost it one more run for each further kind of request.
type completion struct {
	folder  *Folder
	promise apispec.Promise
	species []string
	after   []*task // the loads that the client has waited for
}

// noteWait records that a client begins to wait. The caller withdraws the record if the client stays.
func (r *Run) noteWait(f *Folder, d Demand, awaited []*task) (withdraw func()) {
	// Each request repeats the demand for a load that has failed, and does not wait.
	if !slices.ContainsFunc(awaited, (*task).isRunning) {
		return func() {}
	}

	w := &wait{isAnswered: d.IsAnswered, completion: r.planCompletion(f, d, awaited)}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.waits = append(r.waits, w)

	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.waits = slices.DeleteFunc(r.waits, func(other *wait) bool { return other == w })
	}
}

// planCompletion returns nil if none is due.
func (r *Run) planCompletion(f *Folder, d Demand, awaited []*task) *completion {
	c := &completion{folder: f, promise: d.Promise, species: slices.Clone(d.Used), after: awaited}
	for _, need := range d.Needs {
		// Optional exons are those of a species that was only searched.
		if !d.IsOptional || need.Groups == nil {
			c.species = append(c.species, need.Species...)
		}
	}

	// This is the script's first load. Many scripts need no other, and a whole species is many times as large.
	if len(r.loadedAmong(f, c.species)) == 0 {
		return nil
	}
	return c
}

// loadedAmong returns those names whose genes a folder has. A folder that cannot be read has none.
func (r *Run) loadedAmong(f *Folder, names []string) []string {
	lacking, err := load.LackingGroups(r.ctx, f.Dir, core, names, []string{genesGroup})
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(lacking, name) })
}

// Finish waits for the loads that the command has left behind, and for their completions. It stops them when ctx ends.
func (r *Run) Finish(ctx context.Context) {
	defer r.stop()
	defer context.AfterFunc(ctx, r.stop)()
	r.hasEnded.Store(true)

	r.mu.Lock()
	waits := slices.Clone(r.waits)
	running := slices.DeleteFunc(slices.Collect(maps.Values(r.tasks)), func(t *task) bool { return !t.isRunning() })
	r.mu.Unlock()

	var completions []*completion
	for _, w := range waits {
		// The client has only repeated its request, as many do after their time limit.
		if w.isAnswered != nil && w.isAnswered() {
			continue
		}

		r.abandoned.Store(true)
		if w.completion != nil {
			completions = append(completions, w.completion)
		}
	}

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
		<-t.done
	}
	r.complete(ctx, completions)
}

// complete carries out completions whose loads have all ended.
func (r *Run) complete(ctx context.Context, completions []*completion) {
	isCompleted := map[string]bool{}

	for _, c := range completions {
		// The site, the disk or the limit would fail the further loads too.
		if slices.ContainsFunc(c.after, func(t *task) bool { return t.err != nil }) {
			continue
		}

		for _, species := range r.loadedAmong(c.folder, c.species) {
			key := filepath.Join(c.folder.Dir, species)
			if ctx.Err() == nil && !isCompleted[key] {
				isCompleted[key] = true
				r.completeSpecies(c.folder, c.promise, species)
			}
		}
	}
}

// completeSpecies loads all that requests about one species can download. Homologies need a second species.
func (r *Run) completeSpecies(f *Folder, p apispec.Promise, species string) {
	r.say("the command does not wait for downloads, so the rest of %s is loaded for the next run; Ctrl-C stops it", species)

	if err := r.add(f, p, order{Dir: f.Dir, Kind: core, Owners: []string{species}}, species); err != nil {
		r.note(err.Error())
		return
	}

	// Many species have no RefSeq transcripts, and no request has asked for these. One that does reports the failure.
	for _, o := range []order{{Kind: otherFeatures, Owners: []string{species}}, {Kind: ontology, Owners: []string{"multi"}}} {
		o.Dir = f.Dir
		_ = r.add(f, p, o, o.subject())
	}
}

func (t *task) isRunning() bool {
	select {
	case <-t.done:
		return false
	default:
		return true
	}
}
