package loopback

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"mirrornet/pkg/protocol/header"
)

const (
	pinnedProcess = "pinned-origin"
	pinnedPrefix  = "/datasets/pinned"
)

const pinnedSection = `datasets:
  pinned:
    hostnames: [pinned.rest.localhost]
    origins: [http://%s]
`

func (d *demo) pinnedOrigin() string { return place{port: 8001 + d.Offset}.http() }

// datasetsSection returns the part of network.yaml that declares Config.Pinned.
func (d *demo) datasetsSection() string {
	if d.Pinned == "" {
		return ""
	}
	return fmt.Sprintf(pinnedSection, d.pinnedOrigin())
}

// startPinned starts the origin of Config.Pinned, and waits until it is healthy.
func (d *demo) startPinned(ctx context.Context) error {
	if d.Pinned == "" {
		return nil
	}

	args := []string{"serve", "--listen", d.pinnedOrigin(), "--db", d.Pinned,
		"--site", "http://" + d.builtinRegions()[0].http() + pinnedPrefix}
	p := &process{name: pinnedProcess, log: d.log(pinnedProcess), restart: shellLine(d.Origin, args...),
		pidFile: d.pidFile(pinnedProcess)}

	if err := d.processes.start(p, d.Origin, args...); err != nil {
		return err
	}
	return d.waitFor(ctx, "http://"+d.pinnedOrigin()+"/-/healthz", 60*time.Second, is200)
}

// showPinned asks for the release of Config.Pinned, by prefix and by hostname.
func (d *demo) showPinned(ctx context.Context, p place) error {
	if d.Pinned == "" {
		return nil
	}

	hostname := fmt.Sprintf("pinned.rest.localhost:%d", p.port)
	for _, way := range []struct{ host, prefix, meaning string }{
		{fmt.Sprintf("%s.localhost:%d", p.region, p.port), pinnedPrefix, "the pinned dataset, by its prefix"},
		{hostname, "", "the same by its hostname"},
	} {
		target := way.prefix + "/info/data"
		response, err := d.ask(ctx, p, target, "Host: "+way.host)
		if err != nil {
			return err
		}
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s%s returned %s; its origin's log is %s",
				way.host, target, response.Status, d.log(pinnedProcess))
		}

		fmt.Fprintf(d.Out, "$ curl -si http://%s%s\n", way.host, target)
		d.line(response, header.Release, way.meaning)
	}
	return nil
}
