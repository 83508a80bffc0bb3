package settings

import "strconv"

// HTTP3 configures HTTP/3 on the UDP port of the HTTPS listener.
type HTTP3 struct {
	Off      bool
	Required bool // the node does not start without the UDP port
	Port     int  // public UDP port; 0: the port that the client uses for HTTPS
}

// protocols parses the settings for the PROXY protocol and HTTP/3 into c.
func (doc *document) protocols(c *Config, report reportFunc) {
	c.ProxyProtocol = parsePrefixes("listen.proxy_protocol", doc.Listen.ProxyProtocol, report)
	switch on, ok := parseBool(doc.Listen.HTTP3); {
	case doc.Listen.HTTP3 == "" || doc.Listen.HTTP3 == "auto":
		c.HTTP3.Off = len(c.ProxyProtocol) > 0 // the load balancer would hide the addresses of UDP clients
	case !ok:
		report("listen.http3", "%q is not known; write auto, true or false", doc.Listen.HTTP3)
	case on && c.HTTPS == "":
		report("listen.http3", "requires HTTPS; set %s, or write auto", named("listen.https.listen"))
	default:
		c.HTTP3.Off, c.HTTP3.Required = !on, on
	}
	if text := doc.Listen.HTTP3Port; text != "" {
		port, err := strconv.ParseUint(text, 10, 16)
		if err != nil || port == 0 {
			report("listen.http3_port", "%q is not a port; write %s",
				text, ungroupedOr(text, "a number from 1 to 65535, like 443"))
		}
		c.HTTP3.Port = int(port)
	}
}
