package warm

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/signature"
	"mirrornet/pkg/util/words"
)

// idleTimeout limits the wait for a donor's next bytes.
const idleTimeout = 2 * time.Second

var errIdle = errors.New("warm: the node sent nothing for " + words.Duration(idleTimeout))

// Pull describes one transfer from a donor.
type Pull struct {
	Limits
	URL, Host string // the donor's base URL, and the Host header if it differs
	Token     string
	Keys      [][]byte // the gossip keys
	Transport http.RoundTripper
	Now       func() time.Time
	// Receive is called for each entry, with the memory that it takes. began is a local time shortly before the
	// donor began its export.
	Receive func(e Entry, size int64, began time.Time)
}

// Run returns nil if the stream was complete. The entries before an error are authentic too.
func (p Pull) Run(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, p.Time)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	idle := time.AfterFunc(idleTimeout, func() { cancel(errIdle) })
	defer idle.Stop()

	keys, err := deriveKeys(p.Token, p.Keys)
	if err != nil {
		return err
	}

	began, nonce := p.Now(), rand.Text()
	resp, err := p.open(ctx, request{p.Limits, began.Unix(), nonce}, keys)
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	defer resp.Body.Close()

	frames, err := newFramer(keys[0], nonce+resp.Header.Get(header.WarmSalt))
	if err != nil {
		return err
	}

	for in := bufio.NewReaderSize(watchedReader{resp.Body, idle}, chunkBytes); ; {
		content, err := frames.open(in)
		if err = cmp.Or(context.Cause(ctx), err); err != nil || len(content) == 0 {
			return err
		}

		e, err := parseEntry(content)
		if err != nil {
			return err
		}
		p.Receive(e, int64(len(content)+entryOverhead), began)
	}
}

// open sends the request. If the clocks differ, it repeats the request with the donor's time.
func (p Pull) open(ctx context.Context, req request, keys signature.Keys) (*http.Response, error) {
	for repeated := false; ; repeated = true {
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, p.URL+Path, nil)
		if err != nil {
			return nil, err
		}
		r.Host, r.Header = p.Host, http.Header{header.Warm: {req.sign(keys)}, "User-Agent": {"mirrornet"}}
		resp, err := p.Transport.RoundTrip(r)
		if err != nil || resp.StatusCode == http.StatusOK {
			return resp, err
		}
		resp.Body.Close()
		if req.at, err = strconv.ParseInt(resp.Header.Get(header.WarmTime), 10, 64); err != nil || repeated {
			return nil, fmt.Errorf("warm: the node responded with status %d", resp.StatusCode)
		}
	}
}

// watchedReader runs the idle timer during each read.
type watchedReader struct {
	io.Reader
	idle *time.Timer
}

func (w watchedReader) Read(b []byte) (int, error) {
	w.idle.Reset(idleTimeout)
	defer w.idle.Stop()
	return w.Reader.Read(b)
}
