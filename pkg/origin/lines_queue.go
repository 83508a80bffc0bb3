package origin

import (
	"cmp"
	"context"
	"io"
	"runtime"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
)

const (
	// lineChunkSize is how much output a worker collects before it must send it. Large chunks save system calls.
	lineChunkSize = 512 << 10
	// lineBufferSize leaves room for the result that completes a chunk.
	lineBufferSize = lineChunkSize + 64<<10
	// lineWorkerCost is the memory reserved for a worker: its output, its lines and their parsed form. One very long
	// line or result can exceed it. longCost covers the first worker of a batch.
	lineWorkerCost = lineBufferSize + 2*groupBytes
	// maxLineWorkers keeps one batch from reserving much of Config.Budget on a machine with many cores.
	maxLineWorkers = 16
)

// queue processes groups of lines in parallel and emits the results in input order. Its memory use is bounded,
// because each worker has one buffer and blocks until that buffer is written.
type queue struct {
	cfg       *Config
	admission *admission
	ctx       context.Context // cancelling it stops the workers
	endpoint  string
	answers   ensembl.Lines
	notify    func(ensembl.Notice) // told each line that fails; may be nil
	widen     func() error         // see [lineReader.widen]
	running   sync.WaitGroup
	groupSize atomic.Int64 // lines in the next group
	scale     int          // multiplies the limits of groups and chunks
	buffers   *sync.Pool   // of *[]byte, for output

	awaitsVerdict atomic.Bool            // see [ensembl.Lines.AsksForVerdict]
	verdict       atomic.Pointer[string] // nil unless it was asked for

	out     chan []byte   // closed at the end, unless ctx is cancelled
	written chan struct{} // the receiver of a chunk signals that it no longer uses the chunk
	err     error         // set if out was closed early

	mu        sync.Mutex    // guards the fields below
	lines     *lineReader   // nil after the end of the input
	lastDone  chan struct{} // done of the most recent group
	lastSeen  chan struct{} // inspected of the most recent group
	lastWide  bool          // the most recent group has a line beyond [ensembl.MaxLine]
	lastHuge  bool          // that line is beyond [lineReader.hugeLine]
	unstarted int           // how many more workers may start

	surveyEnded bool // see [ensembl.SurveyEnded]
}

// group is a run of lines that one worker processes in order.
type group struct {
	lines []ensembl.Line
	err   error           // set instead of lines at the end of the input
	turn  <-chan struct{} // closed when all earlier groups are written
	done  chan struct{}   // the next group's turn

	earlierInspected <-chan struct{} // closed when Inspect has seen all earlier groups
	inspected        chan struct{}
}

// newQueue returns a queue for lines. The caller starts begin in q.running.
func newQueue(ctx context.Context, d *dispatcher, endpoint string, answers ensembl.Lines, lines *lineReader) *queue {
	lines.verbatim = answers.Verbatim
	if answers.Rewrite != nil {
		lines.rewritten = answers.Rewrite(lines.rawLine)
	}
	workers := cmp.Or(d.lineWorkers, min(2*runtime.GOMAXPROCS(0), maxLineWorkers))

	q := &queue{cfg: d.cfg, admission: d.admission, ctx: ctx, endpoint: endpoint, answers: answers, lines: lines,
		out: make(chan []byte), written: make(chan struct{}, 1), lastDone: make(chan struct{}),
		widen: lines.widen, unstarted: workers - 1, scale: 1, buffers: &lineBuffers}
	close(q.lastDone)
	q.lastSeen = q.lastDone
	q.groupSize.Store(groupLines)
	return q
}

// lengthenGroups makes the groups longer, for a batch whose client does not wait for single lines. Workers that are far
// apart in a sorted file do not read the same genes and bases twice.
func (q *queue) lengthenGroups(scale int) {
	q.scale, q.lines.scale = scale, scale
	q.buffers = &sync.Pool{New: func() any { return newLineBuffer(scale) }}
}

// next takes the next group and reports whether there was one. If memory is available, it starts another worker.
func (w *worker) next() bool {
	q, g := w.queue, &w.group

	q.mu.Lock()
	defer q.mu.Unlock()
	if q.lines == nil {
		return false
	}
	if q.lastWide && q.await(q.lastDone) != nil { // only one such line is in memory
		return false
	}
	if q.lastHuge {
		runtime.GC()
	}

	g.turn, g.done = q.lastDone, make(chan struct{})
	g.earlierInspected, g.inspected = q.lastSeen, make(chan struct{})
	q.lastDone, q.lastSeen = g.done, g.inspected

	g.lines, g.err = q.lines.next(g.lines, int(q.groupSize.Load()))
	if g.err == nil && q.answers.Survey != nil && !q.surveyEnded {
		g.err = w.surveyGroup()
	}

	q.lastWide = len(g.lines) > 0 && g.lines[len(g.lines)-1].Whole != ""
	q.lastHuge = q.lastWide && q.lines.hugeLine > 0 && len(g.lines[len(g.lines)-1].Whole) > q.lines.hugeLine

	if g.err != nil {
		q.lines = nil
	} else if q.unstarted > 0 {
		q.addWorker()
	}
	return true
}

// addWorker starts another worker if the client has memory for it. The caller holds q.mu.
func (q *queue) addWorker() {
	claim := q.admission.memory.Try(fairqueue.ClientFrom(q.ctx), budget.Batch, lineWorkerCost)
	if claim == nil {
		return
	}

	q.unstarted--
	q.running.Go(func() {
		defer claim.Release()
		q.newWorker().work()
	})
}

// resize sets the size of later groups from the output size of some lines. A group should fit into one chunk, because a
// worker with a full buffer is idle until its turn.
func (q *queue) resize(lines, size int) {
	fitting := int64(q.scale) * lineChunkSize * 3 / 4 * int64(lines) / int64(size)
	q.groupSize.Store(min(max(fitting, minGroupLines), int64(q.scale)*groupLines))
}

func (q *queue) newWorker() *worker {
	return &worker{queue: q, permit: permit{admission: q.admission, id: q.endpoint}}
}

// begin is the first worker. It handles the header before it starts others.
func (q *queue) begin() {
	w := q.newWorker()
	if err := w.readHeader(); err != nil {
		q.err = err
		close(q.out)
		return
	}
	w.work()
}

// work processes groups until the batch ends or fails.
func (w *worker) work() {
	for w.next() {
		err := w.group.err
		switch {
		case err == nil:
			err = w.process()
		case err == io.EOF && len(w.head) > 0: // the input is only a header
			err = cmp.Or(w.send(w.head), io.EOF)
		}
		clear(w.group.lines) // a waiting worker must not keep a long line in memory

		if w.await(w.group.turn) != nil {
			return
		}

		if err != nil { // later groups never get their turn
			if w.group.err != io.EOF {
				w.err = err
			}
			close(w.out)
			return
		}
		close(w.group.done)
	}
}

// await waits for a signal or for the cancellation of the batch.
func (q *queue) await(signal <-chan struct{}) error {
	select {
	case <-signal:
	case <-q.ctx.Done():
	}
	return context.Cause(q.ctx)
}
