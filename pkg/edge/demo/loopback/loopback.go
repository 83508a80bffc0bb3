// Package loopback runs a mirror network on loopback: an origin and three edges, as separate processes. If memcached
// is installed, each edge gets one. Both "edge demo" and "make run" call it.
package loopback

import (
	"context"
	"embed"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
)

// DefaultDir is the folder of "edge demo". It is not "run", which is a system folder if the working directory is /.
const DefaultDir = "edge-demo"

// MaxOffset keeps the highest port below 65536.
const MaxOffset = 56000

const geoFile = "demo-city.mmdb"

// Config describes a network.
type Config struct {
	Edge, Origin string    // the programs, as paths or as names in PATH
	Dir          string    // receives region files, settings, a small GeoIP database and logs
	Regions      string    // folder of the region files to copy; the default is the embedded copy
	Upstream, DB string    // the origin's data; the default is the sample genome
	Offset       int       // added to every port
	Out          io.Writer // receives the overview, and "ready"
	// Make means that the caller is "make run". Advice then names make targets, and edges inherit EDGE_ variables.
	Make bool
	// Genome, if set, is loaded into Dir and served instead of the sample genome.
	Genome Genome
	// Pinned, if set, is a data folder or genome file that a second origin serves as the dataset "pinned".
	Pinned string
	// Traffic makes made-up visitors send a few requests a second. It has no effect with an Upstream.
	Traffic bool
}

// demo holds the settings and processes of one run.
type demo struct {
	Config
	processes processes

	showingTiers sync.Mutex // held while serveTiers changes a cache
}

// StopSignals returns the signals that should end a demo. SIGHUP is one, except under nohup. Otherwise a closed
// terminal would leave a restarted edge running, because that process is not the demo's child.
func StopSignals() []os.Signal {
	if signal.Ignored(syscall.SIGHUP) {
		return []os.Signal{os.Interrupt, syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}
}

// Run runs the network until ctx ends, and then stops its processes.
func Run(ctx context.Context, c Config) error { return (&demo{Config: c}).network(ctx) }

// RunEdge runs the edge of one region in a running network, until ctx ends.
func RunEdge(ctx context.Context, c Config, region string) error {
	return (&demo{Config: c}).oneEdge(ctx, region)
}

// embedded holds copies of the repository's region files. A test keeps them equal.
//
//go:embed regions
var embedded embed.FS

func (d *demo) regionFile(name string) ([]byte, error) {
	if d.Regions == "" {
		return embedded.ReadFile("regions/" + name)
	}
	return os.ReadFile(filepath.Join(d.Regions, name))
}

// checkFolder refuses a folder with the region files of a real network, because the demo would replace them.
func (d *demo) checkFolder() error {
	dir := filepath.Join(d.Dir, "regions")
	files, _ := os.ReadDir(dir)
	if _, err := os.Stat(filepath.Join(d.Dir, geoFile)); err == nil || len(files) == 0 || d.Make {
		return nil
	}
	return fmt.Errorf("%s holds files that the demo did not write; name another folder with --dir", dir)
}

// edgeEnvironment hides the settings of an installed edge, which would override those of the demo.
func (d *demo) edgeEnvironment() []string {
	return slices.DeleteFunc(os.Environ(), func(v string) bool { return !d.Make && strings.HasPrefix(v, "EDGE_") })
}
