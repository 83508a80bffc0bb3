package invite

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"time"
)

const connectTime = 10 * time.Second

var errForeign = errors.New("the key is not the one in the token")

// ErrLost means that a request was sent, but its response did not arrive.
var ErrLost = errors.New("the connection to the inviting node was lost")

// A Client talks to the node that issued a token.
type Client struct {
	// Claim is a random secret of the newcomer. Whoever has redeemed a token with it may do so again for a while.
	Claim []byte

	token Token
	local netip.Addr
}

// NewClient returns a client. It does not connect yet.
func NewClient(t Token) *Client { return &Client{token: t} }

// Local returns this machine's address in the last connection.
func (c *Client) Local() netip.Addr { return c.local }

// Offer fetches the description of the network. The token stays valid.
func (c *Client) Offer(ctx context.Context) (o Offer, err error) {
	err = c.post(ctx, offerPath, Application{}, &o)
	return o, err
}

// Check asks whether the newcomer would be admitted, and which of its ports are open. The token stays valid.
func (c *Client) Check(ctx context.Context, a Application) (ports []Port, err error) {
	err = c.post(ctx, checkPath, a, &ports)
	return ports, err
}

// Redeem uses up the token. After an error other than [ErrLost], the token is as it was.
func (c *Client) Redeem(ctx context.Context, a Application) (w Welcome, err error) {
	err = c.post(ctx, redeemPath, a, &w)
	return w, err
}

// connect returns a connection to the holder of the pinned key.
func (c *Client) connect(ctx context.Context) (net.Conn, error) {
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: connectTime}, Config: &tls.Config{
		MinVersion: tls.VersionTLS13,
		// The pin replaces certificate authorities. The handshake still proves that the server holds the key.
		InsecureSkipVerify: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			if len(state.PeerCertificates) == 0 || pinOf(state.PeerCertificates[0]) != c.token.Pin {
				return errForeign
			}
			return nil
		},
	}}

	conn, err := dialer.DialContext(ctx, "tcp", c.token.Address)
	if err != nil {
		return nil, c.explainConnect(err)
	}

	c.local = conn.LocalAddr().(*net.TCPAddr).AddrPort().Addr().Unmap()
	return conn, nil
}

func (c *Client) explainConnect(err error) error {
	t := c.token
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)

	switch {
	case errors.Is(err, errForeign), notTLS:
		return fmt.Errorf("the token belongs to another node or network: the server at %s does not have the key "+
			"that it names, so nothing was sent; run edge invite again for a new one", t.Address)
	case time.Now().After(t.Expires):
		return Invitation{State: Expired, Ended: t.Expires}.refusal()
	}

	address, _ := netip.ParseAddrPort(t.Address) // a hostname gives the zero value
	return fmt.Errorf("cannot reach the inviting node at %s: %s%s\n"+
		"That node must run, and its firewall must allow this TCP port. The port also closes an hour after the token "+
		"was used or revoked; see edge invite list there", t.Address, explain(err), AdviseOnNAT(address.Addr()))
}

// sharedSpace is the range of carrier-grade NAT (RFC 6598). Some clouds give their machines such addresses.
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// AdviseOnNAT returns the remedy for a node that tells others a private address, or "" for any other address. A newline
// precedes it.
func AdviseOnNAT(node netip.Addr) string {
	if !node.IsPrivate() && !sharedSpace.Contains(node) {
		return ""
	}
	return fmt.Sprintf("\n%s is a private address, which other networks do not reach. Behind NAT, that node needs its\n"+
		"public address: give edge init --gossip-advertise PUBLIC:7946, or write it in gossip.advertise and advertise\n"+
		"of its edge.yaml. After a change, restart that node and run edge invite again.", node)
}

func (c *Client) post(ctx context.Context, path string, a Application, result any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()

	body, err := json.Marshal(request{ID: c.token.ID, Secret: c.token.Secret[:], Claim: c.Claim, Application: a})
	if err != nil {
		return err
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+c.token.Address+path, bytes.NewReader(body))
	if err != nil {
		return ErrMistyped
	}

	conn, err := c.connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()

	// A bare transport follows no redirect and uses no proxy.
	transport := &http.Transport{DisableKeepAlives: true,
		DialTLSContext: func(context.Context, string, string) (net.Conn, error) { return conn, nil }}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return fmt.Errorf("%w: %s", ErrLost, explain(err))
	}
	defer resp.Body.Close()

	data, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	if err != nil {
		return fmt.Errorf("%w: %s", ErrLost, explain(err))
	}
	return decodeResponse(resp.StatusCode, data, result)
}

// decodeResponse does not repeat a malformed body, which may hold keys.
func decodeResponse(status int, data []byte, result any) error {
	if status == http.StatusOK {
		if err := json.Unmarshal(data, result); err == nil {
			return nil
		}
	} else {
		var f failure
		if err := json.Unmarshal(data, &f); err == nil && f.Error != "" {
			return errors.New(f.Error)
		}
	}

	return fmt.Errorf("the inviting node sent an unknown response with status %d; run one version of edge on both", status)
}
