package loopback

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/pageframe"
	"mirrornet/pkg/util/writefile"
)

const tiersPath = "/cache"

// frozenAfter is the silence after which a process that has taken a connection counts as frozen.
const frozenAfter = 3 * time.Second

const installMemcached = "Install memcached for the last step (apt install memcached, or brew install memcached)."

var memorySetting = regexp.MustCompile(`\bmemory: *[^,}\s]+`)

func (d *demo) tiersURL() string { return "http://" + d.linksPlace().http() + tiersPath }

func hasMemcached() bool {
	_, err := exec.LookPath("memcached")
	return err == nil
}

// serveTiers reports how one answer comes from each tier in turn: as a page to a browser, and otherwise as text.
func (d *demo) serveTiers(w http.ResponseWriter, r *http.Request) {
	d.showingTiers.Lock()
	defer d.showingTiers.Unlock()

	// A client that leaves must not interrupt a change of settings.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), time.Minute)
	defer cancel()

	var report tiersReport
	report.Failure = d.showTiers(ctx, &report)

	mediaType, write := apispec.Plain, report.writeText
	if strings.Contains(r.Header.Get("Accept"), apispec.HTML) {
		mediaType, write = apispec.HTML, report.writePage
	}

	w.Header().Set("Content-Type", mediaType+"; charset=utf-8")
	w.Header().Set("Content-Security-Policy", pageframe.Policy)
	w.Header().Set("Cache-Control", "no-store")
	if report.Failure != nil {
		w.WriteHeader(http.StatusBadGateway)
	}
	write(w)
}

func (d *demo) showTiers(ctx context.Context, report *tiersReport) error {
	p, err := d.cachingRegion(ctx)
	report.Root = p.url()
	if err != nil {
		return err
	}

	target, err := d.firstRequest(ctx)
	if err != nil {
		return err
	}
	report.Region, report.URL = p.region, p.url()+target

	// A stopped node cannot confirm the purge, so only the next response tells whether it worked.
	purgeErr := d.control(ctx, p, "purge", "--url", target)

	miss, err := d.ask(ctx, p, target)
	if err != nil {
		return err
	}
	if !is200(miss) || isHit(miss) {
		return errors.Join(purgeErr, fmt.Errorf("the origin did not answer: %s, Cache-Status %q; its log is %s",
			miss.Status, cacheStatus(miss), d.log("origin")))
	}
	report.add("1. From the origin", "after a purge of that URL", miss)

	hit, err := d.waitForHit(ctx, p, target, "memory")
	if err != nil {
		return err
	}
	report.add("2. From the memory of the edge", "which has just stored the answer", hit)

	if !hasMemcached() {
		report.Advice = installMemcached + "\nThen start the demo again."
		return nil
	}

	if err := d.reachMemcached(ctx, p.region); err != nil {
		return err
	}
	return d.withoutMemory(ctx, p, func() error {
		hit, err := d.waitForHit(ctx, p, target, "memcached")
		if err == nil {
			report.add("3. From the region's memcached", "after the edge's memory was emptied", hit)
		}
		return err
	})
}

// reachMemcached returns an error unless a region's memcached responds. A frozen one still takes connections.
func (d *demo) reachMemcached(ctx context.Context, region string) error {
	socket, err := d.socket(region)
	if err != nil {
		return err
	}

	tier, err := memcached.New(memcached.Config{Servers: []string{socket}, Timeout: frozenAfter})
	if err != nil {
		return err
	}

	if _, err := tier.Usage(ctx); err != nil {
		return fmt.Errorf("the memcached of %s is down, so there is no step 3; start it with %s", region,
			shellLine("memcached", memcachedFlags(socket)...))
	}
	return nil
}

// cachingRegion returns a region that serves requests itself. A drained one passes them on, so its caches stay empty.
func (d *demo) cachingRegion(ctx context.Context) (place, error) {
	regions := d.builtinRegions()
	failure := errors.New("no region runs; start one with " + d.edgeCommand(regions[0].region))
	drained := regions[0]

	for _, p := range regions {
		// A frozen edge accepts the connection, and never responds.
		brief, cancel := context.WithTimeout(ctx, frozenAfter)
		page, err := d.ask(brief, p, "/-/network?part=live")
		cancel()
		if err != nil {
			continue
		}

		// Pages are routed like API requests, and need no origin.
		if page.Header.Get(header.Region) == p.region {
			return p, nil
		}
		drained = p
		failure = errors.New("the running regions pass their requests on; end a drain with " +
			shellLine(typed(d.Edge), "resume", p.region, "--config", d.settingsFile(p.region)))
	}
	return drained, failure
}

// withoutMemory calls f while an edge's memory tier is too small for any response.
func (d *demo) withoutMemory(ctx context.Context, p place, f func() error) (err error) {
	file := d.settingsFile(p.region)
	settings, err := os.ReadFile(file)
	if err != nil {
		return err
	}

	reload := func(ctx context.Context, text []byte) error {
		if err := writefile.Replace(file, text, 0o644); err != nil {
			return err
		}
		return d.control(ctx, p, "reload")
	}
	defer func() { err = errors.Join(err, reload(context.WithoutCancel(ctx), settings)) }()

	if err := reload(ctx, memorySetting.ReplaceAll(settings, []byte("memory: 1KiB"))); err != nil {
		return err
	}
	return f()
}

// control runs a command of the program edge against a region's admin listener.
func (d *demo) control(ctx context.Context, p place, args ...string) error {
	args = append(args, "--admin", p.admin(), "--config", d.settingsFile(p.region))
	cmd := exec.CommandContext(ctx, d.Edge, args...)
	cmd.Env = d.edgeEnvironment()

	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", shellLine(d.Edge, args...), err, out)
	}
	return nil
}

func cacheStatus(r *http.Response) string { return strings.Join(r.Header.Values("Cache-Status"), ", ") }
func serverTiming(r *http.Response) string {
	return strings.Join(r.Header.Values("Server-Timing"), ", ")
}
func isHit(r *http.Response) bool { return strings.Contains(cacheStatus(r), "; hit") }
