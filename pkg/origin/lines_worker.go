package origin

import (
	"cmp"
	"context"
	"errors"
	"math"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/textfile"
)

// lineBuffers holds output buffers for all batches.
var lineBuffers = sync.Pool{New: func() any { return newLineBuffer(1) }}

func newLineBuffer(scale int) *[]byte {
	return new(make([]byte, 0, scale*lineBufferSize))
}

// worker computes the results of one group at a time.
type worker struct {
	*queue
	group   group
	permit  permit
	timeout *stepTimeout // nil while the worker is paused
	head    []byte       // the start of the response, which goes with the first results
}

// finish ends a call of the module. If that has panicked, it sets *err. It must be deferred.
func (w *worker) finish(err *error) {
	w.pause()
	if v := recover(); v != nil {
		w.cfg.Logger.Error("panic while processing a line", "endpoint", w.endpoint, "panic", redact.Panic(v),
			"stack", string(debug.Stack()))
		*err = errors.New("panic")
	}
}

// readHeader passes the input's header to the module and sets w.head.
func (w *worker) readHeader() (err error) {
	if w.answers.Header == nil {
		return nil
	}
	defer w.finish(&err)

	comments, first, err := w.lines.header()
	if err != nil {
		return err
	}

	// On a busy origin, the wait for a permit can outlast headAfter.
	w.awaitsVerdict.Store(w.answers.AsksForVerdict != nil && w.answers.AsksForVerdict(comments))

	if err := w.step(); err != nil {
		return err
	}
	if w.head, err = w.answers.Header(w.timeout.ctx, comments, first); err != nil {
		return w.timeout.cause(err)
	}
	return nil
}

// process computes and sends the results of the group.
func (w *worker) process() (err error) {
	defer w.finish(&err)

	if err := w.inspect(); err != nil {
		return err
	}

	if err := w.step(); err != nil {
		return err
	}
	prepared, err := w.answers.Prepare(w.timeout.ctx, w.group.lines)
	if err != nil {
		return w.timeout.cause(err)
	}

	buffer := w.buffers.Get().(*[]byte)
	early, err := w.answerEarly(prepared, *buffer)
	if err != nil {
		return err
	}
	if err := w.sendResults(prepared.Append, early); err != nil {
		return err
	}
	w.buffers.Put(buffer) // not deferred, because the buffer may still be in use after a failed send
	return nil
}

// sendResults sends the results of the group in input order. It computes those that early lacks.
func (w *worker) sendResults(appendLine ensembl.AppendLine, early *earlyResults) (err error) {
	empty, chunkSize := early.room(w.scale)
	chunk, sent := empty, 0
	if len(w.head) <= lineChunkSize {
		chunk = append(chunk, w.head...)
	} else if err := w.send(w.head); err != nil {
		return err
	}
	w.head = nil

	for i := range w.group.lines {
		switch result := early.of(i); result.state {
		case lineAnswered:
			chunk = append(chunk, early.text[result.from:result.to]...)
		case lineIsLong:
			err = ensembl.ErrLongResult
		case lineUntried:
			chunk, err = w.answer(appendLine, chunk, i, true)
		}

		if err != nil && errors.Is(err, ensembl.ErrLongResult) {
			if err := w.prepareForLongResult(); err != nil {
				return err
			}
			chunk, err = w.answer(appendLine, chunk, i, false)
		}
		if err != nil {
			return err
		}

		isFull, isLast := len(chunk) >= chunkSize, i == len(w.group.lines)-1
		if isFull || (isLast && len(chunk) > 0) {
			sent += len(chunk)
			w.resize(i+1, sent)
			if err := w.send(chunk); err != nil {
				return err
			}
			chunk = empty
		}
	}
	return nil
}

// answer appends the result of the i-th line, which may be its own error. With [ensembl.ErrLongResult], it returns dst.
func (w *worker) answer(appendLine ensembl.AppendLine, dst []byte, i int, deferLong bool) ([]byte, error) {
	if err := w.step(); err != nil {
		return nil, err
	}

	longer, err := appendLine(w.timeout.ctx, dst, i, deferLong)
	switch {
	case err == nil:
		return longer, nil
	case errors.Is(err, ensembl.ErrLongResult):
		return dst, err
	}
	return w.appendError(dst, w.group.lines[i], w.timeout.cause(err))
}

// prepareForLongResult waits for the group's turn and for memory. It waits without a permit, like inspect.
func (w *worker) prepareForLongResult() error {
	w.pause()
	if err := w.await(w.group.turn); err != nil {
		return err
	}

	if w.widen == nil {
		return nil
	}
	return w.widen()
}

// inspect shows the group to Inspect after all earlier groups. It waits without a permit, which they may need.
func (w *worker) inspect() error {
	if w.answers.Inspect == nil {
		return nil
	}

	if err := w.await(w.group.earlierInspected); err != nil {
		return err
	}
	defer close(w.group.inspected)

	if err := w.step(); err != nil {
		return err
	}
	if err := w.answers.Inspect(w.timeout.ctx, w.group.lines); err != nil {
		return w.timeout.cause(err)
	}
	if !w.awaitsVerdict.Load() {
		return nil
	}

	verdict, err := w.answers.Verdict(w.timeout.ctx)
	if err != nil {
		return w.timeout.cause(err)
	}
	w.verdict.Store(&verdict)
	w.awaitsVerdict.Store(false)
	return nil
}

// step restarts the timeout. A paused worker first waits for a permit.
func (w *worker) step() error {
	if w.timeout == nil {
		if err := w.permit.take(w.ctx); err != nil {
			return err
		}
	} else if w.timeout.restart() {
		return nil
	}
	w.timeout = newStepTimeout(w.ctx, w.cfg.Timeout)
	return nil
}

// pause stops the timeout and releases the permit, so that a slow client does not delay other requests.
func (w *worker) pause() {
	if w.timeout != nil {
		w.timeout.stop()
		w.timeout = nil
	}
	w.permit.leave()
}

// send passes on a chunk in the group's turn and waits until it is written.
func (w *worker) send(chunk []byte) error {
	if err := genomedb.AbsenceIn(w.ctx); err != nil {
		return err
	}

	w.pause()
	if err := w.await(w.group.turn); err != nil {
		return err
	}
	select {
	case w.out <- chunk:
	case <-w.ctx.Done():
	}
	return w.await(w.written)
}

// lineError is the result of a line that failed.
type lineError struct {
	Input   string `json:"input"`
	Error   string `json:"error"`
	Message string `json:"message,omitempty"` // see [render.ErrorBody]
}

// appendError appends an error that concerns only one line as that line's result. It returns any other error.
func (w *worker) appendError(chunk []byte, line ensembl.Line, err error) ([]byte, error) {
	result := lineError{Input: line.Text}
	if line.Cut {
		result.Input = line.Text[:100] + "…"
	}

	refused, isRefusal := errors.AsType[*ensembl.Error](err)
	switch {
	case errors.Is(err, context.DeadlineExceeded) && w.ctx.Err() == nil:
		result.Error = "This line took too long. Request less data at a time."
	case isRefusal:
		result.Error = strings.TrimSpace(refused.Message)
		result.Message = render.BodyOf(refused).Message

		// Missing data is a cause of its own, and its message must end with the command.
		doubt := textfile.Doubt(line.Text, line.Number)
		if doubt != "" && result.Message == "" {
			result.Error = strings.TrimSuffix(result.Error, ".") + ". " + doubt
		}
	default:
		return nil, err
	}

	if w.notify != nil {
		w.notify(ensembl.Notice{Line: line.Number, Message: result.Error})
	}
	if format := w.answers.Format; format != nil { // a file of results is for its reader alone
		return format.AppendError(chunk, line, cmp.Or(result.Message, result.Error)), nil
	}
	return ensembl.AppendNDJSON(chunk, result)
}

// stepTimeout cancels a context if one step of a series takes too long. It polls a counter, which is cheaper than
// resetting a timer for each step.
type stepTimeout struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	polls  atomic.Int64 // since the step began; negative after the timeout

	mu    sync.Mutex // guards timer
	timer *time.Timer
}

// pollsPerTimeout sets the precision of a stepTimeout. It expires at most one poll late, and never early.
const pollsPerTimeout = 16

func newStepTimeout(ctx context.Context, limit time.Duration) *stepTimeout {
	t := &stepTimeout{}
	t.ctx, t.cancel = context.WithCancelCause(ctx)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer = time.AfterFunc(limit/pollsPerTimeout, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.polls.CompareAndSwap(pollsPerTimeout, math.MinInt64) {
			t.cancel(context.DeadlineExceeded)
		} else if t.ctx.Err() == nil {
			t.polls.Add(1)
			t.timer.Reset(limit / pollsPerTimeout)
		}
	})
	return t
}

// restart begins the next step. If the timeout has expired, it returns false and t must be replaced.
func (t *stepTimeout) restart() bool { return t.polls.Load() == 0 || t.polls.Swap(0) >= 0 }

func (t *stepTimeout) stop() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer.Stop()
	t.cancel(nil)
}

// cause returns the context's cause if the context is done, and err otherwise.
func (t *stepTimeout) cause(err error) error {
	if t.ctx.Err() != nil {
		return context.Cause(t.ctx)
	}
	return err
}
