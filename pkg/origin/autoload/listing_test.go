package autoload

import (
	"io"
	"net/http"
	"net/url"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/transport/sitefetch"
)

type refusingSite struct{}

func (refusingSite) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, syscall.ECONNREFUSED
}

func TestOnlyAnEmptyFolderWaitsForTheList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(Config{From: &url.URL{Scheme: "http", Host: "site.test", Path: "/"}, Cache: t.TempDir(),
			Transport: refusingSite{}, Stderr: io.Discard})
		defer r.Finish(t.Context())

		for _, hasData := range []bool{true, false} {
			began := time.Now()
			_, err := r.Species(Edition{Release: 116}, hasData)

			if took := time.Since(began); err == nil || (took < sitefetch.MaxWait) != hasData {
				t.Errorf("the folder has data: %t; got %v after %v", hasData, err, took)
			}
		}
	})
}
