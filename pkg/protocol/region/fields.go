package region

// A form is the type of a field's value.
type form int

const (
	mapping form = iota // nested fields
	line
	name
	choice
	baseURL
	baseURLs
	urlPatterns
	latitude
	longitude
	country
	continents
	countries
	networks
	asns
	rate
	percent
	datasets // nested fields for each name
	hostnames
	origins // URLs, or nested fields
	originBase
	hostAndPort
	absolutePath
	duration
	classes // nested fields for each name
	requests
	scalar  // of a setting of edge.yaml
	scalars // likewise
	publicURL
)

// A field describes one key of a file. The parser and the JSON Schema share these descriptions.
type field struct {
	key      string
	form     form
	required bool
	later    bool     // a key of a region that some nodes do not know; see laterMark
	help     string   // description in the schema
	fallback string   // describes the default
	choices  []string // for the form choice
	children []field  // for the forms with nested fields
}

func regionFields() []field {
	return []field{
		{key: "title", form: line, help: "Display name, one short line.", fallback: "the region's name"},
		{key: "url", form: baseURL, required: true, help: "Public URL without a path. The hostname must be unique."},
		{key: "location", form: mapping, required: true, help: "Location of the servers.", children: locationFields()},
		{key: "serves", form: mapping,
			help:     "Clients assigned to this region. The most specific rule wins: networks, asns, countries, continents.",
			children: rulesFields()},
		{key: "avoid", form: mapping, help: "Clients that are never sent to this region.", children: rulesFields()},
		{key: "capacity", form: mapping, help: "Request rates that the servers can handle.", children: capacityFields()},
		{key: "parent", form: name, help: "Region to try before the origin on a cache miss.", fallback: "none"},
		{key: "state", form: choice, fallback: string(Serving),
			choices: []string{string(Serving), string(Canary), string(Draining), string(Retired)},
			help:    "canary takes a share of the clients, draining takes no new clients, and retired only keeps the name."},
		{key: "share", form: percent, help: "Percentage of its clients that a canary region serves. Required for canary."},
		{key: "http_url", form: baseURL, help: "URL for plain HTTP clients if url is https, with the same hostname.",
			fallback: "all clients get url", later: true},
		{key: "replicas", form: origins, help: "Replicas that the region's nodes use after their own origins.",
			fallback: "none", children: originFields()},
	}
}

func locationFields() []field {
	return []field{
		{key: "lat", form: latitude, required: true, help: "Degrees, north positive."},
		{key: "lon", form: longitude, required: true, help: "Degrees, east positive."},
		{key: "country", form: country, help: "ISO 3166-1 country code."},
	}
}

func rulesFields() []field {
	return []field{
		{key: "continents", form: continents, help: "Continent codes."},
		{key: "countries", form: countries, help: "ISO 3166-1 country codes."},
		{key: "networks", form: networks, help: "Networks in CIDR notation, with no host bits set."},
		{key: "asns", form: asns, help: "Autonomous system numbers."},
	}
}

func capacityFields() []field {
	return []field{
		{key: "soft_rps", form: rate, help: "Requests per second above which excess clients go to their next region.",
			fallback: "no limit"},
		{key: "hard_rps", form: rate, help: "Requests per second above which the region takes no new clients.",
			fallback: "no limit"},
	}
}

func networkFields() []field {
	return []field{
		{key: "canonical", form: baseURLs, required: true, help: "URLs that every region serves. Links use the first."},
		{key: "home", form: name, required: true, help: "Region for clients whose location is unknown."},
		{key: "routing", form: mapping, help: "How requests to a canonical hostname are handled.", children: routingFields()},
		{key: "announced", form: mapping, help: "Limits on announced regions that have no local file.",
			children: announcedFields()},
		{key: "datasets", form: datasets, help: "Data beside the default data, by name.", children: datasetFields()},
		{key: "defaults", form: mapping, help: "Settings of edge.yaml for all nodes. A node's own value wins.",
			children: defaultsFields()},
		{key: "clients", form: classes, help: "Classes of clients with their own rate limits, by name.",
			children: classFields()},
	}
}

func classFields() []field {
	return []field{
		{key: "networks", form: networks, required: true, help: "Networks of the clients. The narrowest one decides."},
		{key: "per_second", form: requests, help: "Requests of one client in a second; 0 is no limit.",
			fallback: "the node's limit"},
		{key: "per_hour", form: requests, help: "Requests of one client in an hour; 0 is no limit.",
			fallback: "the node's limit"},
	}
}

func datasetFields() []field {
	return []field{
		{key: "title", form: line, help: "Display name, one short line.", fallback: "the dataset's name"},
		{key: "kind", form: choice, choices: []string{"api", "files", "archive"}, fallback: "api",
			help: "An API, the files of a public download site, or an archive that origin data archive has made."},
		{key: "hostnames", form: hostnames, help: "Hostnames that serve the dataset without a path prefix."},
		{key: "origins", form: origins, required: true, help: "Origins, in order of preference. An archive has none.",
			children: originFields()},
	}
}

func originFields() []field {
	return []field{
		{key: "url", form: originBase, required: true, help: "Scheme and address to connect to."},
		{key: "host", form: hostAndPort, help: "Host header and TLS server name.", fallback: "the URL's host"},
		{key: "path_prefix", form: absolutePath, help: "Path to put before the path of every request.",
			fallback: "the URL's path"},
		{key: "health_path", form: absolutePath, help: "Path to probe.", fallback: "endpoints from the catalogue"},
		{key: "timeout", form: duration, help: "Timeout for a response header.", fallback: "the node's timeouts"},
	}
}

func routingFields() []field {
	return []field{
		{key: "navigation", form: choice, choices: []string{"redirect", "serve"}, fallback: "redirect",
			help: "A browser's page load."},
		{key: "api", form: choice, choices: []string{"serve", "proxy", "redirect"}, fallback: "serve",
			help: "An API call; many API clients do not follow redirects."},
	}
}

func announcedFields() []field {
	return []field{
		{key: "urls", form: urlPatterns, help: `Accepted URLs. "*." matches one label.`,
			fallback: "no announcement is accepted"},
		{key: "networks", form: networks, help: "Networks that announced regions may claim, including their subnets."},
		{key: "asns", form: asns, help: "Autonomous systems that announced regions may claim."},
	}
}

func keys(fields []field) []string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.key
	}
	return names
}

// choices returns the allowed values of the field named key.
func choices(fields []field, key string) []string {
	for _, f := range fields {
		if f.key == key {
			return f.choices
		}
	}
	return nil
}
