package replica

import (
	"cmp"
	"context"
	"sync"
)

// pipelineDepth is the number of blocks that a pipeline holds in memory.
const pipelineDepth = 4

// pipeline reads blocks, converts several at a time, and writes them in their order.
type pipeline struct {
	// read and convert may use buffer for their result.
	read    func(index int64, buffer []byte) ([]byte, error)
	convert func(index int64, input, buffer []byte) ([]byte, error)
	write   func(output []byte) error
}

type block struct {
	input, output []byte
	converted     chan error
}

var blocks = sync.Pool{New: func() any { return new(block) }}

// run handles the blocks from first up to end. If one fails, all earlier ones are still written.
func (p pipeline) run(ctx context.Context, first, end int64) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	queue := make(chan *block, pipelineDepth-2) // the reader and the writer hold one block each
	written := make(chan error)
	go func() { written <- p.writeAll(queue, stop) }()

	readErr := p.readAll(ctx, first, end, queue)
	close(queue)
	return cmp.Or(<-written, readErr)
}

func (p pipeline) readAll(ctx context.Context, first, end int64, queue chan<- *block) error {
	for index := first; index < end; index++ {
		if err := ctx.Err(); err != nil {
			return err
		}

		b := blocks.Get().(*block)
		input, err := p.read(index, b.input[:0])
		if err != nil {
			return err
		}
		b.input, b.converted = input, make(chan error, 1)

		go func() {
			output, err := p.convert(index, b.input, b.output[:0])
			b.output = output
			b.converted <- err
		}()
		queue <- b
	}
	return nil
}

// writeAll empties the queue. After an error it calls stop, and writes no more.
func (p pipeline) writeAll(queue <-chan *block, stop func()) (failure error) {
	for b := range queue {
		failure = cmp.Or(failure, <-b.converted)
		if failure == nil {
			failure = p.write(b.output)
		}
		if failure != nil {
			stop()
		}
		blocks.Put(b)
	}
	return failure
}
