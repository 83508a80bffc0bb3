package geoupdate

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"mirrornet/pkg/transport/sitefetch"
)

const maxRedirects = 10

var errNotModified = errors.New("not modified")

func newClient(roots *x509.CertPool) *http.Client {
	return &http.Client{CheckRedirect: checkRedirect, Transport: sitefetch.NewTransport(roots)}
}

func checkRedirect(next *http.Request, earlier []*http.Request) error {
	if len(earlier) > maxRedirects {
		return fmt.Errorf("the server redirected more than %d times", maxRedirects)
	}

	if earlier[len(earlier)-1].URL.Scheme == "https" && next.URL.Scheme != "https" {
		return errors.New("the server redirected from https to an unprotected URL")
	}
	return nil
}

// get requests a database, on the condition that it differs from current.
func (u *Updater) get(ctx context.Context, address string, current downloaded) (*sitefetch.Body, error) {
	at, err := url.Parse(address)
	if err != nil {
		return nil, errors.New("the URL is invalid") // err would show its key
	}

	header := http.Header{"User-Agent": {u.cfg.UserAgent}}
	if current.ETag != "" {
		header.Set("If-None-Match", current.ETag)
	}
	if current.LastModified != "" {
		header.Set("If-Modified-Since", current.LastModified)
	}

	client := sitefetch.Client{HTTP: u.client, Idle: u.limits.stall}
	if u.progress.Failures == 0 { // an update cannot resume, so a publisher that has broken one off gets one connection
		client.Connections = sitefetch.NewConnections(sitefetch.DefaultConnections)
	}

	body, err := client.Open(ctx, sitefetch.Request{URL: at, Header: header})
	conditional := current.ETag != "" || current.LastModified != ""

	switch status := sitefetch.StatusOf(err); {
	case status == http.StatusNotModified && conditional:
		return nil, errNotModified
	case status == http.StatusUnauthorized:
		return nil, fmt.Errorf("%w; check the credentials in the URL", err)
	}
	return body, err
}
