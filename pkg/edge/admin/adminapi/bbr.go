package adminapi

// BBR tells whether a node can send long responses with that congestion control. It is empty if the node has no use for
// BBR, or cannot tell.
type BBR string

const (
	BBRInUse     BBR = "in use"
	BBRMissing   BBR = "not loaded"
	BBRForbidden BBR = "not allowed"
)

// Fault says what is wrong and what to do. Both are empty if nothing is.
func (b BBR) Fault() (fault, advice string) {
	switch b {
	case BBRMissing:
		advice = "On the host, run sudo modprobe tcp_bbr, and write tcp_bbr in /etc/modules-load.d/bbr.conf."
	case BBRForbidden:
		advice = "On the host, add bbr to the sysctl net.ipv4.tcp_allowed_congestion_control."
	default:
		return "", ""
	}
	return "BBR is " + string(b) + ", so long responses reach distant clients slowly", advice
}
