package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/words"
)

// A transfer is given up if it waits stallTime for stallBytes.
const (
	stallTime  = 30 * time.Second
	stallBytes = 16 << 10
)

// Source is a place that has a published folder. Nothing that it sends is trusted.
type Source interface {
	// String names the source without its password or query.
	String() string

	// open reads a file from an offset. If length is not 0, the caller reads no more than that. The error for a missing
	// file matches fs.ErrNotExist.
	open(ctx context.Context, path string, offset, length int64) (io.ReadCloser, error)
}

// ParseSource reads an http, https or file URL, or the path of a folder.
func ParseSource(text string) (Source, error) {
	if text != "" && !strings.Contains(text, "://") && !isMistypedURL(text) {
		return diskSource(text), nil
	}

	u, err := url.Parse(text)
	switch {
	case err != nil:
	case u.Scheme == "file" && u.Host == "" && u.Path != "":
		return diskSource(u.Path), nil
	case (u.Scheme == "http" || u.Scheme == "https") && u.Host != "":
		return &webSource{base: u, client: newClient()}, nil
	}
	return nil, errors.New("a source is a URL like https://data.example.org/ensembl/, or the path of a folder")
}

var secretPart = regexp.MustCompile(`\?|:.*@`)

// isMistypedURL reports whether text names no file, and seems to have a query or a password. Errors print a path whole.
func isMistypedURL(text string) bool {
	_, err := os.Stat(text)
	return err != nil && secretPart.MatchString(text)
}

// diskSource is the path of a published folder.
type diskSource string

func (s diskSource) String() string { return string(s) }

func (s diskSource) open(_ context.Context, path string, offset, _ int64) (io.ReadCloser, error) {
	path = filepath.Join(string(s), filepath.FromSlash(path))

	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() { // opening a pipe would block
		return nil, fmt.Errorf("%w: %s is not a regular file", errDamaged, path)
	}

	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// webSource is a published folder on a web server.
type webSource struct {
	base    *url.URL
	client  *http.Client
	noCache bool
}

// uncached returns a source whose requests no cache may answer without asking the server (RFC 9111 §5.2.1.4).
func uncached(s Source) Source {
	web, ok := s.(*webSource)
	if !ok {
		return s
	}
	return &webSource{base: web.base, client: web.client, noCache: true}
}

func newClient() *http.Client {
	// With HTTP/1.1, each file has its own connection. That is faster over long distances.
	var protocols http.Protocols
	protocols.SetHTTP1(true)

	return &http.Client{CheckRedirect: withholdSecrets, Transport: &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		MaxIdleConnsPerHost: parallelFiles,
		IdleConnTimeout:     time.Minute,
		Protocols:           &protocols,
	}}
}

func (s *webSource) String() string {
	public := *s.base
	public.User = nil
	public.RawQuery = ""
	public.Fragment = ""
	return public.String()
}

func (s *webSource) open(ctx context.Context, path string, offset, length int64) (io.ReadCloser, error) {
	body := newWatchedBody(ctx)

	res, err := s.get(body.ctx, path, offset, length)
	if err != nil {
		err = cmp.Or(context.Cause(body.ctx), err)
		body.Close()
		return nil, err
	}
	body.start(res.Body)

	if err := seek(res, body, offset); err != nil {
		body.Close()
		return nil, err
	}
	return body, nil
}

func (s *webSource) get(ctx context.Context, path string, offset, length int64) (*http.Response, error) {
	escaped := (&url.URL{Path: path}).EscapedPath()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.base.JoinPath(escaped).String(), nil)
	if err != nil {
		return nil, err
	}

	req.Header.Set("User-Agent", "mirrornet-origin-pull")
	req.Header.Set("Accept-Encoding", "identity")
	if s.noCache {
		req.Header.Set("Cache-Control", "no-cache")
		req.Header.Set("Pragma", "no-cache")
	}
	switch {
	case length > 0:
		req.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", offset, offset+length-1))
	case offset > 0:
		req.Header.Set("Range", fmt.Sprintf("bytes=%d-", offset))
	}

	res, err := s.client.Do(req)
	return res, withoutSecrets(err)
}

// seek checks the status of a response, and leaves its body at an offset of the file.
func seek(res *http.Response, body io.Reader, offset int64) error {
	switch res.StatusCode {
	case http.StatusOK: // also from a server without ranges
		_, err := io.CopyN(io.Discard, body, offset)
		return err

	case http.StatusPartialContent:
		if !strings.HasPrefix(res.Header.Get("Content-Range"), fmt.Sprintf("bytes %d-", offset)) {
			return errors.New("the server sent another range of the file")
		}
		return nil
	}

	io.CopyN(io.Discard, body, 4<<10) // keeps the connection
	delay, _ := rfc9111.RetryAfter(res.Header, time.Now())
	return &statusError{code: res.StatusCode, retryAfter: delay}
}

// statusError is a response without the file.
type statusError struct {
	code       int
	retryAfter time.Duration
}

func (e *statusError) Error() string {
	return fmt.Sprintf("the server answered %d %s", e.code, http.StatusText(e.code))
}

// Is tells whether the file is missing. Object stores answer 403 for that.
func (e *statusError) Is(target error) bool {
	missing := e.code == http.StatusNotFound || e.code == http.StatusGone || e.code == http.StatusForbidden
	return missing && target == fs.ErrNotExist
}

// isFinal reports whether another attempt at the same source would fail too.
func isFinal(err error) bool {
	if status, ok := errors.AsType[*statusError](err); ok {
		busy := status.code == http.StatusTooManyRequests || status.code == http.StatusRequestTimeout
		return status.code < http.StatusInternalServerError && !busy
	}
	return errors.Is(err, errDamaged) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)
}

var errStalled = fmt.Errorf("the server sent less than %d KiB in %v", stallBytes>>10, words.Duration(stallTime))

// watchedBody cancels a request that stalls. The time between two reads does not count, so a bandwidth limit or a slow
// disk is no stall.
type watchedBody struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
	body   io.ReadCloser

	waited   time.Duration
	received int
}

func newWatchedBody(ctx context.Context) *watchedBody {
	b := &watchedBody{body: http.NoBody}
	b.ctx, b.cancel = context.WithCancelCause(ctx)
	b.timer = time.AfterFunc(stallTime, func() { b.cancel(errStalled) })
	return b
}

// start ends the wait for the header.
func (b *watchedBody) start(body io.ReadCloser) {
	b.timer.Stop()
	b.body = body
}

func (b *watchedBody) Read(p []byte) (int, error) {
	start := time.Now()
	b.timer.Reset(stallTime - b.waited)
	n, err := b.body.Read(p)
	b.timer.Stop()

	b.waited += time.Since(start)
	b.received += n
	if b.received >= stallBytes {
		b.waited, b.received = 0, 0
	}

	if err != nil {
		err = cmp.Or(context.Cause(b.ctx), err)
	}
	return n, err
}

func (b *watchedBody) Close() error {
	b.timer.Stop()
	defer b.cancel(nil)
	return b.body.Close()
}
