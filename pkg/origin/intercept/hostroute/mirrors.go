package hostroute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/status"
)

// fileHost is Ensembl's download site.
const fileHost = "ftp." + domain

const (
	// headerTime limits the wait for a mirror if the site can take its place. R and a load give up after a minute.
	headerTime = 30 * time.Second
	// restTime is how long the site takes the place of a mirror whose regions are all silent.
	restTime = time.Minute
)

var (
	errNotMirrored = errors.New("no server mirrors this request")
	errNoHeader    = fmt.Errorf("no response in %s", headerTime)
)

// A mirrorSpec is a server's copy of a folder of Ensembl's download site. It travels to a loader as JSON.
type mirrorSpec struct {
	Folder  string     // the path on the site, without a final slash
	Server  string     // the URL that the user has written, perhaps with credentials
	Regions []*url.URL // the base URLs of the server's regions, the best one first
	Prefix  string     // the path of the folder below each of these URLs
}

// mirrorsOf returns the parts of Ensembl's download site that a server's sites have.
func mirrorsOf(sites []status.Site, server *url.URL, regions []*url.URL) (found []mirrorSpec) {
	for _, site := range sites {
		for _, origin := range site.OriginURLs {
			u, err := url.Parse(origin)
			if err == nil && isFileHost(u.Host) {
				found = append(found, mirrorSpec{Folder: u.Path, Server: server.String(), Regions: regions, Prefix: site.Path})
				break // a site's origins have the same files
			}
		}
	}
	return found
}

func isFileHost(host string) bool {
	port := (&url.URL{Host: host}).Port()
	return hostname(host) == fileHost && (port == "" || port == "80" || port == "443")
}

// mirror is a [mirrorSpec] in use.
type mirror struct {
	*server
	folder      string
	silentSince atomic.Pointer[time.Time]
}

// mirrors are asked in their order.
type mirrors []*mirror

func openMirrors(described []mirrorSpec, transport http.RoundTripper) (opened mirrors) {
	for _, m := range described {
		named, _ := url.Parse(m.Server) // mirrorsOf has printed it
		regions := newRegions(baseURL(named), m.Regions, m.Prefix)

		s := &server{name: regions.named.url.String(), client: newClient(transport, named), regions: regions,
			pingPath: healthPath}
		opened = append(opened, &mirror{server: s, folder: m.Folder})
	}
	return opened
}

// fetch returns the first mirror's answer as a response of the site, and that mirror's name. mayUseSite tells whether
// the caller asks the site after an error.
func (ms mirrors) fetch(r *http.Request, mayUseSite bool) (resp *http.Response, name string, failure error) {
	for _, m := range ms {
		if !m.covers(r) {
			continue
		}

		resp, err := m.fetch(r, mayUseSite)
		if err == nil {
			return resp, m.name, nil
		}
		failure = cmp.Or(failure, fmt.Errorf("the server %s %w", m.name, err))
	}
	return nil, "", cmp.Or(failure, errNotMirrored)
}

func (m *mirror) covers(r *http.Request) bool {
	rest, isBelow := strings.CutPrefix(cmp.Or(r.URL.Path, "/"), m.folder+"/")
	clean := path.Clean("/" + rest)

	isRead := (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.ContentLength == 0
	isOfServer := leavesDataset(r.URL.Path, clean) || strings.HasPrefix(clean, "/-/")
	return isRead && isFileHost(r.URL.Host) && isBelow && !isOfServer
}

// fetch tries each region once.
func (m *mirror) fetch(r *http.Request, mayUseSite bool) (resp *http.Response, failure error) {
	if since := m.silentSince.Load(); mayUseSite && since != nil && time.Since(*since) < restTime {
		return nil, noAnswer(errNoSignOfLife)
	}

	ctx, cancel := context.WithCancelCause(r.Context())
	if mayUseSite {
		defer time.AfterFunc(headerTime, func() { cancel(errNoHeader) }).Stop()
	}

	began := time.Now()
	hasResponded := false
	order := m.inOrder()

	for i, at := range order {
		resp, err := m.askRegion(ctx, r, at)
		if err != nil {
			failure = cmp.Or(failure, noAnswer(err))
			continue
		}

		// The server's rate limit must not fail a script that works at the site.
		isLimited := mayUseSite && resp.StatusCode == http.StatusTooManyRequests && !isOfSite(resp)
		lacksDataset := resp.StatusCode == http.StatusNotFound && !isOfSite(resp)
		if isLimited || lacksDataset || isOutage(resp.StatusCode) {
			resp.Body.Close()
			hasResponded = true
			failure = fmt.Errorf("answers with status %d", resp.StatusCode)
			if isLimited {
				break
			}
			continue
		}

		at.prefer(order[:i])
		m.adapt(resp, r)
		resp.Body = cancellingBody{resp.Body, cancel}
		return resp, nil
	}

	// A refused connection costs no time, so a server that restarts is used again at once.
	if !hasResponded && ctx.Err() == nil && time.Since(began) > quietTime {
		m.silentSince.Store(new(time.Now()))
	}
	cancel(nil)
	return nil, failure
}

// isOfSite tells a response that a node has forwarded or stored from one of the node's own.
func isOfSite(resp *http.Response) bool {
	caches := strings.Join(resp.Header.Values("Cache-Status"), ",")
	return strings.Contains(caches, "; hit") || strings.Contains(caches, "; fwd")
}

// askRegion returns a response whose body is unread. The caller must end ctx.
func (m *mirror) askRegion(ctx context.Context, r *http.Request, at *region) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := m.watch(ctx, at, new(atomic.Bool), func() { cancel(errNoSignOfLife) })
	defer stop()

	header := forwardedHeader(r.Header)
	header.Del("Authorization") // both are meant for Ensembl
	header.Del("Cookie")

	return m.client.follow(at.url, moved(r.URL, m.folder, at.url), func(to *url.URL) *http.Request {
		return (&http.Request{Method: r.Method, URL: to, Header: header.Clone()}).WithContext(ctx)
	})
}

// adapt makes a mirror's response the site's response to r. So a load stores and resumes only the site's URLs.
func (m *mirror) adapt(resp *http.Response, r *http.Request) {
	// A client would remember these for Ensembl's name, also after the run.
	resp.Header.Del("Alt-Svc")
	resp.Header.Del("Strict-Transport-Security")

	location, err := resp.Location()
	answering := resp.Request.URL.Host
	resp.Request = r
	if err != nil {
		return
	}

	i := slices.IndexFunc(m.regions.all, func(at *region) bool {
		isOnServer := location.Host == answering || strings.EqualFold(location.Host, at.url.Host)
		return isOnServer && strings.HasPrefix(location.Path, at.url.Path+"/")
	})
	if i >= 0 {
		site := &url.URL{Scheme: r.URL.Scheme, Host: r.URL.Host, Path: m.folder}
		resp.Header.Set("Location", moved(location, m.regions.all[i].url.Path, site).String())
	}
}

// moved returns a URL with another base in place of its host and folder. The rest keeps its encoding.
func moved(u *url.URL, folder string, base *url.URL) *url.URL {
	to := *base
	to.Path += cmp.Or(strings.TrimPrefix(u.Path, folder), "/")
	to.RawPath = base.EscapedPath() + strings.TrimPrefix(u.EscapedPath(), folder)
	to.RawQuery = u.RawQuery
	to.ForceQuery = u.ForceQuery
	return &to
}
