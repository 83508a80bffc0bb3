package replay

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/route"
)

// parse parses one line: JSON from an edge, or the common or combined format from nginx or Apache. The line may have a
// log collector's prefix, such as a container name, or a time and a host.
func (l *Log) parse(line []byte) (Entry, bool) {
	line = bytes.TrimSpace(line)
	if len(line) == 0 {
		return Entry{}, false
	}
	if line[0] != '{' {
		if m := combined.FindSubmatch(line); m != nil {
			return l.parseCombined(m)
		}
		if m := named.FindSubmatch(line); m != nil {
			return l.skip(&l.Other,
				"the client is "+string(m[1])+", not an address; log addresses (Apache: HostnameLookups Off)")
		}
		i := bytes.Index(line, []byte(`{"`))
		if i < 0 {
			return l.skip(&l.Other, "the line is neither JSON of an edge nor in the common or combined format")
		}
		line = line[i:]
	}
	return l.parseJSON(line)
}

func (l *Log) parseJSON(line []byte) (Entry, bool) {
	var record struct {
		Message string `json:"msg"`
		Time    string `json:"time"`
		Client  string `json:"client"`
		Status  int    `json:"status"`
		Reason  string `json:"reason"`
		Target  string `json:"target"`
		Wrapped string `json:"log"` // the original line, in Docker's json-file format
	}
	err := json.Unmarshal(line, &record)
	if _, typed := errors.AsType[*json.UnmarshalTypeError](err); err != nil && !typed {
		return l.skip(&l.Broken, "the line is not valid JSON: "+err.Error())
	}

	if record.Wrapped != "" && record.Message == "" {
		if strings.HasPrefix(record.Wrapped, `{"log":`) { // Docker does not nest wrappers
			return l.skip(&l.Other, "the line is not a request")
		}
		return l.parse([]byte(record.Wrapped))
	}

	client, _ := netip.ParseAddr(record.Client)
	at, _ := time.Parse(time.RFC3339Nano, record.Time)
	switch {
	case unrouted(record.Target):
		return l.skip(&l.Other, "")
	case err != nil || record.Message != "request" || record.Status == 0 || !client.IsValid():
		reason := "the JSON is not a request from an edge's access log"
		if record.Message != "" && record.Message != "request" {
			reason = "" // an edge's other log messages are expected
		}
		return l.skip(&l.Other, reason)
	case record.Reason == route.ReasonForwarded:
		l.Forwarded++
		return Entry{}, false
	}

	l.Read++
	return Entry{At: at, Client: client, Requests: 1}, true
}

// unrouted reports whether a node serves the target itself, wherever the client is. Health probes are an example.
func unrouted(target string) bool {
	path, _, _ := strings.Cut(target, "?")
	return strings.HasPrefix(path, "/-/") && path != "/-/" && path != "/-/network"
}

// combined matches the common and combined log formats, after an optional prefix. It captures the client, the time and
// the text after the byte count.
var combined = regexp.MustCompile(`^(?:[^"]*[\s|])?([0-9A-Fa-f]*[.:][0-9A-Fa-f.:]+)` + afterClient)

// named matches the same formats with a hostname as the client.
var named = regexp.MustCompile(`^([^\s"]+)` + afterClient)

const afterClient = ` \S+ [^\["]*\[(\d\d/[A-Z][a-z]{2}/\d{4}:\d\d:\d\d:\d\d [+-]\d{4})\] ` +
	`"(?:[^"\\]|\\.)*" [1-5]\d\d (?:\d+|-)(.*)$`

// quoted matches the fields after the byte count: referer, user agent and, in nginx's default configuration,
// X-Forwarded-For.
var quoted = regexp.MustCompile(`"((?:[^"\\]|\\.)*)"`)

func (l *Log) parseCombined(m [][]byte) (Entry, bool) {
	client, err := netip.ParseAddr(string(m[1]))
	if err != nil {
		return l.skip(&l.Other, "the client is "+string(m[1])+", not an address")
	}
	at, err := time.Parse("02/Jan/2006:15:04:05 -0700", string(m[2]))
	if err != nil {
		return l.skip(&l.Other, "the time is invalid: "+err.Error())
	}
	before, request, _ := bytes.Cut(m[0], []byte(`"`))
	if words := bytes.SplitN(request, []byte(" "), 3); len(words) == 3 && unrouted(string(words[1])) {
		return l.skip(&l.Other, "")
	}
	if bytes.Contains(before, []byte(" - mirrornet-edge [")) {
		l.Forwarded++ // the user is observe.EdgeUser
		return Entry{}, false
	}
	client = client.Unmap()
	if rest := quoted.FindAllSubmatch(m[3], 3); len(rest) == 3 && l.trusted(client) {
		client = l.forwardedFor(client, string(rest[2][1]))
	}
	l.Read++
	return Entry{At: at, Client: client.WithZone(""), Requests: 1}, true
}

// trusted reports whether a is a proxy whose X-Forwarded-For is trusted.
func (l *Log) trusted(a netip.Addr) bool {
	if a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() {
		return true
	}
	return l.proxies != nil && slices.ContainsFunc(*l.proxies, func(p netip.Prefix) bool { return p.Contains(a) })
}

// forwardedFor returns the last address in X-Forwarded-For that is not a trusted proxy. If all are trusted, it returns
// the earliest valid address.
func (l *Log) forwardedFor(client netip.Addr, field string) netip.Addr {
	list := strings.Split(field, ",")
	for _, element := range slices.Backward(list) {
		a, err := netip.ParseAddr(strings.TrimSpace(element))
		if err != nil {
			break
		}
		client = a.Unmap()
		if !l.trusted(client) {
			break
		}
	}
	return client
}

// skip counts a line that yields no entry. It records the first such line that has a reason.
func (l *Log) skip(count *int, reason string) (Entry, bool) {
	*count++
	if reason != "" && l.Unread.Reason == "" {
		l.Unread = Unread{l.line, reason}
	}
	return Entry{}, false
}
