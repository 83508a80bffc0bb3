package miss

import (
	"context"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// A former owner of a file may still have a version that the site has since replaced. Other siblings then have parts of
// the new version, and the new index. htslib must not get the old file for that index, and after rsync the dates of the
// two do not show the difference. So htslib gets a sibling's file or index only if the siblings agree on its version.

// versionFields are what [httpcache.VersionsDiffer] reads.
var versionFields = [...]string{"Etag", "Last-Modified"}

// OnlyPartsError is [ErrNotCached] for a file of which this node has some parts.
type OnlyPartsError struct{ head http.Header }

func (e *OnlyPartsError) Error() string { return "miss: only parts of the file are stored" }
func (e *OnlyPartsError) Unwrap() error { return ErrNotCached }

// Describe names the version of the parts in the header of the error response.
func (e *OnlyPartsError) Describe(h http.Header) {
	for _, name := range versionFields {
		h[header.PartsPrefix+name] = e.head[name]
	}
}

// describedParts returns the version that [OnlyPartsError.Describe] has named. Its fields are empty if there is none.
func describedParts(h http.Header) http.Header {
	head := http.Header{}
	for _, name := range versionFields {
		head[name] = h[header.PartsPrefix+name]
	}
	return head
}

// openAtStores is [miss.sendToStores] for htslib's opening of a file. It asks all siblings.
func (m *miss) openAtStores(ctx context.Context, siblings []fetch.Source, out fetch.Request) (*fetch.Answer, error) {
	var first *fetch.Answer
	var versions []http.Header

	for _, node := range siblings {
		a, err := m.Network.Do(ctx, []fetch.Source{node}, out)
		if err != nil {
			continue
		}
		status, h := a.Response.StatusCode, a.Response.Header

		switch {
		case httpcache.Unusable(status), m.Doubts(status, h):
			versions = append(versions, describedParts(h))
		case first == nil:
			first = a
			continue
		default:
			versions = append(versions, h)
		}
		a.Response.Body.Close()
	}

	if first == nil {
		return nil, &fetch.Error{}
	}

	disagrees := func(other http.Header) bool { return httpcache.VersionsDiffer(first.Response.Header, other) }
	if slices.ContainsFunc(versions, disagrees) {
		first.Response.Body.Close()
		return nil, &fetch.Error{}
	}
	return first, nil
}
