package livecheck

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/words"
)

const (
	statusPath = "/-/status.json"
	ownStatus  = statusPath + "?own" // only the responding node's entry
)

// A request is one GET. It follows no redirect and uses no proxy.
type request struct {
	url    string
	at     netip.Addr // if valid, it is dialled instead of the URL's host
	host   string     // if set, it replaces the URL's authority in the Host header and as the TLS name
	verify bool       // the certificate must be valid for the node; otherwise checkCertificates judges it
}

// A response is the reply to a request, with the start of its body.
type response struct {
	*http.Response
	body           []byte
	sent, received time.Time
}

// get sends a request on a new connection.
func (c *checker) get(ctx context.Context, q request) (response, error) {
	serverName := (&url.URL{Host: q.host}).Hostname()
	transport := &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{ServerName: serverName, RootCAs: c.OwnRoots, InsecureSkipVerify: !q.verify},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			if q.at.IsValid() {
				address = net.JoinHostPort(q.at.String(), portOf(address))
			}
			return (&net.Dialer{Timeout: c.Timeout}).DialContext(ctx, network, address)
		},
	}
	defer transport.CloseIdleConnections()

	return c.send(ctx, transport, q)
}

func (c *checker) send(ctx context.Context, transport http.RoundTripper, q request) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, q.url, nil)
	if err != nil {
		return response{}, err
	}
	req.Host = q.host
	req.Header.Set("User-Agent", "mirrornet-check")

	r := response{sent: time.Now()}
	r.Response, err = transport.RoundTrip(req)
	if err != nil {
		return response{}, err
	}
	defer r.Body.Close()

	r.received = time.Now()
	r.body, err = io.ReadAll(io.LimitReader(r.Body, apispec.MaxBytes))
	return r, err
}

// errNoNode means that a server responded, but not with a node's status.
var errNoNode = errors.New("the server is not a mirrornet node")

// report parses the response to a request for statusPath.
func (r response) report() (status.Report, error) {
	if location := r.Header.Get("Location"); location != "" {
		return status.Report{}, fmt.Errorf("%w: it redirects to %s", errNoNode, location)
	}

	var report status.Report
	if r.StatusCode != http.StatusOK || json.Unmarshal(r.body, &report) != nil || report.Node == "" {
		return status.Report{}, fmt.Errorf("%w: it returns %s without a node's status", errNoNode, r.Status)
	}
	return report, nil
}

// identify requests a node's status.
func (c *checker) identify(ctx context.Context, q request) (response, status.Report, error) {
	r, err := c.get(ctx, q)
	if err != nil {
		return r, status.Report{}, err
	}

	report, err := r.report()
	return r, report, err
}

// connect opens and closes a TCP connection. It returns the address that it reached.
func (c *checker) connect(ctx context.Context, address string) (netip.AddrPort, error) {
	conn, err := (&net.Dialer{Timeout: c.Timeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		return netip.AddrPort{}, err
	}
	defer conn.Close()

	return netip.ParseAddrPort(conn.RemoteAddr().String())
}

// cause describes a failed exchange in a few words.
func (c *checker) cause(err error) string {
	if timedOut(err) {
		return fmt.Sprintf("no response within %s", words.Duration(c.Timeout))
	}
	if errno, found := errors.AsType[syscall.Errno](err); found {
		return errno.Error()
	}
	return err.Error()
}

func timedOut(err error) bool {
	netErr, found := errors.AsType[net.Error](err)
	return errors.Is(err, context.DeadlineExceeded) || (found && netErr.Timeout())
}

// failedToConnect reports whether an exchange has ended before any server accepted its connection.
func failedToConnect(err error) bool {
	_, isLookup := errors.AsType[*net.DNSError](err)
	step, isSocket := errors.AsType[*net.OpError](err)
	return isLookup || (isSocket && step.Op == "dial")
}

// lacksIPv6 reports whether a connection to a failed because this machine has no IPv6.
func lacksIPv6(a netip.Addr, err error) bool {
	unroutable := errors.Is(err, syscall.ENETUNREACH) || errors.Is(err, syscall.EADDRNOTAVAIL) ||
		errors.Is(err, syscall.EAFNOSUPPORT)
	return a.Is6() && unroutable
}

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address)
	return host
}

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address)
	return port
}

// isLoopback reports whether host means the machine that looks it up (RFC 6761 §6.3).
func isLoopback(host string) bool {
	return host == "localhost" || strings.HasSuffix(host, ".localhost") || net.ParseIP(host).IsLoopback()
}

// reaches reports whether host means the same machine here as it does for the node.
func (c *checker) reaches(host string) bool { return c.Local || !isLoopback(host) }

// elsewhere is the result of a check that only the node's machine can run.
var elsewhere = skipped("only the node's own machine can check this")
