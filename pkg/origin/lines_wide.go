package origin

import (
	"context"
	"sync"

	"mirrornet/pkg/util/limit/budget"
)

// maxVerbatim limits a line, and the header, of a batch whose response repeats them.
const maxVerbatim = 16 << 20

// wideMemory is a batch's reservation for a line or a header beyond [ensembl.MaxLine], or for a long result. Few
// batches need one.
type wideMemory struct {
	*dispatcher
	ctx context.Context

	mu       sync.Mutex // guards reserved
	reserved *budget.Claim
}

// reserve waits for the memory, unless the batch has it. The wait is limited, because the batch holds other memory.
func (w *wideMemory) reserve() (err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reserved != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(w.ctx, w.cfg.Timeout)
	defer cancel()

	w.reserved, err = w.admission.reserve(ctx, budget.Line, 2*maxVerbatim) // the input and the output
	if err != nil {
		return unavailable("The server has no memory for lines of this length at the moment. Try again later.")
	}
	return nil
}

func (w *wideMemory) release() { w.reserved.Release() }
