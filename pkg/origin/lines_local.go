package origin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"runtime"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/limit/spool"
)

// Batch is a streamed POST that is answered in this process, on all cores and without HTTP.
type Batch struct {
	Target string // path and query, such as /vep/human/region?hgvs=1
	Format string // media type of the output; the endpoint must stream it
	Local  any    // becomes [ensembl.Call.Local]

	// Memory, if set, is the memory of the process in bytes. A line or header that the output repeats may then take an
	// eighth of it, instead of 1 GiB.
	Memory int64

	// Notify, if set, is told each warning and each line that fails. It is called concurrently.
	Notify func(ensembl.Notice)
	// Progress, if set, is told how many elements were just read. It is called concurrently.
	Progress func(elements int)
}

// maxLocalVerbatim replaces maxVerbatim in a [Batch].
const maxLocalVerbatim = 1 << 30

// verbatimCopies is how many times a line or header may be in memory: read, parsed, written and as garbage.
const verbatimCopies = 8

const (
	// localBuffers is the memory that the workers of a [Batch] share for their output.
	localBuffers = 40 << 20
	// maxLocalScale limits the factor by which its groups are longer than those of a request.
	maxLocalScale = 16
)

// Run writes to out what a server with cfg would respond to the body in. If the batch fails after its first output,
// the last line of out says so.
func (b Batch) Run(ctx context.Context, cfg Config, in io.Reader, out io.Writer) error {
	d, call, err := b.open(cfg)
	if err != nil {
		return err
	}

	ctx, trace := genomedb.WithTrace(ctx) // only absent data matters here
	trace.EndLookups()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	body := spool.New(in, d.spooled) // closing it ends a read that waits for in
	context.AfterFunc(ctx, func() { body.Close() })

	lines, err := readLines(nil, body, call.Endpoint)
	if err != nil {
		return inputError(ctx, err)
	}
	defer lines.release()

	if err := lines.readObject(); err != nil {
		return inputError(ctx, err)
	}
	call.Body, lines.limit = lines.object, maxLocalVerbatim
	if b.Memory > 0 {
		lines.limit, lines.beyondLimit = int(b.Memory/verbatimCopies), "; raise --memory, which allows an eighth of it"
		lines.hugeLine = lines.limit / verbatimCopies
	}

	answers, err := d.endpoints[call.Endpoint.ID].Lines(ctx, call)
	if err != nil {
		return err
	}
	if lines.object != nil {
		lines = &lineReader{given: answers.Given}
	}

	q := newQueue(ctx, d, call.Endpoint.ID, b.counted(answers), lines)
	q.notify = b.Notify
	q.lengthenGroups(min(max(localBuffers/(d.lineWorkers*lineBufferSize), 1), maxLocalScale))
	q.running.Go(q.begin)
	defer func() {
		cancel()
		q.running.Wait()
	}()
	return q.writeTo(out)
}

// open returns a dispatcher without the limits that protect a shared server, and the call of the batch.
func (b Batch) open(cfg Config) (d *dispatcher, call ensembl.Call, err error) {
	workers := 2 * runtime.GOMAXPROCS(0)
	cfg.Workers = 2 * workers
	cfg.Timeout = time.Hour
	cfg.Limits.PostVEP = MaxBody
	cfg.Budget = NewBudget(math.MaxInt64 / 4) // the budget doubles its room
	cfg.setDefaults()

	catalogue, err := Catalogue(cfg)
	if err != nil {
		return nil, call, err
	}
	index, err := apispec.NewIndex(catalogue)
	if err != nil {
		return nil, call, err
	}
	target, err := url.Parse(b.Target)
	if err != nil {
		return nil, call, err
	}

	req, _, ok := index.Resolve(http.MethodPost, target.EscapedPath(), target.RawQuery, http.Header{"Accept": {b.Format}})
	if !ok || !req.Streams() || cfg.Genome == nil {
		return nil, call, fmt.Errorf("origin: POST %s cannot be streamed as %s from a genome", b.Target, b.Format)
	}
	if d, err = newDispatcher(&cfg, catalogue.Endpoints); err != nil {
		return nil, call, err
	}
	d.lineWorkers = workers

	call = cfg.call(cfg.Genome)
	call.Request = req
	call.Notify = b.Notify
	call.Local = b.Local
	return d, call, cmp.Or(checkParams(req), coverage.CheckGroups(d.endpoints[req.Endpoint.ID], call))
}

// counted returns answers that report their progress.
func (b Batch) counted(answers ensembl.Lines) ensembl.Lines {
	if b.Progress == nil {
		return answers
	}

	prepare := answers.Prepare
	answers.Prepare = func(ctx context.Context, lines []ensembl.Line) (ensembl.Group, error) {
		b.Progress(len(lines))
		return prepare(ctx, lines)
	}
	return answers
}

// writeTo writes all results of the queue.
func (q *queue) writeTo(out io.Writer) error {
	for begun := false; ; begun = true {
		var err error
		select {
		case chunk, ok := <-q.out:
			if ok {
				if _, err := out.Write(chunk); err != nil {
					return err
				}
				q.written <- struct{}{}
				continue
			}
			err = q.err
		case <-q.ctx.Done():
			err = q.ctx.Err()
		}

		err = inputError(q.ctx, err)
		if err != nil && begun {
			_, _ = out.Write(lastLine(q.answers.Format, ensembl.BadRequest("%s", err))) // err is the one to report
		}
		return err
	}
}

// inputError words the error of a batch for a file instead of a request.
func inputError(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if e, ok := errors.AsType[bodyError](err); ok {
		return errors.New("the input " + e.fault)
	}
	return err
}
