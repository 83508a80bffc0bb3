package site

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/redact"
	"mirrornet/pkg/words"
)

// Client downloads files with retries. It is safe for concurrent use.
type Client struct {
	// HTTP sends the requests. The default is http.DefaultClient. It should have no timeout, which would abort long
	// downloads.
	HTTP *http.Client
	// Idle aborts an attempt that receives no data for this long. The default is one minute.
	Idle time.Duration
	// Attempts limits consecutive attempts without progress. The default is 8.
	Attempts int
	// Backoff is the first delay between attempts. The default is 500 ms. The delay doubles up to 60 times this value,
	// and Retry-After can extend it.
	Backoff time.Duration
	// Retrying, if not nil, is called before each retry.
	Retrying func(url string, err error, wait time.Duration)
	// AcceptStale lets [Client.FetchVerified] accept a file that differs from its checksum, if it is a whole gzip file
	// and two downloads are alike.
	AcceptStale bool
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

// statusError is an unexpected response.
type statusError struct {
	url    string
	status string
	code   int
	after  time.Duration // Retry-After
}

func (e *statusError) Error() string { return fmt.Sprintf("%s: %s", e.url, e.status) }

// IsNotFound reports whether err means that the site has no such file.
func IsNotFound(err error) bool {
	var e *statusError
	return errors.As(err, &e) && (e.code == http.StatusNotFound || e.code == http.StatusGone)
}

// permanent reports whether a retry cannot help.
func permanent(err error) bool {
	if _, isMismatch := errors.AsType[*ChecksumError](err); isMismatch {
		return true
	}

	var e *statusError
	if !errors.As(err, &e) {
		var u *url.Error
		return errors.Is(err, errLocal) || (errors.As(err, &u) && strings.Contains(u.Err.Error(), "unsupported protocol"))
	}
	return e.code < 500 && e.code != http.StatusTooManyRequests && e.code != http.StatusRequestTimeout &&
		e.code != http.StatusPartialContent && e.code != http.StatusRequestedRangeNotSatisfiable
}

// errLocal marks local disk errors.
var errLocal = errors.New("cannot save the download")

// Head returns a file's validator.
func (c *Client) Head(ctx context.Context, at *url.URL) (Validator, error) {
	var v Validator
	err := c.retry(ctx, at.String(), func(ctx context.Context, _ func()) (bool, error) {
		res, err := c.do(ctx, http.MethodHead, at, nil)
		if err != nil {
			return false, err
		}
		defer res.Body.Close()
		if res.StatusCode != http.StatusOK {
			return false, newStatusError(at, res)
		}
		v = validator(res)
		return true, nil
	})
	return v, err
}

func validator(res *http.Response) Validator {
	return Validator{res.Header.Get("ETag"), res.Header.Get("Last-Modified"), res.ContentLength}
}

// Get returns a file of at most limit bytes and its URL after redirects.
func (c *Client) Get(ctx context.Context, at *url.URL, limit int64) (body []byte, final *url.URL, err error) {
	err = c.retry(ctx, at.String(), func(ctx context.Context, alive func()) (bool, error) {
		res, err := c.do(ctx, http.MethodGet, at, nil)
		if err != nil {
			return false, err
		}
		defer res.Body.Close()
		if res.StatusCode != http.StatusOK {
			return false, newStatusError(at, res)
		}
		body, err = io.ReadAll(io.LimitReader(&activityReader{res.Body, alive}, limit+1))
		if err == nil && int64(len(body)) > limit {
			err = &statusError{url: at.String(), status: fmt.Sprintf("more than %s", words.Count(limit, "byte")),
				code: http.StatusForbidden}
		}
		final = res.Request.URL
		return false, err
	})
	return body, final, err
}

// Fetch downloads a file to path. After an error, the partial data stays in path.part, and the next attempt or call
// resumes if the file is unchanged. progress receives the size of each chunk, including those of failed attempts.
func (c *Client) Fetch(ctx context.Context, at *url.URL, path string, progress func(n int64)) (Validator, error) {
	if progress == nil {
		progress = func(int64) {}
	}
	return c.fetch(ctx, at, path, func(_, _ int64) error { return nil }, progress)
}

// beginFunc is called before the body of a response is read. It gets the file's size, or -1, and the bytes that are on
// disk. Its error ends the attempt.
type beginFunc func(size, onDisk int64) error

func (c *Client) fetch(ctx context.Context, at *url.URL, path string, begin beginFunc,
	progress func(n int64)) (Validator, error) {
	var v Validator
	err := c.retry(ctx, at.String(), func(ctx context.Context, alive func()) (bool, error) {
		var n int64
		var err error
		v, err = c.transfer(ctx, at, path, begin, func(k int64) {
			alive()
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

	head := http.Header{}
	if text, err := os.ReadFile(note); have > 0 && err == nil && json.Unmarshal(text, &v) == nil && v.strong() != "" {
		head.Set("Range", fmt.Sprintf("bytes=%d-", have))
		head.Set("If-Range", v.strong())
	}

	res, err := c.do(ctx, http.MethodGet, at, head)
	if err != nil {
		return v, err
	}
	defer res.Body.Close()

	resumes := res.StatusCode == http.StatusPartialContent && head.Get("Range") != "" && rangeStart(res) == have

	switch {
	case resumes:
		// The body continues the partial file.
	case res.StatusCode == http.StatusRequestedRangeNotSatisfiable && have == v.Size:
		// The partial file is already complete.
		f, err = nil, errors.Join(f.Close(), os.Rename(part, path), os.Remove(note))
		return v, err
	case res.StatusCode == http.StatusOK:
		v, have = validator(res), 0
		text, err := json.Marshal(v)
		if err := errors.Join(err, f.Truncate(0), os.WriteFile(note, text, 0o644)); err != nil {
			return v, fmt.Errorf("%w: %w", errLocal, err)
		}
	default:
		if res.StatusCode == http.StatusPartialContent || res.StatusCode == http.StatusRequestedRangeNotSatisfiable {
			os.Remove(note) // the next attempt requests the whole file
		}
		return v, newStatusError(at, res)
	}

	if err := begin(v.Size, have); err != nil {
		return v, err
	}
	if _, err := f.Seek(have, io.SeekStart); err != nil {
		return v, fmt.Errorf("%w: %w", errLocal, err)
	}
	n, err := copyTo(f, res.Body, received)
	if err != nil {
		return v, err
	}
	if v.Size >= 0 && have+n != v.Size {
		return v, fmt.Errorf("%s: received %s, expected %d", at, words.Count(have+n, "byte"), v.Size)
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

// rangeStart returns the first byte position of Content-Range, or -1.
func rangeStart(res *http.Response) int64 {
	first, _, _ := strings.Cut(strings.TrimPrefix(res.Header.Get("Content-Range"), "bytes "), "-")
	n, err := strconv.ParseInt(first, 10, 64)
	if err != nil {
		return -1
	}
	return n
}

func (c *Client) do(ctx context.Context, method string, at *url.URL, head http.Header) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, at.String(), nil)
	if err != nil {
		return nil, err
	}
	for k, v := range head {
		req.Header[k] = v
	}
	req.Header.Set("Accept-Encoding", "identity") // dump files are already compressed
	req.Header.Set("User-Agent", "mirrornet-origin-load")

	client := *cmp.Or(c.HTTP, http.DefaultClient)
	client.Transport = withoutReferer{cmp.Or(client.Transport, http.DefaultTransport)}
	return client.Do(req)
}

// withoutReferer keeps a redirect from passing a key in the URL to the next server.
type withoutReferer struct{ next http.RoundTripper }

func (w withoutReferer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Del("Referer")
	return w.next.RoundTrip(r)
}

func newStatusError(at *url.URL, res *http.Response) error {
	e := &statusError{url: at.String(), status: "the server returned " + res.Status, code: res.StatusCode}
	if s, err := strconv.Atoi(res.Header.Get("Retry-After")); err == nil && s >= 0 {
		e.after = min(time.Duration(s)*time.Second, 5*time.Minute)
	}
	return e
}

// activityReader calls alive whenever data arrives.
type activityReader struct {
	r     io.Reader
	alive func()
}

func (r *activityReader) Read(p []byte) (int, error) {
	n, err := r.r.Read(p)
	if n > 0 {
		r.alive()
	}
	return n, err
}

// retry calls attempt until it succeeds, and cancels stalled attempts. An attempt that makes progress resets the
// failure count.
func (c *Client) retry(ctx context.Context, what string,
	attempt func(ctx context.Context, alive func()) (progressed bool, err error)) error {
	idle := cmp.Or(c.Idle, time.Minute)
	attempts := cmp.Or(c.Attempts, 8)
	firstWait := cmp.Or(c.Backoff, time.Second/2)

	wait := firstWait
	failed := 0
	for {
		progressed, err := func() (bool, error) {
			ctx, cancel := context.WithCancelCause(ctx)
			defer cancel(nil)
			timer := time.AfterFunc(idle,
				func() { cancel(fmt.Errorf("%s: no data received for %v", what, words.Duration(idle))) })
			defer timer.Stop()
			progressed, err := attempt(ctx, func() { timer.Reset(idle) })
			if cause := context.Cause(ctx); err != nil && cause != nil {
				err = cause
			}
			return progressed, redact.Error(err)
		}()

		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		failed++
		if progressed {
			failed = 1
			wait = firstWait
		}
		if permanent(err) {
			return err
		}
		if failed >= attempts {
			return fmt.Errorf("%w (%s; run the same command again to resume)", err, words.Count(failed, "attempt"))
		}

		pause := wait/2 + rand.N(wait/2+1)
		var refusal *statusError
		if errors.As(err, &refusal) {
			pause = max(pause, refusal.after)
		}
		if c.Retrying != nil {
			c.Retrying(redact.URL(what), err, pause)
		}

		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pause):
		}
		wait = min(2*wait, 60*firstWait)
	}
}
