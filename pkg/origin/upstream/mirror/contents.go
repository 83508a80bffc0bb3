package mirror

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/util/cli"
)

// contents is what a folder holds before it is opened.
type contents struct {
	server   *url.URL // nil for a new folder without --upstream
	releases releases
	stats    disk.Stats
	wasUsed  bool // responses have been written to it
}

// A Summary describes a folder.
type Summary struct {
	Release upstream.Release // that a mirror without Pinned would serve; zero if the folder has no responses
	disk.Stats
}

// Inspect describes c.Dir without changing it.
func Inspect(ctx context.Context, c Config) (Summary, error) {
	server, err := ParseURL(c.URL)
	if err != nil {
		return Summary{}, err
	}

	held, err := readContents(ctx, c, server)
	if err != nil {
		return Summary{}, cli.Configf("--cache-dir %s: %w", c.Dir, err)
	}
	if !held.wasUsed {
		return Summary{}, nil
	}
	return Summary{held.releases.latest(), held.stats}, nil
}

// readContents changes nothing in the folder. It refuses the folder of another server. server is nil without
// --upstream.
func readContents(ctx context.Context, c Config, server *url.URL) (contents, error) {
	found, err := readIndex(c.Dir)
	if err != nil {
		return contents{}, err
	}

	held := contents{server: server, releases: found.all()}
	if server == nil {
		held.server = found.server
	}
	if found.server != nil && identity(found.server) != identity(held.server) {
		return held, otherServer(found.server.String(), server)
	}

	if _, err := os.Stat(c.Dir); err != nil { // readIndex has reported every error but its absence
		return held, nil
	}

	diskTier, err := disk.Open(disk.Config{Dir: c.Dir, ReadOnly: true})
	if err != nil {
		return held, err
	}
	defer diskTier.Close()
	held.stats, held.wasUsed = diskTier.Stats(), diskTier.WasUsed()

	// Generations count from 0, so a short list has lost some. Versions before 0.4.0 wrote no markers.
	_, hasPinned := held.releases.find(c.Pinned)
	mayHidePinned := c.Pinned != "" && !hasPinned && len(held.releases) <= held.releases.latest().Generation
	incomplete := found.server == nil || len(held.releases) == 0 || mayHidePinned
	if !incomplete || !held.wasUsed {
		return held, nil
	}

	c.Upstream.Logger.Warn("the cache folder does not list all its releases; reading them from the responses",
		"folder", c.Dir)
	err = held.readKeys(ctx, diskTier)
	return held, err
}

// readKeys adds the server and the releases that the responses name.
func (c *contents) readKeys(ctx context.Context, diskTier *disk.Store) error {
	byServer := map[string]releases{}
	err := diskTier.Keys(ctx, func(key string) {
		server, r, ok := parseKey(key)
		if ok {
			list := byServer[server]
			list.add(r)
			byServer[server] = list
		}
	})
	if err != nil || len(byServer) == 0 {
		return err
	}

	servers := slices.Sorted(maps.Keys(byServer))
	if c.server == nil && len(servers) > 1 {
		return fmt.Errorf("%s is lost, and the folder holds responses of %s; name one with --upstream", mirrorFile,
			strings.Join(servers, " and "))
	}
	if c.server == nil {
		host, _, _ := strings.Cut(servers[0], "/")
		c.server = &url.URL{Scheme: "https", Host: host, Path: servers[0][len(host):]}
	}

	own := byServer[identity(c.server)]
	if len(own) == 0 {
		return otherServer(servers[0], c.server)
	}
	for _, r := range own {
		c.releases.add(r)
	}
	return nil
}

func otherServer(owner string, server *url.URL) error {
	return fmt.Errorf("the folder holds responses of %s, not of %s; give each server its own folder", owner, server)
}

// start returns the release with which a mirror opens the folder, or an error if the folder does not suit c.
func (c contents) start(config Config) (upstream.Release, error) {
	pinned, hasPinned := c.releases.find(config.Pinned)

	switch {
	case config.Offline && c.server == nil:
		return pinned, fmt.Errorf("the folder has no %s that can be read, and no responses; give a whole folder that "+
			"origin prefetch or origin serve --upstream has filled", mirrorFile)
	case config.Pinned == "":
		return c.releases.latest(), nil
	case hasPinned:
		return pinned, nil
	case config.Offline:
		return pinned, fmt.Errorf("the folder has no release %s for --release; its releases are: %s", config.Pinned,
			c.releases)
	}

	added := upstream.Release{Name: config.Pinned, Data: config.PinnedData}
	if len(c.releases) > 0 {
		added.Generation = c.releases.latest().Generation + 1
	}
	return added, nil
}
