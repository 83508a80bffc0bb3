package sitefetch

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/wake"
	"mirrornet/pkg/util/words"
)

// Client downloads files with retries. With Connections or Patience, it remembers which hosts have sent data, and waits
// out their 403 like a 429. It is safe for concurrent use.
type Client struct {
	// HTTP sends the requests. The default is http.DefaultClient. It should have no timeout, which would abort long
	// downloads.
	HTTP *http.Client
	// Idle aborts a try that receives no data for this long. The default is one minute.
	Idle time.Duration
	// IdleBytes, if not 0, is the least data that counts against Idle.
	IdleBytes int
	// Tries limits consecutive tries without progress. The default is 8.
	Tries int
	// Backoff is the first delay between tries. The default is 500 ms. The delay doubles up to 60 times this value,
	// and Retry-After can extend it.
	Backoff time.Duration
	// Patience, if not nil, replaces Tries while the site refuses requests. Such a site then gets one connection. A
	// name that has never resolved gets one try.
	Patience *Patience
	// Retrying, if not nil, is called before each retry.
	Retrying func(url string, err error, wait time.Duration)
	// AcceptStale lets [Client.FetchVerified] accept a file that differs from its checksum, if it is a whole gzip file
	// and two downloads are alike.
	AcceptStale bool
	// Connections lets a long file arrive in several ranges at once; see [NewTransport]. If it is nil, each download has
	// one connection.
	Connections *Connections
	// Meter, if not nil, wraps the body of each response, to count its bytes or to limit its speed.
	Meter func(context.Context, io.ReadCloser) io.ReadCloser

	isOptional bool // see Optional
}

// Validator holds the response headers that identify a file's version.
type Validator struct {
	ETag         string `json:"etag,omitempty"`
	LastModified string `json:"lastModified,omitempty"`
	Size         int64  `json:"size"` // -1 if unknown
}

// strong returns a value for If-Range, or "".
func (v Validator) strong() string {
	if v.ETag != "" && !strings.HasPrefix(v.ETag, "W/") {
		return v.ETag
	}
	return v.LastModified
}

// contradicts reports whether a partial response has another size than v, or should have failed v's If-Range.
func (v Validator) contradicts(partial Validator) bool {
	theirs := partial.LastModified
	if v.strong() == v.ETag {
		theirs = partial.ETag
	}

	otherSize := v.Size >= 0 && partial.Size >= 0 && v.Size != partial.Size
	return otherSize || (theirs != "" && theirs != v.strong())
}

// ErrMayPass is wrapped by the error of a request that was given up, but may succeed later.
var ErrMayPass = errors.New("run the same command again to resume")

var (
	errLocal   = errors.New("cannot save the download")
	errTooLong = errors.New("the file is too long")
)

// permanent reports whether a retry cannot help.
func permanent(err error) bool {
	if refusal, isRefused := errors.AsType[*StatusError](err); isRefused {
		return !refusal.Temporary() && refusal.Code != http.StatusRequestedRangeNotSatisfiable
	}

	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	return isUntrusted || errors.Is(err, errLocal) || errors.Is(err, errTooLong) ||
		strings.Contains(err.Error(), "unsupported protocol")
}

// Head returns a file's validator.
func (c *Client) Head(ctx context.Context, at *url.URL) (v Validator, err error) {
	err = c.retry(ctx, at, func() (bool, error) {
		body, err := c.open(ctx, http.MethodHead, Request{URL: at})
		if err != nil {
			return false, err
		}

		v = body.Version
		return false, body.Close()
	})
	return v, err
}

// Get returns a file of at most limit bytes and its URL after redirects.
func (c *Client) Get(ctx context.Context, at *url.URL, limit int64) (content []byte, final *url.URL, err error) {
	err = c.retry(ctx, at, func() (bool, error) {
		body, err := c.Open(ctx, Request{URL: at})
		if err != nil {
			return false, err
		}
		defer body.Close()
		final = body.URL

		content, err = io.ReadAll(io.LimitReader(body, limit+1))
		if err == nil && int64(len(content)) > limit {
			err = fmt.Errorf("%w: more than %s", errTooLong, words.Count(limit, "byte"))
		}
		return false, err
	})
	return content, final, err
}

// beginFunc is called before the body of a response is read. The bytes before its Offset are on disk. Its error ends
// the try.
type beginFunc func(*Body) error

// fetch downloads a file to path. After an error, the partial data stays in path.part, and the next try or call
// resumes if the file is unchanged. progress receives the size of each chunk, including those of failed tries.
func (c *Client) fetch(ctx context.Context, at *url.URL, path string, begin beginFunc,
	progress func(n int64)) (Validator, error) {
	var v Validator
	err := c.retry(ctx, at, func() (bool, error) {
		var n int64
		var err error
		v, err = c.transfer(ctx, at, path, begin, func(k int64) {
			n += k
			progress(k)
		})
		return n > 0, err
	})
	return v, err
}

func (c *Client) transfer(ctx context.Context, at *url.URL, path string, begin beginFunc,
	received func(int64)) (v Validator, err error) {
	part, note := path+".part", path+".part.json"
	f, err := os.OpenFile(part, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return v, fmt.Errorf("%w: %w", errLocal, err)
	}
	defer func() {
		if f != nil {
			err = errors.Join(err, f.Close())
		}
	}()

	have, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return v, fmt.Errorf("%w: %w", errLocal, err)
	}

	wanted := Request{URL: at}
	if text, err := os.ReadFile(note); have > 0 && err == nil && json.Unmarshal(text, &v) == nil && v.strong() != "" {
		wanted.Offset, wanted.Version = have, v
	}

	body, err := c.Open(ctx, wanted)
	isPastEnd := StatusOf(err) == http.StatusRequestedRangeNotSatisfiable

	switch {
	case isPastEnd && wanted.Offset > 0 && have == v.Size: // the partial file is already complete
		f, err = nil, errors.Join(f.Close(), os.Rename(part, path), os.Remove(note))
		return v, err
	case isPastEnd, errors.Is(err, errOtherRange), errors.Is(err, errOtherVersion):
		os.Remove(note) // the next try requests the whole file
		return v, err
	case err != nil:
		return v, err
	}
	defer body.Close()

	v, have = body.Version, body.Offset
	if have == 0 {
		text, err := json.Marshal(v)
		if err := errors.Join(err, f.Truncate(0), os.WriteFile(note, text, 0o644)); err != nil {
			return v, fmt.Errorf("%w: %w", errLocal, err)
		}
	}

	if err := begin(body); err != nil {
		return v, err
	}
	if _, err := f.Seek(have, io.SeekStart); err != nil {
		return v, fmt.Errorf("%w: %w", errLocal, err)
	}
	n, err := copyTo(f, body, received)
	if err != nil {
		return v, err
	}
	if v.Size >= 0 && have+n != v.Size {
		return v, fmt.Errorf("received %s, expected %d", words.Count(have+n, "byte"), v.Size)
	}

	err = errors.Join(f.Close(), os.Rename(part, path), os.Remove(note))
	f = nil
	if err != nil {
		err = fmt.Errorf("%w: %w", errLocal, err)
	}
	return v, err
}

// copyTo is like io.Copy, but wraps write errors in errLocal.
func copyTo(f *os.File, r io.Reader, received func(int64)) (n int64, err error) {
	buffer := make([]byte, 128<<10)
	for {
		k, err := r.Read(buffer)
		if k > 0 {
			if _, err := f.Write(buffer[:k]); err != nil {
				return n, fmt.Errorf("%w: %w", errLocal, err)
			}
			n += int64(k)
			received(int64(k))
		}
		if err == io.EOF {
			return n, nil
		}
		if err != nil {
			return n, err
		}
	}
}

// retry calls try until it succeeds, and adds the URL to its errors. A try that makes progress resets the
// failure count.
func (c *Client) retry(ctx context.Context, at *url.URL, try func() (progressed bool, err error)) error {
	tries := cmp.Or(c.Tries, 8)
	firstWait := cmp.Or(c.Backoff, time.Second/2)

	wait := firstWait
	failed := 0
	for {
		began := time.Now()
		progressed, err := try()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		if _, isMismatch := errors.AsType[*ChecksumError](err); isMismatch {
			return err
		}
		err = redact.Error(fmt.Errorf("%s: %w", at, err))

		failed++
		if progressed {
			failed = 1
			wait = firstWait
			began = time.Now()
		}

		if isRefusalByStatus(err) {
			c.Connections.to(at.Host).NoteRefusal()
		} else if permanent(err) {
			return err
		}

		pause := wait/2 + rand.N(wait/2+1)
		if refusal, isRefused := errors.AsType[*StatusError](err); isRefused {
			pause = max(pause, min(refusal.RetryAfter, 5*time.Minute))
		}

		_, isUnresolved := errors.AsType[*net.DNSError](err)
		isLast := failed >= tries || (isUnresolved && c.Patience != nil && !c.Patience.isReached.Load())
		if c.Patience != nil && !isUnresolved && isRefusal(err) {
			c.Connections.to(at.Host).NoteRefusal()
			pause = c.Patience.grant(began, pause)
			isLast = pause <= 0
		}
		if isLast {
			return fmt.Errorf("%w (%s; %w)", err, words.Count(failed, "attempt"), ErrMayPass)
		}

		if c.Retrying != nil {
			c.Retrying(redact.URL(at.String()), err, pause)
		}

		if !wake.After(ctx, pause) {
			return context.Cause(ctx)
		}
		wait = min(2*wait, 60*firstWait)
	}
}
