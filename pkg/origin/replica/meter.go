package replica

import (
	"cmp"
	"context"
	"io"
	"sync/atomic"

	"golang.org/x/time/rate"

	"mirrornet/pkg/transport/sitefetch"
)

// meter counts the bytes of all transfers of a pull, and limits their speed and their connections.
type meter struct {
	limiter     *rate.Limiter          // nil without a limit
	connections *sitefetch.Connections // if nil, each file has one
	bytes       atomic.Int64
}

func newMeter(bytesPerSecond int64) *meter {
	if bytesPerSecond == 0 {
		return &meter{}
	}

	burst := min(max(bytesPerSecond/10, 1), 1<<20)
	return &meter{limiter: rate.NewLimiter(rate.Limit(bytesPerSecond), int(burst))}
}

// connectionsFor returns as many connections as can fill a bandwidth on a poor path. More would only hold bytes in
// memory that an interruption loses.
func connectionsFor(bytesPerSecond int64) int {
	const slowConnection = 250_000

	if bytesPerSecond == 0 {
		return sitefetch.DefaultConnections
	}
	return int(min(1+bytesPerSecond/slowConnection, sitefetch.DefaultConnections))
}

func (m *meter) wrap(ctx context.Context, body io.ReadCloser) io.ReadCloser {
	return &meteredBody{ReadCloser: body, ctx: ctx, meter: m}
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
