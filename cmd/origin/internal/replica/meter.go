package replica

import (
	"cmp"
	"context"
	"io"
	"sync/atomic"

	"golang.org/x/time/rate"
)

// meter counts the bytes of all transfers of a pull, and limits their speed.
type meter struct {
	limiter *rate.Limiter // nil without a limit
	bytes   atomic.Int64
}

func newMeter(bytesPerSecond int64) *meter {
	if bytesPerSecond == 0 {
		return &meter{}
	}

	burst := min(max(bytesPerSecond/10, 1), 1<<20)
	return &meter{limiter: rate.NewLimiter(rate.Limit(bytesPerSecond), int(burst))}
}

// open is like [Source.open].
func (m *meter) open(ctx context.Context, s Source, path string, offset, length int64) (io.ReadCloser, error) {
	body, err := s.open(ctx, path, offset, length)
	if err != nil {
		return nil, err
	}
	return &meteredBody{ReadCloser: body, ctx: ctx, meter: m}, nil
}

type meteredBody struct {
	io.ReadCloser
	ctx   context.Context
	meter *meter
}

func (b *meteredBody) Read(p []byte) (int, error) {
	limiter := b.meter.limiter
	if limiter != nil {
		p = p[:min(len(p), limiter.Burst())]
	}

	n, err := b.ReadCloser.Read(p)
	b.meter.bytes.Add(int64(n))

	if limiter != nil {
		err = cmp.Or(limiter.WaitN(b.ctx, n), err)
	}
	return n, err
}
