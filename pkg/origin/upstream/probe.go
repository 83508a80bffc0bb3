package upstream

import (
	"context"
	"net/http"
	"net/url"

	"mirrornet/pkg/origin/upstream/assume"
)

// Probe tests what a mirror assumes about the Ensembl REST server at base, which must have human data. It sends about
// 20 small requests, one after another and each once. The client decides their pace.
//
// report gets each assumption with what was seen, or with the error that refutes it. Their wording may change.
// The error for a response that a failing server sends refutes nothing. Its method Temporary returns true.
func Probe(ctx context.Context, client *http.Client, base *url.URL, report func(claim, seen string, err error)) {
	server := assume.Server{Client: client, URL: base, Report: report}

	server.Check(ctx, func(status int, header http.Header, body []byte) (string, error) {
		release, err := parseRelease(status, header, body)
		return release.Name, err
	})
}
