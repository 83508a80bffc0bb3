package origin

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spool"
)

const (
	// lineWait is how long a client may pause while it sends a batch of lines.
	lineWait = 5 * time.Minute
	// flushAfter is how long the end of a large chunk may stay buffered. The next chunk usually pushes it out sooner.
	flushAfter = 10 * time.Millisecond
	// stuckAfter is how long a write may block before the request body is spooled to disk.
	stuckAfter = time.Second
	// spoolBytes limits the total size of all spool files.
	spoolBytes = 4 << 30
	// zstdWindow is the most memory that the decoder of a request body takes.
	zstdWindow = 9 << 20
)

// headAfter is how long the response header waits for the first line. Until then an error can set the status.
// Only tests change it.
var headAfter = 5 * time.Second

// serveLines responds to a batch of lines while its lines arrive. It sets res.begun when it sends the header.
func (d *dispatcher) serveLines(
	w http.ResponseWriter, r *http.Request, s *state, call ensembl.Call, try *localTry, res *result,
) (err error) {
	c := http.NewResponseController(w)
	_ = c.EnableFullDuplex() // only HTTP/1 needs this
	ctx, cancel := context.WithCancelCause(r.Context())
	defer cancel(nil)
	from := &bodyReader{Reader: r.Body, c: c}
	in := spool.New(from, d.spooled)
	res.after = func() {
		from.drainBody(in.Released())
		if from.err != io.EOF {
			respond.CloseAfter(w)
		}
	}
	defer func() {
		select {
		case <-in.Released():
		default:
			if !res.begun {
				w.Header().Set("Connection", "close") // the unread body must not be parsed as a request
			}
		}
		in.Close()
	}()

	if strings.EqualFold(strings.TrimSpace(r.Header.Get("Content-Encoding")), "zstd") {
		window, err := d.admission.reserve(ctx, budget.Decoder, zstdWindow)
		if err != nil {
			return err
		}
		defer window.Release()
	}

	lines, err := readLines(r.Header, in, call.Endpoint)
	if err != nil {
		return err
	}
	defer lines.release()

	if lines.isObject {
		body, err := d.cfg.bodyReceiver().Receive(ctx, fairqueue.ClientFrom(ctx), lines.in, -1)
		if errors.Is(err, budget.ErrFull) {
			w.Header().Set("Retry-After", "5")
			return unavailable(noMemoryMessage)
		}
		if err != nil {
			return readError(err)
		}
		defer body.Close()

		if lines.object, err = parseRequest(body.Bytes); err != nil {
			return err
		}
	}
	call.Body, call.HasLength = lines.object, r.ContentLength > 0

	try.read(call)
	if err := try.before(ctx, &call); err != nil {
		return err
	}

	endpoint := d.endpoints[call.Endpoint.ID]
	if err := coverage.CheckGroups(endpoint, call); err != nil {
		return err
	}
	if s.lacksDatabases() { // a later line could only abort the response
		if _, err := checkDeclaredReads(endpoint, call); err != nil {
			return err
		}
	}

	answers, err := endpoint.Lines(ctx, call)
	if err != nil {
		return err
	}

	// Any later line may have a RefSeq name, except in a VCF file.
	if call.OnDemand() && !lines.startsVCF() {
		genomedb.TraceOf(ctx).Want(datakind.RefSeqModels)
	}
	if err := try.after(ctx, nil); err != nil {
		return err
	}

	answers = try.explainFailedLines(answers)
	genomedb.TraceOf(ctx).EndLookups()

	if lines.object != nil {
		lines = &lineReader{given: answers.Given}
	}
	if res.reserved, err = d.admission.reserve(ctx, budget.Batch, longCost); err != nil {
		return err
	}

	wide := &wideMemory{ctx: ctx, dispatcher: d}
	defer wide.release()
	lines.limit, lines.widen = maxVerbatim, wide.reserve

	q := newQueue(ctx, d, call.Endpoint.ID, answers, lines)
	q.running.Go(q.begin)
	defer func() {
		cancel(nil)
		in.Close()
		q.running.Wait()
	}()
	out := &lineWriter{label: s.label(call.Request, nil), w: w, r: r, s: s, result: res, in: in, c: c,
		mediaType: call.Format, format: answers.Format, verdict: &q.verdict}
	return out.copy(q)
}

// bodyReader reads a request body and renews the deadlines at each read.
type bodyReader struct {
	io.Reader
	c      *http.ResponseController
	ending atomic.Bool // the response is finished
	err    error       // io.EOF at the end
}

func (b *bodyReader) Read(p []byte) (int, error) {
	_ = b.c.SetReadDeadline(time.Now().Add(lineWait)) // not every writer supports deadlines
	if b.ending.Load() {
		_ = b.c.SetReadDeadline(time.Now().Add(lingerRead))
	}
	n, err := b.Reader.Read(p)
	_ = b.c.SetWriteDeadline(time.Now().Add(writeTimeout)) // a client need not read while it sends
	b.err = err
	if err == io.EOF {
		_ = b.c.SetReadDeadline(time.Time{}) // otherwise the deadline would cancel the request's context
	}
	return n, err
}

const (
	// lingerRead limits each read in linger, and lingerTime all reads together.
	lingerRead = time.Second
	lingerTime = 30 * time.Second
)

// drainBody drains the request body after the response has ended early. Closing a connection with unread data resets
// it, and the client may then lose the response.
func (b *bodyReader) drainBody(released <-chan struct{}) {
	select {
	case <-released:
	default:
		_ = b.c.Flush()
		b.ending.Store(true)
		_ = b.c.SetReadDeadline(time.Now().Add(lingerRead))
		<-released
	}
	if b.err == io.EOF {
		return
	}
	_ = b.c.Flush()
	buf := make([]byte, 32<<10)
	for end := time.Now().Add(lingerTime); b.err == nil && time.Now().Before(end); {
		_ = b.c.SetReadDeadline(time.Now().Add(lingerRead))
		_, b.err = b.Reader.Read(buf)
	}
	_ = b.c.SetReadDeadline(time.Unix(1, 0)) // otherwise net/http waits for more data before it closes
}

// lineWriter sends the response to a batch of lines.
type lineWriter struct {
	w      http.ResponseWriter
	r      *http.Request
	s      *state
	label  label
	result *result
	in     *spool.Spool
	c      *http.ResponseController
	coded  io.WriteCloser // nil until the header is sent

	mediaType string
	format    ensembl.LineFormat // nil for NDJSON
	verdict   *atomic.Pointer[string]
}

// copy sends each chunk from q as soon as it is ready.
func (l *lineWriter) copy(q *queue) error {
	idle := time.NewTimer(headAfter)
	defer idle.Stop()

	for {
		select {
		case chunk, ok := <-q.out:
			if !ok {
				return l.end(q.err)
			}
			if err := l.write(chunk); err != nil {
				return err
			}
			q.written <- struct{}{}
			if len(chunk) >= chunkSize {
				idle.Reset(flushAfter)
				continue
			}
			idle.Stop()
		case <-idle.C:
			if q.awaitsVerdict.Load() { // the header must have it
				idle.Reset(headAfter)
				continue
			}
		case <-q.ctx.Done():
			return context.Cause(q.ctx)
		}

		if err := l.flush(); err != nil {
			return err
		}
	}
}

// lastLine returns the error line that ends an aborted response.
func lastLine(format ensembl.LineFormat, err error) []byte {
	absent, isAbsent := errors.AsType[*genomedb.AbsentError](err)
	unfilled, isUnfilled := errors.AsType[*genomedb.UnfilledError](err)
	refusal, isRefusal := errors.AsType[*ensembl.Error](err)

	message := internalMessage
	switch {
	case isAbsent:
		message = misdirected(absent).Message
	case isUnfilled:
		message = unfinishedImport(unfilled).Message
	case isRefusal:
		message = refusal.Message
	case errors.Is(err, genomedb.ErrUnavailable), errors.Is(err, context.DeadlineExceeded):
		message = "The database cannot be reached at the moment. Send the rest again in a few seconds."
	}

	if format != nil {
		return format.AppendAbort(nil, message)
	}
	b, _ := json.Marshal(render.BodyOf(&ensembl.Error{Message: message})) // encoding a string cannot fail
	return append(b, '\n')
}

// begin writes the response header once.
func (l *lineWriter) begin() {
	if l.coded != nil {
		return
	}
	l.result.begun = true
	head := l.w.Header()
	setCommonHeaders(l.w, l.s)
	l.label.set(head)
	head.Set("Cache-Control", "no-store")
	head.Set("Vary", "Accept, Content-Type")
	head.Set("Content-Type", l.mediaType)
	if verdict := l.verdict.Load(); verdict != nil {
		head.Set(header.Verdict, *verdict)
		head.Add("Access-Control-Expose-Headers", header.Verdict)
	}

	// a POST is never conditional
	l.coded, _ = respond.BeginCoded(l.w, l.r, respond.Source{Status: http.StatusOK}, nil, respond.Options{})
}

// watch calls send. While send blocks, the request body is spooled to disk.
func (l *lineWriter) watch(send func() error) error {
	_ = l.c.SetWriteDeadline(time.Now().Add(writeTimeout)) // not every writer supports deadlines
	stuck := time.AfterFunc(stuckAfter, func() { l.in.Overflow(true) })
	err := send()
	if !stuck.Stop() {
		l.in.Overflow(false)
	}
	if err != nil {
		return errors.Join(errClient, err)
	}
	return nil
}

func (l *lineWriter) write(b []byte) error {
	l.begin()
	return l.watch(func() error {
		_, err := l.coded.Write(b)
		return err
	})
}

func (l *lineWriter) flush() error {
	l.begin()
	return l.watch(func() error { return flush(l.coded, l.c) })
}

// end completes the response if err is nil. Otherwise it returns err, and adds it to a response that has begun.
func (l *lineWriter) end(err error) error {
	if err == nil {
		l.begin()
		return l.watch(l.coded.Close)
	}
	if l.result.begun && l.r.Context().Err() == nil {
		_ = l.write(lastLine(l.format, err))
		_ = l.flush()
	}
	return err
}
