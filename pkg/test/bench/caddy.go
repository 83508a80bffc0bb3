//go:build linux

package main

import (
	"context"
	"path/filepath"
)

// caddyName is the peer for HTTP/3. It takes part only in rows that name it.
const caddyName = "caddy"

const caddyNote = "caddy has no cache: it sends the origin's body and headers as a constant from its configuration"

func startCaddy(_ context.Context, r *rig, s *server) error {
	target := s.row.target(0)
	data := struct {
		*server
		Tag, Body string
	}{s, tag(target), string(body(target, s.row.size))}

	file := filepath.Join(s.Dir, "caddy.json")
	if err := write(file, "caddy.json", data); err != nil {
		return err
	}
	return s.run(r, "env", "XDG_DATA_HOME="+s.Dir, "XDG_CONFIG_HOME="+s.Dir, "caddy", "run", "--config", file)
}
