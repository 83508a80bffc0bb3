package settings

import (
	"net"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/edge/admin/adminapi"
)

// BBRState tells whether the node can send long responses with BBR on this machine.
func (c Config) BBRState() adminapi.BBR {
	read := func(name string) string {
		text, _ := os.ReadFile("/proc/sys/net/ipv4/tcp_" + name + "_congestion_control") // only Linux has it
		return string(text)
	}
	return c.bbrAmong(read("available"), read("allowed"))
}

// bbrAmong takes the congestion controls that the kernel has loaded, and those that it allows without privileges.
func (c Config) bbrAmong(loaded, allowed string) adminapi.BBR {
	isPublic := func(address string) bool {
		host, _, err := net.SplitHostPort(address)
		return err == nil && !loopback(host)
	}
	hasDistantClients := isPublic(c.HTTP) || isPublic(c.HTTPS)

	switch {
	case c.NoBBR || !hasDistantClients || loaded == "":
		return ""
	case !slices.Contains(strings.Fields(loaded), "bbr"):
		return adminapi.BBRMissing
	case !slices.Contains(strings.Fields(allowed), "bbr"):
		return adminapi.BBRForbidden
	}
	return adminapi.BBRInUse
}
