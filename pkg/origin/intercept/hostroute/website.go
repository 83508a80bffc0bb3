package hostroute

import (
	"bytes"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// biomaRt needs these two pages of the website before it opens any mart.
const (
	homePath     = "/index.html"
	archivesPath = "/info/website/archives/index.html"
)

func isPage(r *http.Request) bool {
	isRead := r.Method == http.MethodGet || r.Method == http.MethodHead
	return isRead && (r.URL.Path == homePath || r.URL.Path == archivesPath)
}

// hasPages reports whether the names of a promise get the two pages from us. The main website does so even if no server
// fits it, because biomaRt finds GRCh37 and the archives there.
func (rt *Router) hasPages(p apispec.Promise) bool {
	isMainSite := p == apispec.Promise{}
	return !p.REST && (rt.serverFor(p) != nil || (isMainSite && rt.servesMart))
}

func (rt *Router) servePage(w http.ResponseWriter, r *http.Request) {
	content := "<p>mirrornet answers BioMart's requests for this name.</p>\n"
	if r.URL.Path == archivesPath {
		content = archiveList(rt.releaseOfSite(), time.Now())
		if rt.divertsDefault() { // version = 116 must differ from no version
			content = strings.Replace(content, DefaultHost, PinnedHost, 1)
		}
	}

	rt.tally.add(hostname(r.URL.Host), paged, "")

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	io.WriteString(w, "<!DOCTYPE html>\n<html><head><title>mirrornet</title></head><body>\n"+content+"</body></html>\n")
}

// releaseOfSite returns the release of www, and makes it a promise for the rest of the run.
func (rt *Router) releaseOfSite() string {
	s := rt.serverFor(apispec.Promise{})
	if s == nil || s.silence != nil {
		return strconv.Itoa(apispec.Archives()[0].Release) // Ensembl's own
	}

	// With species of several releases, www promises none. A pinned program then uses the archive's name.
	if len(s.otherReleases) > 0 || s.martRelease != "" {
		return apispec.NoRelease
	}

	rt.siteRelease.CompareAndSwap(nil, &s.latest.Load().release)
	return *rt.siteRelease.Load()
}

var releaseNumber = regexp.MustCompile(`^[0-9]{2,3}$`)

// archiveList lists all archives, so that one which is not loaded still leads to Ensembl. biomaRt needs exactly this
// class, <li> without attributes, a name of 2 to 6 signs, a month, and one entry that is "this site".
func archiveList(siteRelease string, now time.Time) string {
	const thisSite = " - this site"

	var items strings.Builder
	add := func(host, name, month, mark string) {
		fmt.Fprintf(&items, "<li><a href=\"https://%s.%s\">Ensembl %s: %s</a>%s</li>\n", host, domain, name, month, mark)
	}

	add("grch37", "GRCh37", "Feb 2014", "")

	for _, a := range apispec.Archives() {
		release, mark := strconv.Itoa(a.Release), ""
		if release == siteRelease {
			mark = thisSite
		}
		add(a.Name+".archive", release, strings.ToUpper(a.Name[:1])+a.Name[1:3]+" "+a.Name[3:], mark)
	}

	if !strings.Contains(items.String(), thisSite) {
		if !releaseNumber.MatchString(siteRelease) {
			siteRelease = "local"
		}
		add("www", siteRelease, now.Format("Jan 2006"), thisSite)
	}
	return "<div class=\"plain-box float-right archive-box\"><ul>\n" + items.String() + "</ul></div>\n"
}

var martAddress = regexp.MustCompile(`\s(host|port|path)="[^"]*"`)

// renameRegistry makes a registry name the address that the client used, because some clients go where it says. Any
// other body stays as it is.
func renameRegistry(body []byte, used *url.URL) []byte {
	if !bytes.HasPrefix(bytes.TrimSpace(body), []byte("<MartRegistry>")) {
		return body
	}

	values := map[string]string{"host": hostname(used.Host), "port": used.Port(), "path": martPath}
	if used.Port() == "" {
		values["port"] = map[string]string{"http": "80", "https": "443"}[used.Scheme]
	}

	return martAddress.ReplaceAllFunc(body, func(attribute []byte) []byte {
		name, _, _ := strings.Cut(string(attribute[1:]), "=")
		return fmt.Appendf(nil, ` %s="%s"`, name, html.EscapeString(values[name]))
	})
}
