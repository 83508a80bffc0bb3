package filesite

import (
	"net/http"
	"net/url"
	"path"
	"strings"
)

// This file tells a redirect to a file's new place from one to a maintenance page.

// newPlace returns where the redirect for an address leads. It returns nil unless that keeps the name of the file.
func newPlace(from *url.URL, resp *http.Response) *url.URL {
	location := resp.Header.Get("Location")
	if location == "" {
		return nil
	}

	to, err := from.Parse(location)
	if err != nil || path.Base(to.Path) != path.Base(from.Path) {
		return nil
	}
	return to
}

// isMove reports whether a response says that the file at an address has moved for good.
func isMove(from *url.URL, resp *http.Response) bool {
	to := newPlace(from, resp)
	if to == nil || !isPermanent(resp.StatusCode) {
		return false
	}

	// A host's top folder has no name. Another host's may be a status page.
	if from.Path == "/" {
		return false
	}

	// A gate for browsers leads back to the same file, with a cookie or a query.
	return to.Scheme != from.Scheme || to.Host != from.Host || to.Path != from.Path
}

func isPermanent(status int) bool {
	return status == http.StatusMovedPermanently || status == http.StatusPermanentRedirect
}

// newBase returns the URL of the origin that has a moved file at the same target, or "" if there is none.
func (o *origin) newBase(from *url.URL, resp *http.Response) string {
	if !isMove(from, resp) {
		return ""
	}
	to := newPlace(from, resp)

	folder, keepsTarget := strings.CutSuffix(to.Path, strings.TrimPrefix(from.Path, o.base.Path))
	if !keepsTarget || (to.Scheme != "http" && to.Scheme != "https") {
		return ""
	}
	return (&url.URL{Scheme: to.Scheme, Host: to.Host, Path: folder}).String()
}

// deliversMoved reports whether the site delivers a file at its new place. Only the mirrored folder is ever asked.
func (s *search) deliversMoved(denial *http.Response) bool {
	to := newPlace(s.denied.URL, denial)
	if to == nil {
		return false
	}

	isAtSite := to.Host == s.base.Host || to.Host == s.denied.Host
	to = Canonical(to)
	if !isAtSite || !strings.HasPrefix(to.Path, s.base.Path+"/") {
		return false
	}
	return s.delivers(s.targetOf(to))
}
