package origin

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/workahead"
)

const (
	// sendFrom is the body size at which streaming starts. A shorter response gets a Content-Length and a strong ETag.
	sendFrom = 1 << 20
	// sendAfter is the time after which streaming starts, whatever the size. Under load, a slow response is therefore
	// sent instead of failing at Config.Timeout.
	sendAfter = 5 * time.Second
	// chunkSize is how much of a streamed body is sent at once.
	chunkSize = 64 << 10
	// longCost is the memory reserved for a streamed response: its buffer, database rows and compression state.
	longCost = 4 << 20
	// coderCost is the memory reserved for compressing a stream of known length.
	coderCost = 2 << 20
)

// delivery sends a body while it is rendered. It releases its permit while it waits for the client.
type delivery struct {
	cfg       *Config
	admission *admission
	w         http.ResponseWriter
	r         *http.Request
	s         *state
	call      ensembl.Call
	result    *result
	permit    *permit
	ctx       context.Context // cancelled with the request, or if the header is not sent in time
	since     time.Time       // when rendering started
	late      *time.Timer
	buf       bytes.Buffer
	coded     io.WriteCloser // nil until the header is sent
	slow      bool           // rendering has taken sendAfter, so no rows may wait in the compressor
	mayLack   bool           // the rest of the body may need a database that a replica lacks
}

var (
	// errBodyNotNeeded stops rendering for a HEAD or 304 response.
	errBodyNotNeeded = errors.New("the response needs no body")
	// errMayLack stops rendering before the header of a response that might have to be aborted.
	errMayLack = errors.New("the response may need an absent database")
	// errClient marks a failed write to the client.
	errClient = errors.New("cannot write to the client")
)

// deliver renders the body of res. It leaves a body of up to sendFrom bytes in res.body. It sends a longer body itself
// and sets res.begun.
func (d *dispatcher) deliver(
	w http.ResponseWriter, r *http.Request, s *state, call ensembl.Call, res *result, p *permit,
) error {
	ctx, cancel := context.WithCancelCause(r.Context())
	defer cancel(nil)
	out := &delivery{cfg: d.cfg, admission: d.admission, w: w, r: r, s: s, call: call, result: res, permit: p, ctx: ctx,
		since: time.Now()}
	out.late = time.AfterFunc(d.cfg.Timeout, func() { cancel(context.DeadlineExceeded) })
	defer out.late.Stop()

	if s.lacksDatabases() {
		sure, absent := checkDeclaredReads(d.endpoints[call.Endpoint.ID], call)
		out.mayLack = !sure || absent != nil
	}

	// The exports check their groups of tables themselves.
	isExport := call.Endpoint.IsTable() || call.Endpoint.Path == martquery.QueryPath
	out.mayLack = out.mayLack || (!isExport && len(coverage.Incomplete(call)) > 0)

	// Other modules may pass functions to genetable that must stay on their own goroutine.
	if isExport {
		out.ctx = workahead.WithIdleCores(ctx, d.admission.newIdleCores().count)
	}

	err := out.render()
	if err == nil && out.coded != nil {
		err = out.end()
	}
	switch {
	case errors.Is(err, errBodyNotNeeded):
		return nil
	case err != nil && errors.Is(context.Cause(ctx), context.DeadlineExceeded):
		return context.DeadlineExceeded
	}
	res.body = out.buf.Bytes()

	// Free the memory while the body is sent.
	res.Value = nil
	res.Series = nil
	res.Stream = nil
	return err
}

// render writes the body to d. If a long body may need an absent database or a deferred table, render first computes it
// without sending it, because a response that has begun cannot become an error.
func (d *delivery) render() error {
	err := render.Write(d.ctx, d, d.call.Request, d.result.Answer)
	if !errors.Is(err, errMayLack) {
		return err
	}

	d.buf.Reset()
	d.mayLack = false

	err = render.Write(d.ctx, io.Discard, d.call.Request, d.result.Answer)
	if err := preferAbsence(d.ctx, err); err != nil {
		return err
	}
	return render.Write(d.ctx, d, d.call.Request, d.result.Answer)
}

func (d *delivery) Write(p []byte) (int, error) {
	d.buf.Write(p)
	most := sendFrom
	switch {
	case d.coded != nil:
		most = chunkSize
	case time.Since(d.since) > sendAfter:
		most, d.slow = 0, true
	}
	if d.buf.Len() <= most {
		return len(p), nil
	}
	if d.mayLack {
		return 0, errMayLack
	}

	d.permit.leave()
	if err := d.send(); err != nil {
		return 0, err
	}
	return len(p), d.permit.take(d.ctx)
}

// send writes the buffer to the client. The first call also sends the header.
func (d *delivery) send() error {
	if err := genomedb.AbsenceIn(d.ctx); err != nil {
		return err
	}

	if d.coded == nil {
		if err := d.begin(); err != nil {
			return err
		}
	}
	_, err := d.coded.Write(d.buf.Bytes())
	if err == nil && d.slow {
		err = flush(d.coded, http.NewResponseController(d.w))
	}

	d.buf.Reset()
	if d.buf.Cap() > 8*chunkSize {
		d.buf = bytes.Buffer{}
	}
	if err != nil {
		return errors.Join(errClient, err)
	}
	return nil
}

func (d *delivery) begin() error {
	var err error
	if d.result.reserved, err = d.admission.reserve(d.ctx, budget.Response, longCost); err != nil {
		return err
	}
	if !d.late.Stop() {
		return context.DeadlineExceeded
	}
	d.result.begun = true
	setSuccessHeaders(d.w, d.s, d.call.Request, d.result.Answer, d.tag())
	w := deadlineWriter{d.w, http.NewResponseController(d.w)}
	var done bool
	d.coded, done = respond.BeginCoded(w, d.r, respond.Source{Status: http.StatusOK}, nil, respond.Options{})
	if done {
		return errBodyNotNeeded
	}
	return nil
}

// end sends the rest of the body.
func (d *delivery) end() error {
	d.permit.leave()
	if err := d.send(); err != nil {
		return err
	}
	if err := d.coded.Close(); err != nil {
		return errors.Join(errClient, err)
	}
	return nil
}

// tag returns a weak ETag for a streamed response: a hash of the data's fingerprint, the build and the request.
func (d *delivery) tag() string {
	sum := sha256.New()
	req := d.call.Request
	body, _ := json.Marshal(d.call.Body) // the body was parsed from JSON

	data := d.s.catalogue.Fingerprints[d.s.scope(req, d.result.Tags)]
	if !d.s.genome.FingerprintsCoverRows() {
		data += d.s.genome.Edition()
	}

	for _, part := range []string{d.s.index.Hash(req.Endpoint), data, build(), d.cfg.GFF3Source, req.Endpoint.ID,
		req.Format, req.Callback, req.Root + req.Target(), string(body)} {
		sum.Write([]byte(part))
		sum.Write([]byte{0})
	}
	return `W/"` + hex.EncodeToString(sum.Sum(nil)[:16]) + `"`
}

// build identifies this build of the program. Another build may render different bytes.
var build = sync.OnceValue(func() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	return info.String()
})

// writeStream generates a stream of known length a second time and sends it.
func (d *dispatcher) writeStream(w http.ResponseWriter, r *http.Request, s *state, req apispec.Request, res result) {
	setSuccessHeaders(w, s, req, res.Answer, res.tag)
	w.Header().Set("Content-Length", strconv.FormatInt(res.Stream.Length, 10))

	client := deadlineWriter{w, http.NewResponseController(w)}
	body, done := respond.BeginCoded(client, r, respond.Source{Status: http.StatusOK}, nil, respond.Options{})
	if done {
		return
	}

	// Config.Timeout does not apply here, because the client sets the pace.
	err := res.Stream.Write(r.Context(), body)
	if err == nil {
		err = body.Close()
	}
	if err != nil {
		d.cfg.Logger.Debug("response aborted", "endpoint", req.Endpoint.ID, "err", causeOf(err))
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	}
}

// flush sends what has been written to a body from [respond.BeginCoded].
func flush(body io.Writer, connection *http.ResponseController) error {
	if f, ok := body.(interface{ Flush() error }); ok {
		if err := f.Flush(); err != nil {
			return err
		}
	}

	if err := connection.Flush(); !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return nil
}

// deadlineWriter renews the write deadline for each chunk of a long response.
type deadlineWriter struct {
	http.ResponseWriter
	c *http.ResponseController
}

// Unwrap lets http.ResponseController reach the connection.
func (w deadlineWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w deadlineWriter) Write(b []byte) (written int, err error) {
	for part := range slices.Chunk(b, chunkSize) {
		_ = w.c.SetWriteDeadline(time.Now().Add(writeTimeout)) // not every writer supports deadlines
		n, err := w.ResponseWriter.Write(part)
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}
