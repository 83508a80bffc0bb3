package httpcache

import (
	"net/http"
	"testing"
)

func TestDenialsAndFiles(t *testing.T) {
	page := http.Header{"Content-Type": {"Text/HTML; charset=utf-8"}}
	to := func(location string) http.Header { return http.Header{"Location": {location}} }

	for _, c := range []struct {
		target           string
		status           int
		header           http.Header
		isDenial, isFile bool
	}{
		{target: "/a.gz", status: 200, isFile: true},
		{target: "/README", status: 206, isFile: true},
		{target: "/a.gz", status: 200, header: page, isDenial: true},
		{target: "/a.gz", status: 206, header: page, isDenial: true},
		{target: "/pub/", status: 200, header: page},
		{target: "/help.HTML", status: 200, header: page},
		{target: "/help.html", status: 200},
		{target: "/a.gz", status: 304, header: page},
		{target: "/a.gz", status: 416, header: page},
		{target: "/a.gz", status: 416, header: http.Header{"Mirror-Denial": {string(Doubtful)}}, isDenial: true},

		{target: "/pub/", status: 404, isDenial: true},
		{target: "/a.gz", status: 403, isDenial: true},
		{target: "/a.gz", status: 429},
		{target: "/a.gz", status: 500},

		{target: "/a%2Cb", status: 301, header: to("https://site/base/a,b/")},
		{target: "/pub", status: 302, header: to("/down?from=/pub/"), isDenial: true},
		{target: "/a.gz", status: 301, header: to("/new/a.gz"), isDenial: true},
	} {
		isDenial, isFile := IsDenial(c.target, c.status, c.header), IsFile(c.target, c.status, c.header)
		if isDenial != c.isDenial || isFile != c.isFile {
			t.Errorf("%+v: got a denial: %t, a file: %t", c, isDenial, isFile)
		}
	}
}
