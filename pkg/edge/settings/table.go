package settings

import (
	"strconv"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/limit/spill"
)

// A group is a heading of the help, with its settings.
type group struct {
	title    string
	settings []setting
}

// These groups also have a flag that is no setting.
const servingTitle, monitoringTitle = "Serve an API", "Monitor and control"

// groups declares each [setting]: its path, field, kind, default, traits and help. The order is that of the help: by
// what the operator wants to do, the usual things first.
func (doc *document) groups() []group {
	return []group{
		{servingTitle, []setting{
			{"origins", (*[]string)(&doc.Origins), someURLs, "", reloads | shared,
				"URLs of the origins, in order of preference; " +
					"options may follow a URL: #host=H, #path_prefix=/P, #health_path=/P and #timeout=5s"},
			{"listen.http", &doc.Listen.HTTP, anAddress, "", restarts, "address of the public HTTP listener"},
			{"catalogue", &doc.Catalogue, aChoice, "auto", restarts | neverEmpty,
				"{} (default) derives cache keys from the origin's endpoint catalogue; none caches any HTTP API"},
			{"state", &doc.State, aFolder, "", restarts,
				"folder that keeps the known nodes, the endpoint catalogue and drains across restarts"},
		}},
		{"Size the cache", []setting{
			{"cache.memory", &doc.Cache.Memory, aSize, "256MiB", reloads | neverEmpty,
				"size of the in-memory cache; default {}, 0 disables it"},
			{"cache.disk", &doc.Cache.Disk, aFolder, "", restarts, "folder for a cache on disk, which survives restarts"},
			{"cache.disk_size", &doc.Cache.DiskSize, aSize, bytesize.Setting(disk.DefaultBytes), restarts,
				"size of the cache on disk; default {}"},
			{"cache.memcached", &doc.Cache.Memcached, someAddresses, "", restarts,
				"memcached servers, each host:port or a Unix socket path"},
		}},
		{"Mirror a download site", []setting{
			{"files", &doc.Files, someURLs, "", restarts,
				"download site for a single edge to serve at /, or with --origins at /datasets/ftp/; NAME=URL adds a site"},
			{"cache.files_size", &doc.Cache.FilesSize, aSize, "", restarts,
				"further disk space for the files of mirrored sites; default the size of the cache on disk"},
			{"cache.files_connections", &doc.Cache.FilesConnections, aNumber, strconv.Itoa(edge.MaxFileConnections), restarts,
				"connections to a mirrored site that one download reads from; default {}"},
			{"cache.files_site_connections", &doc.Cache.FilesSiteConnections, aNumber,
				strconv.Itoa(edge.DefaultSiteConnections), restarts,
				"connections to a mirrored site for all downloads together; default {}, 0 lifts the limit"},
		}},
		{monitoringTitle, []setting{
			{"admin.listen", &doc.Admin.Listen, anAddress, "", restarts,
				"address of the admin listener, which takes commands and serves Prometheus metrics at /metrics; default " +
					DefaultAdmin + " for a single edge on the default port without --config, otherwise off"},
			{"admin.token_file", &doc.Admin.TokenFile, aFile, "", restarts,
				"file with the admin token; default: one that the node makes, and that its commands find"},
			{"admin.guard_reads", &doc.Admin.GuardReads, aSwitch, "", restarts,
				"require the admin token for reads too, except /livez and /readyz"},
			{"access_log", &doc.AccessLog, aSwitch, "", reloads, "log every request but successful health checks"},
			{"access_log_file", &doc.AccessLogFile, aFile, "", reloads,
				"file of the access log, reopened on SIGHUP; needs --access-log; default standard output"},
			{"access_log_format", &doc.AccessLogFormat, aChoice, "json", reloads,
				"format of the access log: {} (default) or combined, as nginx writes it"},
		}},
		{"Serve HTTPS", []setting{
			{"listen.https.listen", &doc.Listen.HTTPS.Listen, anAddress, "", restarts,
				"address of the public HTTPS listener; empty disables it"},
			{"listen.https.cert_file", &doc.Listen.HTTPS.CertFile, aFile, "", restarts,
				"PEM file with the certificate and its chain, reloaded when it changes"},
			{"listen.https.key_file", &doc.Listen.HTTPS.KeyFile, aFile, "", restarts,
				"PEM file with the certificate's private key"},
			{"listen.https.acme.email", &doc.Listen.HTTPS.ACME.Email, anAddress, "", restarts | shared,
				"contact address for the certificate authority; enables automatic certificates and accepts its terms"},
			{"listen.http3", &doc.Listen.HTTP3, aChoice, "auto", restarts,
				"serve HTTP/3 on the HTTPS port: {} (default), true or false"},
			{"listen.http3_port", &doc.Listen.HTTP3Port, aNumber, "", restarts,
				"public UDP port of HTTP/3; default the public HTTPS port"},
		}},
		{"Limit the rate of clients", []setting{
			{"limits.per_second", &doc.Limits.PerSecond, aNumber, "", reloads | shared,
				"requests of one client in a second; default unlimited"},
			{"limits.per_hour", &doc.Limits.PerHour, aNumber, "", reloads | shared,
				"requests of one client in an hour; default unlimited"},
			{"limits.count", &doc.Limits.Count, aChoice, "all", reloads | shared,
				"requests that count against these limits: {} (default) or misses"},
			{"limits.exempt", &doc.Limits.Exempt, someNetworks, "", reloads | shared,
				"networks of clients that have no limit"},
			{"origin_key_file", &doc.OriginKeyFile, aFile, "", restarts,
				"file with the keys of origin serve --edge-key-file; lets origins limit each client instead of this node"},
			{"limits.take_turns", &doc.Limits.TakeTurns, aSwitch, "true", reloads | shared | forDevelopers,
				"let clients take turns when misses must queue"},
		}},
		{"Run behind a load balancer", []setting{
			{"trusted_proxies", &doc.TrustedProxies, someNetworks, "", reloads,
				"networks whose X-Forwarded-For header is trusted"},
			{"listen.proxy_protocol", &doc.Listen.ProxyProtocol, someNetworks, "", restarts,
				"networks whose PROXY protocol header is trusted"},
		}},
		{"Be a node of a network", []setting{
			{"node", &doc.Node, aName, "", restarts, "name of this node, unique in the network"},
			{"region", &doc.Region, aName, "", restarts, "region that this node belongs to"},
			{"regions", &doc.Regions, aFolder, "", restarts, "folder of the region files"},
			{"gossip.listen", &doc.Gossip.Listen, anAddress, "", restarts,
				"address of the gossip listener; empty runs the node standalone"},
			{"gossip.join", &doc.Gossip.Join, someAddresses, "", restarts,
				"gossip addresses of other nodes; a DNS name expands to all its addresses"},
			{"gossip.key_file", &doc.Gossip.KeyFile, aFile, "", restarts,
				"file with gossip keys, one per line; required unless gossip is on loopback"},
			{"advertise", &doc.Advertise, aURL, "", restarts,
				"URL at which other edges reach this node; for https, they must trust its certificate"},
			{"replicas", (*[]string)(&doc.Replicas), someURLs, "", reloads,
				"URLs of this node's own replicas, which follow the origins, with the same options"},
			{"datasets", (*[]string)(&doc.Datasets), someURLs, "", reloads,
				"this node's own origins for datasets of network.yaml, each as NAME=URL, with the options of origins"},
		}},
		{"Locate clients", []setting{
			{"geo.update", &doc.Geo.Update, aChoice, "", restarts | shared,
				"source of GeoIP downloads, which supersede geo.database: dbip, dbip-country or a URL"},
			{"geo.database", &doc.Geo.Database, aFile, "", restarts,
				"GeoIP City or Country database, for locating clients"},
			{"geo.asn_database", &doc.Geo.ASNDatabase, aFile, "", restarts,
				"GeoIP ASN database, for asns rules in region files"},
		}},
		{"Answer DNS queries", []setting{
			{"listen.dns.listen", &doc.Listen.DNS.Listen, anAddress, "", restarts,
				"address of the DNS listener (UDP and TCP); empty disables it"},
			{"addresses", &doc.Addresses, someAddresses, "", restarts,
				"public IP addresses of this node, for DNS and redirects"},
			{"listen.dns.names", &doc.Listen.DNS.Names, someNames, "", restarts | shared,
				"hostnames of the network's DNS servers; default the regions' hostnames"},
			{"listen.dns.ttl", &doc.Listen.DNS.TTL, aDuration, "20s", restarts | shared,
				"TTL of DNS responses; default {}"},
			{"listen.dns.limit", &doc.Listen.DNS.Limit, aNumber, "500", reloads,
				"UDP responses per second to one /24 or /56 network; default {}, 0 is unlimited"},
		}},
		{"Choose a certificate authority", []setting{
			{"listen.https.acme.directory", &doc.Listen.HTTPS.ACME.Directory, aURL, "", restarts | shared,
				"ACME directory URL; default Let's Encrypt"},
			{"listen.https.acme.ca_file", &doc.Listen.HTTPS.ACME.CAFile, aFile, "", restarts,
				"PEM file with extra certificate authorities for HTTPS to the ACME directory"},
			{"listen.https.acme.eab_key_id", &doc.Listen.HTTPS.ACME.EABKeyID, aName, "", restarts,
				"key ID for external account binding"},
			{"listen.https.acme.eab_key_file", &doc.Listen.HTTPS.ACME.EABKeyFile, aFile, "", restarts,
				"file with the HMAC key for external account binding"},
			{"listen.https.acme.profile", &doc.Listen.HTTPS.ACME.Profile, aName, "", restarts | shared,
				"certificate profile, such as shortlived"},
		}},
		{"Secure and tune the network", []setting{
			{"gossip.advertise", &doc.Gossip.Advertise, anAddress, "", restarts,
				"gossip address that other nodes connect to; behind NAT, the public one; default: that of its listener"},
			{"gossip.allow", &doc.Gossip.Allow, someNetworks, "", restarts,
				"networks to accept gossip from, including this node's; default all"},
			{"gossip.label", &doc.Gossip.Label, aName, "mirrornet", restarts | neverEmpty,
				"name of the network, the same on all nodes; default {}"},
			{"gossip.leave_at_stop", &doc.Gossip.LeaveAtStop, aSwitch, "", restarts,
				"leave the network for good at a graceful stop; for nodes that an autoscaler removes"},
			{"invite.listen", &doc.Invite.Listen, anAddress, "", restarts,
				"address of the TLS listener for edge join; default port 7947 on the gossip address"},
			{"advertise_ca_file", &doc.AdvertiseCAFile, aFile, "", restarts,
				"PEM file with extra certificate authorities for HTTPS to edges and origins"},
			{"operator.key_file", &doc.Operator.KeyFile, aFile, "", reloads,
				"file with the operator's private key, which only commands read; default operator.key beside edge.yaml"},
			{"operator.public_key_file", &doc.Operator.PublicKeyFile, aFile, "", reloads,
				"file with the public keys that verify revisions; default operator.pub beside edge.yaml"},
			{"listen.bbr", &doc.Listen.BBR, aSwitch, "true", restarts,
				"send long responses with BBR, if the host has that congestion control"},
		}},
		{"Tune the cache", []setting{
			{"cache.max_object", &doc.Cache.MaxObject, aSize, "", reloads,
				"largest body to store; default half of the disk tier, or 16MiB"},
			{"cache.ignore_query", &doc.Cache.IgnoreQuery, someNames, "", reloads | shared,
				"query parameters to remove from requests, like fbclid,utm_*"},
			{"cache.purge_from", &doc.Cache.PurgeFrom, someNetworks, "", reloads,
				"networks that may send PURGE requests, with catalogue none"},
			{"cache.spill", &doc.Cache.Spill, aSize, bytesize.Setting(spill.DefaultLimit), restarts,
				"disk space for the responses of slow clients; default {}"},
			{"cache.shield", &doc.Cache.Shield, aSwitch, "true", restarts,
				"send misses through the region nearest to the origin"},
			{"cache.shield_detour", &doc.Cache.ShieldDetour, aDuration, "400ms", restarts,
				"delay that the shield may add to a miss; default {}"},
			{"cache.warm_time", &doc.Cache.WarmTime, aDuration, "10s", restarts,
				"time to copy other nodes' entries at start; default {}, 0 disables it"},
			{"cache.refuse_incomplete_files", &doc.Cache.RefuseIncompleteFiles, aSwitch, "true", reloads,
				"in an outage, refuse to open a file of which only parts are stored"},
			{"cache.warm_bandwidth", &doc.Cache.WarmBandwidth, aSize, "16MiB", restarts | forDevelopers,
				"bytes per second for copying entries; default {}"},
			{"fast_path", &doc.FastPath, aSwitch, "true", restarts | forDevelopers,
				"serve plain GET and HEAD requests with less work"},
		}},
		{"Set timeouts", []setting{
			{"timeouts.connect", &doc.Timeouts.Connect, aDuration, fetch.ConnectTimeout.String(), reloads | shared,
				"timeout for connecting to an origin or another edge; default {}"},
			{"timeouts.answer", &doc.Timeouts.Answer, aDuration, "30s", reloads | shared,
				"timeout for the response header of a GET, HEAD or read-only POST, across all origins; " +
					"default {}, or a mirror's own timeout"},
			{"timeouts.unsafe_answer", &doc.Timeouts.UnsafeAnswer, aDuration, "60s", reloads | shared,
				"timeout for the response header of any other request; default {}, or a mirror's own timeout"},
			{"timeouts.body", &doc.Timeouts.Body, aDuration, "30s", reloads | shared,
				"timeout between reads of a cacheable response body, or a request body of up to 4 MiB; default {}"},
			{"timeouts.send", &doc.Timeouts.Send, aDuration, "60s", reloads | shared,
				"time after which a client that reads nothing is dropped; default {}"},
			{"timeouts.takeover", &doc.Timeouts.Takeover, aDuration, "", reloads | shared,
				"how long the leading origin may be down before a standby with older or other data replaces it; default never"},
		}},
		{"Send traces", []setting{
			{"tracing.endpoint", &doc.Tracing.Endpoint, aURL, "", restarts,
				"URL of an OTLP/HTTP receiver for traces; empty disables tracing"},
			{"tracing.sample_ratio", &doc.Tracing.SampleRatio, aNumber, "", restarts,
				"share of requests to trace, from 0 to 1; default 0.01"},
			{"tracing.headers_file", &doc.Tracing.HeadersFile, aFile, "", restarts,
				"file with headers for the receiver, one per line"},
			{"tracing.trusted", &doc.Tracing.Trusted, someNetworks, "", restarts,
				"networks of clients whose traces are continued"},
		}},
	}
}
