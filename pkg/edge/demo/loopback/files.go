package loopback

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/writefile"
)

var urlLine = regexp.MustCompile(`(?m)^url:.*$`)

const networkFile = `# The demo rewrites this file at each start, and moves added region files to earlier-regions.
canonical: [http://rest.localhost:%d]
home: europe
routing: {navigation: redirect, api: proxy} # the default is api: serve
`

// writeRegions copies the region files, with addresses on loopback.
func (d *demo) writeRegions() error {
	dir := filepath.Join(d.Dir, "regions")
	for _, sub := range []string{dir, filepath.Join(d.Dir, "log")} {
		if err := os.MkdirAll(sub, 0o755); err != nil {
			return err
		}
	}

	if err := d.setAside(dir); err != nil {
		return err
	}
	if err := d.forgetEarlierRun(); err != nil {
		return err
	}

	for _, p := range d.builtinRegions() {
		text, err := d.regionFile(p.region + ".yaml")
		if err != nil {
			return err
		}
		text = urlLine.ReplaceAll(text, []byte("url: "+p.url()))
		if err := writefile.Replace(filepath.Join(dir, p.region+".yaml"), text, 0o644); err != nil {
			return err
		}
	}

	network := fmt.Sprintf(networkFile, d.builtinRegions()[0].port) + d.datasetsSection()
	return writefile.Replace(filepath.Join(dir, "network.yaml"), []byte(network), 0o644)
}

// forgetEarlierRun keeps the edges that were added during an earlier run out of receipts. The edges also forget that
// run's data, because they would refuse the sample until all of them have seen that the real data is gone.
func (d *demo) forgetEarlierRun() error {
	states, _ := os.ReadDir(filepath.Join(d.Dir, "state")) // missing at the first run
	for _, state := range states {
		for _, name := range []string{"members.json", "catalogue.json", "origins.json", "datasets"} {
			err := os.RemoveAll(filepath.Join(d.Dir, "state", state.Name(), name))
			if err != nil && state.IsDir() {
				return err
			}
		}
	}
	return nil
}

// setAside moves away the region files that were added during an earlier run. Their edges are not running, so the map
// would show the regions as unreachable.
func (d *demo) setAside(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name, _, _ := strings.Cut(e.Name(), ".")
		own := name == "network" || slices.ContainsFunc(d.builtinRegions(), func(p place) bool { return p.region == name })
		if own || name == "" || e.IsDir() {
			continue
		}
		aside := filepath.Join(d.Dir, "earlier-regions")
		if err := os.MkdirAll(aside, 0o755); err != nil {
			return err
		}
		from, to := filepath.Join(dir, e.Name()), filepath.Join(aside, e.Name())
		if err := os.Rename(from, to); err != nil {
			return err
		}
		fmt.Fprintf(d.Out,
			"Region %s from an earlier run has no running edge, so its file was moved. To restore it:\n  %s && %s &\n",
			name, shellLine("mv", to, from), d.edgeCommand(name))
	}
	return nil
}

// placeOf returns the listening port of a region's edge. It is the port of the region's URL.
func (d *demo) placeOf(name string) (place, error) {
	for _, p := range d.builtinRegions() {
		if p.region == name {
			return p, nil
		}
	}
	dir := filepath.Join(d.Dir, "regions")
	m, err := region.Load(dir)
	if err != nil {
		return place{}, err
	}
	r, ok := m.Region(region.Name(name))
	if !ok {
		return place{}, fmt.Errorf("no file describes %s; write %s", name, filepath.Join(dir, name+".yaml"))
	}
	u, err := url.Parse(r.URL)
	if err != nil {
		return place{}, err
	}
	port, err := strconv.Atoi(u.Port())
	if err != nil || port < 1024 || port > 64000 {
		return place{}, fmt.Errorf("%s: url %s has no port to listen on; write one like http://%s.localhost:8084",
			filepath.Join(dir, name+".yaml"), r.URL, name)
	}
	return place{name, port}, nil
}

const edgeFile = `# Written by the demo.
node: %[1]s-1
region: %[1]s
regions: ./regions
state: ./state/%[1]s
listen: {http: %[2]s, dns: {listen: %[8]s}}
admin: {listen: %[3]s}
advertise: http://%[2]s
addresses: [192.0.2.%[9]d, "2001:db8::%[9]d"] # documentation addresses, which identify the region in DNS
origins: [http://%[4]s]
catalogue: auto
cache: {memory: 64MiB, memcached: %[5]s}
geo: {database: ./demo-city.mmdb}
gossip: {listen: %[6]s, join: [%[7]s]}
trusted_proxies: [127.0.0.0/8, "::1/128"]
access_log: true
`

func (d *demo) settingsFile(region string) string {
	return filepath.Join(d.Dir, "edge-"+region+".yaml")
}

func (d *demo) writeEdge(p place, socket string) (string, error) {
	memcached := "[]"
	if socket != "" {
		memcached = "[" + strconv.Quote(socket) + "]"
	}
	join := ""
	for _, o := range d.builtinRegions() {
		if o.region != p.region {
			if join != "" {
				join += ", "
			}
			join += o.gossip()
		}
	}
	file := d.settingsFile(p.region)
	text := fmt.Appendf(nil, edgeFile, p.region, p.http(), p.admin(), d.edgeOrigin(), memcached,
		p.gossip(), join, p.dns(), p.port%100)
	return file, writefile.Replace(file, text, 0o644)
}

// complete reports whether a node sees all three regions serving and knows a
// catalogue.
func (d *demo) complete(resp *http.Response) bool {
	var s status.Report
	if resp.StatusCode != http.StatusOK || json.NewDecoder(resp.Body).Decode(&s) != nil || s.Catalogue == nil {
		return false
	}
	serving := 0
	for _, r := range s.Regions {
		for _, p := range d.builtinRegions() {
			if string(r.Name) == p.region && r.State == "serving" {
				serving++
			}
		}
	}
	return serving == len(d.builtinRegions())
}

var errEnded = errors.New("without an error")
