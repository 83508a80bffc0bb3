package proxy

import (
	"net/http"
	"net/http/httputil"
	"strings"
)

// passPlain returns the handler of plain HTTP requests for other hosts. It changes only the hop-by-hop fields.
func passPlain(outside *Outside) http.Handler {
	forwarder := &httputil.ReverseProxy{
		Transport:     outside.Transport(),
		FlushInterval: -1,
		ErrorLog:      silent,
		Rewrite:       func(r *httputil.ProxyRequest) { restore(r, outside) },
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			http.Error(w, unreachable(r.URL.Host, err), http.StatusBadGateway)
		},
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Content-Type"] = nil // net/http would guess one
		_ = http.NewResponseController(w).EnableFullDuplex()
		forwarder.ServeHTTP(w, r)
	})
}

// restore undoes what net/http changes in a request: it drops some fields and parameters, and encodes the path anew.
func restore(r *httputil.ProxyRequest, outside *Outside) {
	for _, name := range []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto"} {
		if values, ok := r.In.Header[name]; ok {
			r.Out.Header[name] = values
		}
	}

	target := r.Out.URL
	target.RawQuery = r.In.URL.RawQuery

	via := outside.proxyFor(target)
	sendsWholeURL := via != nil && !isSOCKS(via) && target.Scheme == "http"
	if target.RawPath == "" { // the usual encoding
		return
	}

	switch {
	case sendsWholeURL:
		target.Opaque = "//" + target.Host + target.RawPath
	case !strings.HasPrefix(target.RawPath, "//"):
		target.Opaque = target.RawPath
	}
}
