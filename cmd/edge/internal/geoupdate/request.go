package geoupdate

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"time"

	"mirrornet/pkg/rfc9111"
)

const (
	maxRedirects   = 10
	maxHeaderBytes = 64 << 10
)

var errNotModified = errors.New("not modified")

func newClient(roots *x509.CertPool) *http.Client {
	return &http.Client{
		CheckRedirect: checkRedirect,
		Transport: &http.Transport{
			Proxy:                  http.ProxyFromEnvironment,
			TLSClientConfig:        &tls.Config{RootCAs: roots},
			MaxResponseHeaderBytes: maxHeaderBytes,
			DisableKeepAlives:      true,
			DisableCompression:     true, // unpack recognises gzip by the content
		},
	}
}

func checkRedirect(next *http.Request, earlier []*http.Request) error {
	if len(earlier) > maxRedirects {
		return fmt.Errorf("the server redirected more than %d times", maxRedirects)
	}

	if earlier[len(earlier)-1].URL.Scheme == "https" && next.URL.Scheme != "https" {
		return errors.New("the server redirected from https to an unprotected URL")
	}

	next.Header.Del("Referer") // it would pass a key in the URL to the next server
	return nil
}

// get requests a database, on the condition that it differs from current. The response has status 200.
func (u *Updater) get(ctx context.Context, address string, current downloaded) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, withoutURL(err)
	}

	request.Header.Set("User-Agent", u.cfg.UserAgent)
	if current.ETag != "" {
		request.Header.Set("If-None-Match", current.ETag)
	}
	if current.LastModified != "" {
		request.Header.Set("If-Modified-Since", current.LastModified)
	}

	response, err := u.client.Do(request)
	if err != nil {
		return nil, withoutURL(err)
	}
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	response.Body.Close()

	conditional := current.ETag != "" || current.LastModified != ""
	if conditional && response.StatusCode == http.StatusNotModified {
		return nil, errNotModified
	}

	delay, _ := rfc9111.RetryAfter(response.Header, time.Now())
	return nil, statusError{response.StatusCode, delay}
}

var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// withoutURL removes the URL from an error of net/http. It also removes quotations from the response, because a server
// may repeat the URL.
func withoutURL(err error) error {
	outer, ok := errors.AsType[*url.Error](err)
	if ok {
		err = outer.Err
	}

	if errors.Is(err, io.EOF) {
		return errors.New("the server closed the connection without a response")
	}
	return errors.New(quoted.ReplaceAllString(err.Error(), `"…"`))
}

// A statusError is a response without a database.
type statusError struct {
	code       int
	retryAfter time.Duration
}

func (e statusError) Error() string {
	text := fmt.Sprintf("the server returned %d %s", e.code, http.StatusText(e.code))
	if e.code == http.StatusUnauthorized {
		text += "; check the credentials in the URL"
	}
	return text
}

// A watchedBody reports each arrival of data.
type watchedBody struct {
	body    io.Reader
	arrived func()
}

func (b watchedBody) Read(p []byte) (int, error) {
	n, err := b.body.Read(p)
	if n > 0 {
		b.arrived()
	}

	if err != nil && err != io.EOF {
		return n, fmt.Errorf("the transfer was cut off: %w", withoutURL(err))
	}
	return n, err
}
