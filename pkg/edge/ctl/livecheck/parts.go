package livecheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/bytesize"
)

// checkState reports whether the node takes clients.
func (c *checker) checkState(context.Context) []Result {
	n := c.Node
	self, _ := member(n.Report, n.Node)

	r := ok("serving in region %s, version %s", n.Region, n.Version)
	switch {
	case n.Isolated:
		r = failed("it reaches no origin and no other region").
			advise("Mend the failures below. If they name no cause, check its routes, firewall and resolver.")
	case c.region.Name == "":
		r = warning("the network has no region %s, so the node gets no clients", n.Region).
			advise("If you have removed the region, run %s on this node. "+
				"Otherwise add the region's file with %s.",
				problem.Command("edge members leave"), problem.Command("edge regions apply"))
	case self.Drained != "":
		r = warning("the node is drained").advise("To end the drain, run %s.",
			problem.Command("edge resume "+n.Node))
	case c.region.Drained != "":
		r = warning("region %s is drained", n.Region).advise("To end the drain, run %s.",
			problem.Command("edge resume "+string(n.Region)))
	case n.State != string(health.Serving):
		r = warning("it takes no new clients").advise("It is starting or stopping. Check again in a minute.")
	case c.region.Closed:
		r = failed("region %s gets no clients, because %s", n.Region, c.region.Why).
			advise("Check the proxy, the certificate and the firewall at %s. "+
				"After a repair, clients return in a minute or more.", c.region.URL)
	case c.failsOver():
		r = warning("region %s is %s", n.Region, c.region.State).advise("%s tells why.", problem.Command("edge regions"))
	case c.hasLostIPv4():
		r = warning("region %s is not reachable over IPv4", n.Region).advise("%s and %s tell why.",
			problem.Command("edge regions"), problem.Command("edge members"))
	}
	return []Result{r.of("node", n.Node)}
}

// checkBBR reports whether the node's host offers BBR, if the node has a use for it.
func (c *checker) checkBBR(context.Context) []Result {
	if c.setup.BBR == "" {
		return nil
	}

	r := ok("long responses are sent with BBR")
	if fault, advice := c.setup.BBR.Fault(); fault != "" {
		r = warning("%s", fault).advise("%s", advice)
	}
	return []Result{r.of("bbr", "")}
}

// checkGo warns if the Go that has built the node costs it the fast path.
func (c *checker) checkGo(context.Context) []Result {
	fault, advice := c.setup.UntestedGo.Fault()
	if fault == "" {
		return nil
	}
	return []Result{warning("%s", fault).advise("%s", advice).of("go", "")}
}

// checkMemcached checks that each server responds, to the node too, and not to strangers.
func (c *checker) checkMemcached(ctx context.Context) []Result {
	if len(c.setup.Memcached) == 0 {
		return []Result{skipped("cache.memcached is not set").of("memcached", "")}
	}

	results := each(c.setup.Memcached, func(server string) Result {
		return c.judgeMemcached(ctx, server).of("memcached", server)
	})

	self, _ := member(c.Node.Report, c.Node.Node)
	down := self.Figures != nil && self.Figures.Memcached != nil && self.Figures.Memcached.Down
	if down && worst(results...).State != Failed {
		results = append(results, failed("the node did not reach memcached at its last attempt").
			advise("Let the node's user open the socket or port. After a repair, check again in a minute.").
			of("memcached", ""))
	}
	return results
}

func (c *checker) judgeMemcached(ctx context.Context, server string) Result {
	isSocket := strings.Contains(server, "/")
	if (isSocket && !c.Local) || !c.reaches(hostOf(server)) {
		return elsewhere
	}

	usage, err := c.memcachedUsage(ctx, server)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return skipped("your user may not open the socket")
	case failedToConnect(err):
		return failed("%s", c.cause(err)).advise("Start memcached at this address, or correct cache.memcached.")
	case err != nil:
		return failed("%s", c.cause(err)).
			advise("Run memcached without TLS and without a password, because the edge supports neither. " +
				"If it has neither, restart it, or correct cache.memcached.")
	}

	r := ok("%d of %d MiB in use", usage.Bytes>>20, usage.Limit>>20)
	if isSocket {
		return r
	}

	addresses := c.outsideAddresses()
	configured, err := netip.ParseAddr(hostOf(server))
	if err == nil && configured.IsGlobalUnicast() {
		addresses = append(addresses, configured)
	}
	return worst(r, c.judgeOpenMemcached(ctx, addresses, portOf(server)))
}

func (c *checker) judgeOpenMemcached(ctx context.Context, addresses []netip.Addr, port string) Result {
	const harm = "lets anyone empty the cache, and read or replace the responses of a node without a gossip key"
	r := checkExposure(addresses, port, harm, func(address string) bool {
		_, err := c.memcachedUsage(ctx, address)
		return err == nil
	})
	return r.advise("Start memcached with -l 127.0.0.1 or on a Unix socket, or admit only the region's nodes to its port.")
}

func (c *checker) memcachedUsage(ctx context.Context, server string) (memcached.Usage, error) {
	tier, err := memcached.New(memcached.Config{Servers: []string{server}, Timeout: c.Timeout})
	if err != nil {
		return memcached.Usage{}, err
	}
	return tier.Usage(ctx)
}

// checkDisk reports the disk tier as the node's own reads and writes find it.
func (c *checker) checkDisk(context.Context) (results []Result) {
	for _, p := range c.ownProblems(problem.Disk) {
		results = append(results, warningOf(p).of("disk", ""))
	}
	if len(results) > 0 {
		return results
	}

	r := skipped("cache.disk is not set")
	if disk := c.Node.Disk; disk != nil {
		r = ok("%d of %d MiB in use", disk.Bytes>>20, disk.Limit>>20)
	}
	if files := c.Node.Files; files != nil {
		r.Detail += fmt.Sprintf(", and %d of %d MiB for files", files.Bytes>>20, files.Limit>>20)
	}
	return []Result{r.of("disk", "")}
}

const downloadAdvice = "If the download fails, check geo.update, the route to that server, and the free disk space. " +
	"Then run %s."

// checkGeoIP reports the database that the node has loaded.
func (c *checker) checkGeoIP(context.Context) (results []Result) {
	for _, p := range c.ownProblems(problem.GeoIP) {
		r := warningOf(p)
		if p.Subject == "geo.update" { // its advice says only what the node will do
			r = warning("%s", p).advise(downloadAdvice, problem.Command("edge reload"))
		}
		results = append(results, r.of("geoip", ""))
	}

	switch geo := c.Node.Geo; {
	case len(results) > 0:
		return results
	case geo.Path == "":
		return []Result{skipped("a single edge needs no database").of("geoip", "")}
	default:
		return []Result{ok("%s, built on %s", geo.Type, geo.Built.UTC().Format(time.DateOnly)).of("geoip", "")}
	}
}

// checkOrigins reports the origins as the node's probes find them, because an origin may admit only the edges.
func (c *checker) checkOrigins(ctx context.Context) []Result {
	judge := func(group originGroup, origins []adminapi.Origin) []Result {
		return c.judgeOrigins(c.connectToSites(ctx, group, origins), origins)
	}
	results := judge(originGroup{states: c.Node.Origins}, c.setup.Origins)

	for _, declared := range c.setup.Datasets {
		for _, d := range c.Node.AllDatasets() {
			if d.Name == declared.Name {
				results = append(results, judge(originGroup{dataset: d.Name, states: d.Origins}, declared.Origins)...)
			}
		}
	}
	return results
}

// connectToSites renews the states of the origins that the node probes only after a failure. On another machine than
// the node's, they are unknown.
func (c *checker) connectToSites(ctx context.Context, group originGroup, origins []adminapi.Origin) originGroup {
	group.states, group.causes = slices.Clone(group.states), map[string]string{}

	for i := range min(len(group.states), len(origins)) {
		o, base := &group.states[i], origins[i].URL
		resting := slices.IndexFunc(c.Node.Health, func(t health.TargetStatus) bool {
			return t.Target.OnDemand && t.Target.URL == base && t.State != health.Unreachable
		})
		if resting < 0 {
			continue
		}

		u, err := url.Parse(base)
		if err != nil || !c.Local {
			o.State = string(health.Unknown)
			continue
		}

		state, cause := c.reachSite(ctx, u, c.Node.Health[resting].Target)
		o.State, group.causes[base] = string(state), cause
	}
	return group
}

// An originGroup holds the states of one dataset's origins.
type originGroup struct {
	dataset   region.DatasetName // empty for the default dataset
	isArchive bool
	states    []status.Origin
	causes    map[string]string // why the check's own connections have failed or were left out, by URL
}

func (c *checker) judgeOrigins(group originGroup, origins []adminapi.Origin) (results []Result) {
	faults := originfault.Find(group.dataset, group.states)
	for _, d := range c.Node.Denials {
		if fault := originfault.OfDenial(d); fault.Dataset == group.dataset {
			faults = append(faults, fault)
		}
	}

	for i, o := range group.states[:min(len(group.states), len(origins))] {
		base := origins[i].URL

		subject := base
		if group.dataset != "" {
			subject = fmt.Sprintf("%s (%s)", base, group.dataset)
		}

		judged := c.judgeOrigin(group, o, base).of("origin", subject)
		hasOtherData := o.Unused == status.ReplicaOtherData && o.Role.Differs()

		// An origin that is down has sent nothing, which needs no second line.
		var found []Result
		for _, p := range c.ownProblems(problem.Catalogue) {
			if p.Subject == base && o.State != string(health.Unreachable) {
				found = append(found, warningOf(p).of("origin", subject))
			}
		}

		for _, fault := range faults {
			switch {
			case fault.Order != o.Order:
				continue
			case fault.Code == problem.ReplicaUnused && (fault.FollowsFromState || hasOtherData):
				// The judgement has the details.
				judged.Detail = "the replica is unused, because " + judged.Detail
			case fault.Code == problem.OriginHasSample, fault.Code == problem.OriginForeign,
				fault.Code == problem.OriginRateLimited:
				// This is the cause of all that the judgement says.
				judged = warning("%s", fault.Detail).adviseAs(fault.Problem("")).of("origin", subject)
				if !group.serves() {
					judged.State = Failed
				}
			default:
				found = append(found, warning("%s", fault.Detail).adviseAs(c.asTheNodeTells(fault)).of("origin", subject))
			}
		}
		if judged.State != OK || len(found) == 0 {
			found = append(found, judged)
		}
		results = append(results, found...)

		if o.Upstream != nil {
			results = append(results, judgeUpstream(group, o.Upstream).of("upstream", subject))
		}
	}
	return results
}

func (c *checker) judgeOrigin(group originGroup, o status.Origin, base string) Result {
	leaderAdvice := originfault.LeaderAdvice(o, group.states)

	switch {
	case o.FirstPull && o.Pull != nil:
		return judgeFirstPull(*o.Pull, group)

	case o.OtherAssembly:
		return warning("it has another assembly than the node serves").advise(originfault.OtherAssemblyAdvice)

	// If that lasts, the origin that lags gets a line for its fault.
	case o.Role.Differs() && originfault.DiffersByLag(o, group.states) && group.serves():
		return ok("it has another publication than the node serves, until a pull has ended")

	case o.Role.Differs() && (o.Replica || o.Near) && leaderAdvice != "":
		return warning("it has other data than the node serves").advise("%s", leaderAdvice)

	case o.Role.Differs() && !o.Replica && o.Unused != "":
		return warning("it has other data than the node serves").
			advise("Let the replica pull the publication that the leading origin serves.")

	case o.Role.Differs() && o.Replica: // a promotion would give the replica's data to this region alone
		return warning("it has other data than the node serves").
			advise("Correct replicas in the region's file, or let the replica pull the leading origin's data again.")

	case o.Role.Differs():
		return warning("it has other data than the node serves").
			advise("Load the same data on all origins, or run %s.%s", originfault.Promotion(group.dataset, o),
				originfault.PromotionCaveat(o, group.states))

	case o.State == string(health.Unknown):
		return skipped("the node has not probed it; %s",
			cmp.Or(group.causes[base], "for a site without health_path, check on the node's machine"))

	case o.State != string(health.Serving):
		r := failed("the node does not reach it: %s", cmp.Or(group.causes[base], c.failedProbe(base).Err)).
			advise("%s", c.unreachableAdvice(base))
		if group.serves() {
			r.State = Warning
		}
		return r

	case len(o.Without) > 0:
		return warning("it fails or is too slow %s", status.Below(o.Without)).advise(originfault.LostClassAdvice)

	case o.Upstream != nil && o.Upstream.State == apispec.UpstreamDown:
		return warning("it runs, but its mirrored server is down").advise("The check upstream tells since when.")

	case o.Slow:
		return warning("it responds slowly").advise("Check the origin's load and its database.")

	case len(o.SlowClasses) > 0:
		return warning("it is slow %s", status.Below(o.SlowClasses)).advise(originfault.LostClassAdvice)

	case o.Release != "" && o.Release != apispec.NoRelease:
		return ok("serving release %s", o.Release)
	}
	return ok("serving")
}

// unreachableAdvice says what to do about the origin at base. A mirrored site usually belongs to somebody else.
func (c *checker) unreachableAdvice(base string) string {
	mirrors := func(s status.Site) bool { return slices.Contains(s.OriginURLs, strings.TrimSuffix(base, "/")) }
	if slices.ContainsFunc(c.Node.Sites, mirrors) {
		return "Stored files are still served. If the site is up, check its URL and this machine's firewall."
	}

	// An origin fails its probes with such a status while its database is down.
	if c.failedProbe(base).ErrStatus >= http.StatusInternalServerError {
		return "It responds, but cannot serve. Check its database, such as MariaDB, and read the origin's log. " +
			"If the response is a proxy's, check the origin behind it."
	}
	return "Start the origin, let this node through its firewall, or correct origins or the region's replicas. " +
		"If it runs, check whether its database hangs."
}

// serves reports whether the node reaches any of the origins.
func (g originGroup) serves() bool {
	return slices.ContainsFunc(g.states, func(o status.Origin) bool { return o.State == string(health.Serving) })
}

func judgeFirstPull(pull apispec.Pull, group originGroup) Result {
	progress := "starting its first pull"
	if pull.Total > 0 {
		percent := int(100 * float64(min(pull.Done, pull.Total)) / float64(pull.Total))
		progress = fmt.Sprintf("pulling serial %d, %d%% of %s", pull.Serial, percent, bytesize.Text(pull.Total))
	}

	if !group.serves() {
		return failed("%s, and the node reaches no other origin", progress).
			advise("Wait for the pull, or start another origin.")
	}
	return ok("%s; until then misses go the long way", progress)
}

// failedProbe returns the last failure of the node's probes of an origin.
func (c *checker) failedProbe(base string) health.TargetStatus {
	for _, t := range c.Node.Health {
		probed := t.Target.URL == base || strings.HasPrefix(t.Target.URL, base+"/")
		if t.Target.Kind == health.Origin && probed && t.Err != "" {
			return t
		}
	}
	return health.TargetStatus{Err: "its probes fail"}
}
