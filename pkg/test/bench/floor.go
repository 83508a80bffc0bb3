//go:build linux

package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"time"
)

// floorName labels a net/http server that sends a constant response. No handler under net/http can cost less.
const floorName = "floor"

// floorMain runs the floor server.
func floorMain(args []string) error {
	f := flag.NewFlagSet(floorName, flag.ContinueOnError)
	addr := f.String("listen", "", "address")
	name := f.String("row", "", "row whose response to send")
	if err := f.Parse(args); err != nil {
		return err
	}
	for _, row := range rows() {
		if row.name == *name {
			server := &http.Server{Addr: *addr, Handler: floorHandler(row), ReadHeaderTimeout: 10 * time.Second,
				IdleTimeout: 2 * time.Minute}
			return server.ListenAndServe()
		}
	}
	return fmt.Errorf("-row: unknown row %q", *name)
}

func floorHandler(row row) http.HandlerFunc {
	status, text := http.StatusOK, body(row.target(0), row.size)
	header := http.Header{"Content-Type": {"application/json"}, "Cache-Control": {"public, max-age=86400"},
		"Etag": {tag(row.target(0))}, "Age": {"60"}}
	if row.setup.Range {
		status, text = http.StatusPartialContent, text[:rangeSize]
		header.Set("Content-Range", fmt.Sprintf("bytes 0-%d/%d", rangeSize-1, row.size))
	}
	return func(w http.ResponseWriter, _ *http.Request) {
		maps.Copy(w.Header(), header)
		w.WriteHeader(status)
		w.Write(text)
	}
}

func startFloor(_ context.Context, r *rig, s *server) error {
	return s.run(r, r.self, floorName, "-listen", s.Addr, "-row", s.row.name)
}
