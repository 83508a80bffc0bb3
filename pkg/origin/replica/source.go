package replica

import (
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

	"mirrornet/pkg/transport/sitefetch"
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

	// open reads a file through m, from an offset. If length is not 0, the caller reads no more than that. The error for
	// a missing file matches fs.ErrNotExist.
	open(ctx context.Context, m *meter, path string, offset, length int64) (io.ReadCloser, error)

	// below returns the source of a subfolder.
	below(path string) Source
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
		client := &http.Client{CheckRedirect: withholdSecrets, Transport: sitefetch.NewTransport(nil)}
		return &webSource{base: u, client: client}, nil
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

func (s diskSource) below(path string) Source { return diskSource(filepath.Join(string(s), path)) }

func (s diskSource) open(ctx context.Context, m *meter, path string, offset, _ int64) (io.ReadCloser, error) {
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
	return m.wrap(ctx, f), nil
}

// webSource is a published folder on a web server.
type webSource struct {
	base    *url.URL
	client  *http.Client
	noCache bool
	via     string // the value of the header Via, or ""
}

// uncached returns a source whose requests no cache may answer without asking the server (RFC 9111 §5.2.1.4).
func uncached(s Source) Source {
	web, ok := s.(*webSource)
	if !ok {
		return s
	}

	direct := *web
	direct.noCache = true
	return &direct
}

// withVia returns a source whose requests have a Via header.
func withVia(s Source, via string) Source {
	web, ok := s.(*webSource)
	if !ok {
		return s
	}

	named := *web
	named.via = via
	return &named
}

func (s *webSource) String() string {
	public := *s.base
	public.User = nil
	public.RawQuery = ""
	public.Fragment = ""
	return public.String()
}

func (s *webSource) below(path string) Source {
	inner := *s
	inner.base = s.base.JoinPath(path)
	return &inner
}

func (s *webSource) open(ctx context.Context, m *meter, path string, offset, length int64) (io.ReadCloser, error) {
	header := http.Header{"User-Agent": {"mirrornet-origin-pull"}}
	if s.via != "" {
		header.Set("Via", s.via)
	}
	if s.noCache {
		header.Set("Cache-Control", "no-cache")
		header.Set("Pragma", "no-cache")
	}

	client := sitefetch.Client{HTTP: s.client, Idle: stallTime, IdleBytes: stallBytes,
		Connections: m.connections, Meter: m.wrap}
	at := s.base.JoinPath((&url.URL{Path: path}).EscapedPath())

	body, err := client.Open(ctx, sitefetch.Request{URL: at, Header: header, Offset: offset, Length: length})
	// Object stores answer 403 for a missing file.
	if sitefetch.IsNotFound(err) || sitefetch.StatusOf(err) == http.StatusForbidden {
		return nil, missingError{err}
	}
	if err != nil {
		return nil, err
	}

	if _, err := io.CopyN(io.Discard, body, offset-body.Offset); err != nil { // a server without ranges sends all
		body.Close()
		return nil, err
	}
	return body, nil
}

// missingError is a response that means fs.ErrNotExist.
type missingError struct{ error }

func (missingError) Is(target error) bool { return target == fs.ErrNotExist }

// isFinal reports whether another attempt at the same source would fail too.
func isFinal(err error) bool {
	if refusal, isRefused := errors.AsType[*sitefetch.StatusError](err); isRefused {
		return !refusal.Temporary()
	}
	return errors.Is(err, errDamaged) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)
}
