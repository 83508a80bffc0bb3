package dashboard

import (
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/status"
)

// policy returns the Content-Security-Policy header. A page may load files only from this node. It may send requests to
// every region, and a form may redirect to any region.
func policy(regions []status.Region) string {
	var hosts []string
	for _, r := range regions {
		if o := display.Origin(r.URL); o != "" {
			hosts = append(hosts, o)
		}
	}
	if len(hosts) > maxPolicyHosts {
		hosts = wildcards(hosts)
	}
	sources := strings.Join(append([]string{""}, hosts...), " ")
	return "default-src 'self'; connect-src 'self'" + sources +
		"; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; form-action 'self'" + sources
}

// maxPolicyHosts is the most regions that the policy lists by name. Proxies reject responses with more than a few
// kilobytes of headers.
const maxPolicyHosts = 40

// wildcards replaces each subdomain with a wildcard: https://r1.example.org becomes https://*.example.org.
func wildcards(origins []string) (list []string) {
	for _, o := range origins {
		scheme, host, _ := strings.Cut(o, "://")
		if _, parent, ok := strings.Cut(host, "."); ok && strings.Contains(parent, ".") &&
			strings.Trim(host, "0123456789.:") != "" {
			o = scheme + "://*." + parent
		}
		list = append(list, o)
	}
	slices.Sort(list)
	return slices.Compact(list)
}
