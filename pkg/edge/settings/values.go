package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/textfile"
)

func validPort(s string) bool {
	_, err := strconv.ParseUint(s, 10, 16)
	return err == nil
}

func httpURL(s string) (*url.URL, error) {
	u, err := url.Parse(s)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Host == "" || u.RawQuery != "" || u.Fragment != "" || u.User != nil {
		return nil, fmt.Errorf("%q is not a base URL; write one like http://127.0.0.1:8000", redact.URL(s))
	}
	u.Path = strings.TrimSuffix(u.Path, "/")
	return u, nil
}

// parsePrefix parses a network or a single address. It converts IPv4-mapped addresses to IPv4, because client addresses
// are compared in that form.
func parsePrefix(s string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(s)
	if err != nil {
		a, aerr := netip.ParseAddr(s)
		if aerr != nil || a.Zone() != "" {
			return netip.Prefix{}, err
		}
		p = netip.PrefixFrom(a, a.BitLen())
	}
	if p.Addr().Is4In6() {
		if p.Bits() < 96 {
			return netip.Prefix{}, errors.New("an IPv4 network needs 96 bits or more when written as IPv6")
		}
		p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
	}
	return p.Masked(), nil
}

// parseSize parses a size like 256MiB into bytes.
func parseSize(s string) (int64, error) {
	size, ok := bytesize.Parse(s)
	if !ok {
		return 0, fmt.Errorf("%q is not a size; write %s", s, ungroupedOr(s, "one like 256MiB, 2GiB or 0"))
	}
	if size > bytesize.Max {
		return 0, fmt.Errorf("%q is too large a size; write one like 256MiB", s)
	}
	return size, nil
}

// parsePrefixes parses a list of networks and reports each invalid entry.
func parsePrefixes(field string, texts []string, report reportFunc) (list []netip.Prefix) {
	for i, p := range texts {
		prefix, err := parsePrefix(p)
		if err != nil {
			report(fmt.Sprintf("%s[%d]", field, i), "%q is not a network; write one like 10.0.0.0/8 or ::1/128", p)
			continue
		}
		list = append(list, prefix)
	}
	return list
}

// ungroupedOr says what to write in place of an invalid number: the same without thousands separators, or else example.
func ungroupedOr(text, example string) string {
	if plain := textfile.Ungrouped(text); plain != "" {
		return plain + ", without separators"
	}
	return example
}
