package topology

import (
	"bytes"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/rendezvous"
)

// DNS may give a region's address for any hostname of the network: for a shared one always, and for another region's
// during a drain or an outage. The certificate or the proxy at that address may lack the name. The probes of the
// entrance do not tell, because a server can have one certificate and one site for each name.
//
// So one witness of each address, its checker, also requests the other hostnames there. This file lists the hostnames,
// and judges those probes. hostname_reports.go gossips the result, and unfit.go applies it.

const (
	// hostnameIdle is the time between the probes of a hostname that works. Each of them needs a TLS handshake.
	hostnameIdle = time.Minute
	// hostnamesPerPace is the number of hostnames that an address gets probes for at the full pace. Twice as many are
	// probed half as often, so that the traffic for one address does not grow with the network.
	hostnamesPerPace = 4
	// maxHostnames keeps a report within the size of a statement.
	maxHostnames = 64
)

// A hostname is a name that the network's name servers resolve.
type hostname struct {
	name    string             // in lower case
	url     *url.URL           // gives the scheme and the port that its clients use
	region  region.Name        // set for a regional hostname
	dataset region.DatasetName // set for a dataset's hostname
	key     string             // stands for the URL in reports
}

// hostnamesToCheck returns the shared hostnames, and then the regional ones.
func (tr *Tracker) hostnamesToCheck(snap *Snapshot) (list []hostname) {
	// Without a name server, no hostname ever moves. Its records are made elsewhere.
	if !tr.AnswersDNS && !snap.knowsNameServer() {
		return nil
	}

	add := func(base string, h hostname) {
		u, err := url.Parse(base)
		if err != nil {
			return
		}
		h.name, h.url = strings.ToLower(u.Hostname()), u
		h.key = fmt.Sprintf("%08x", uint32(rendezvous.Score("hostname", base)))

		// A hostname with several URLs is checked at the first.
		isListed := slices.ContainsFunc(list, func(other hostname) bool { return other.name == h.name })
		if isLookedUp(h.name) && !isListed {
			list = append(list, h)
		}
	}

	for _, base := range snap.Map.Network().Canonical {
		add(base, hostname{})
	}
	for _, d := range snap.Map.Datasets() {
		for _, name := range d.Hostnames {
			add(snap.Map.HostnameURL(name), hostname{dataset: d.Name})
		}
	}
	for _, r := range snap.Map.Regions() {
		add(r.URL, hostname{region: r.Name})
	}
	return list[:min(len(list), maxHostnames)]
}

// knowsNameServer reports whether any node has said that it answers DNS.
func (snap *Snapshot) knowsNameServer() bool {
	for _, facts := range snap.facts {
		if facts.AnswersDNS {
			return true
		}
	}
	return false
}

// isLookedUp reports whether clients ask DNS for the host of a URL.
func isLookedUp(host string) bool {
	_, err := netip.ParseAddr(host)
	isAddress := err == nil
	return host != "" && !isAddress && !strings.HasSuffix("."+host, ".localhost")
}

// checkerOf returns the node that checks the hostnames at an address, or "". ranked holds the candidates for witnesses.
func (snap *Snapshot) checkerOf(e entrance, ranked []Member, findings map[string]finding) string {
	key := e.key()

	// A node that gets in is the best judge. An address at which none does still gets clients, and may be one that
	// waits for its first certificate. A closed address gets no clients, and needs no checker.
	for _, wanted := range []findingState{works, unproven, resumed} {
		for _, n := range ranked {
			if findings[key+n.Node].state == wanted {
				return n.Node
			}
		}
	}
	return ""
}

// hostnamesToProbeAt returns the hostnames that this node requests at an entrance.
func (snap *Snapshot) hostnamesToProbeAt(e entrance) []hostname {
	if !e.probed || !e.check.isOwn {
		return nil
	}

	// The probes of the entrance itself request its region's hostname.
	return slices.DeleteFunc(slices.Clone(snap.hostnames), func(h hostname) bool { return h.region == e.Region })
}

// hostnameTarget describes the probes of a hostname at an address.
func (snap *Snapshot) hostnameTarget(e entrance, h hostname) health.Target {
	slowdown := time.Duration((len(snap.hostnames) + hostnamesPerPace - 1) / hostnamesPerPace)

	return health.Target{
		ID: "hostname " + h.name + " at " + e.ID, Kind: health.Entrance, Region: e.Region,
		URL: healthURLAt(e.addr, h.url), Host: h.url.Host,
		Every: slowdown * entranceEvery, Idle: slowdown * hostnameIdle,

		// Only an edge's response counts, because a proxy answers an unknown name with its default site.
		Unproven: true,
		// Where no edge responds to the region's own hostname either, these probes fail for the same cause. They may
		// then back off.
		Steady: e.own.state == works && e.own.cause == "",
	}
}

// publishHostnameReports gossips each report of this node that has changed or is ageing.
func (tr *Tracker) publishHostnameReports(snap *Snapshot) {
	for _, e := range snap.entrances {
		hostnames := snap.hostnamesToProbeAt(e)
		if len(hostnames) == 0 {
			continue
		}

		next := unserved{}
		for _, h := range hostnames {
			if cause := snap.whyUnserved(e, h); cause != "" {
				next[h.key] = cause
			}
		}

		// An empty report says that the address serves all hostnames, so the first one needs proof.
		if len(next) == 0 && e.check.unserved == nil {
			if !snap.servesAll(e, hostnames) {
				continue
			}
		}

		value, last := next.encode(), e.check.ownStatement
		if bytes.Equal(value, last.Value) && !isAgeing(last) {
			continue
		}
		tr.shareOnEntrance(reportSubject(e, tr.Node), value, last.Value != nil)
	}
}

// servesAll reports whether an edge has responded to each of the hostnames at an address.
func (snap *Snapshot) servesAll(e entrance, hostnames []hostname) bool {
	return !slices.ContainsFunc(hostnames, func(h hostname) bool {
		return snap.health.Status[snap.hostnameTarget(e, h).ID].LastOK.IsZero()
	})
}

// whyUnserved returns why an address cannot serve a hostname, or "" if it counts as serving it.
func (snap *Snapshot) whyUnserved(e entrance, h hostname) string {
	target := snap.hostnameTarget(e, h)
	probes, known := snap.health.Status[target.ID], e.check.unserved[h.key]

	// The probes have no result yet, as after this node's restart. The last report holds.
	if !probesAlike(probes.Target, target) || probes.State == health.Unknown {
		return known
	}

	// The last probe has reached an edge, or single ones have failed. A mended name needs no hold time.
	if probes.Err == "" || !isFailing(probes) {
		return ""
	}

	// No client accepts a certificate without the name, whatever else works there.
	if probes.WrongName {
		return probes.Err
	}

	// This node has never got in, so the failure may be its own, as with a firewall or a private authority.
	if !e.own.hasWorked() {
		return ""
	}

	if failsAlone(probes, snap.health.Status[e.ID]) {
		return probes.Err
	}

	// The whole address fails, which says nothing about one name. The findings on the entrance deal with that.
	return known
}

// failsAlone reports whether the probes of a hostname fail while an edge responds to the region's own hostname at the
// same address.
func failsAlone(hostnameProbes, entranceProbes health.TargetStatus) bool {
	// The comparison begins when the hostname fails. It begins again after each failure of the entrance, and after each
	// login or maintenance page there, because those concern all hostnames.
	start := slices.MaxFunc([]time.Time{hostnameProbes.Since, entranceProbes.Failed, entranceProbes.LastForeign},
		time.Time.Compare)

	// A short outage can fall between two probes of the entrance, so the hostname must have failed for longer.
	return hostnameProbes.Failed.Sub(start) > MaxProbeAge && entranceProbes.LastOK.After(start)
}
