package invite

import (
	"errors"
	"fmt"
	"math"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/region"
)

// A newcomer posts a request to these paths in turn. Only the last one uses up the token. The two sides may be
// different versions, so fields can only be added.
const (
	offerPath  = "/v1/offer"
	checkPath  = "/v1/check"
	redeemPath = "/v1/redeem"
)

const (
	maxRequest  = 256 << 10
	maxResponse = 64 << 20 // holds all region files
	requestTime = 45 * time.Second
)

type request struct {
	ID          string      `json:"id"`
	Secret      []byte      `json:"secret"`
	Claim       []byte      `json:"claim,omitempty"` // see [Client.Claim]
	Application Application `json:"application,omitzero"`
}

// failure is the body of every response but 200.
type failure struct {
	Error string `json:"error"`
}

// An Offer describes the network to the holder of a token. It contains no secret.
type Offer struct {
	Inviter string      `json:"inviter"` // the name of the inviting node
	Region  region.Name `json:"region"`
	Seen    netip.Addr  `json:"seen"` // the address from which the newcomer connects
	// Resumed means that this newcomer has redeemed the token before. Files may then have its region.
	Resumed bool `json:"resumed,omitempty"`

	Label      string           `json:"label"`
	Encrypted  bool             `json:"encrypted"` // gossip has keys
	Members    []netip.AddrPort `json:"members"`   // gossip addresses, beginning with the inviter's
	TakenNames []string         `json:"taken_names"`

	OperatorKeys []byte            `json:"operator_keys,omitempty"` // the content of operator.pub
	Files        map[string]string `json:"files"`                   // the region files, by file name
	Settings     map[string]string `json:"settings"`                // to take over, by flag name
	NotCopied    []string          `json:"not_copied,omitempty"`    // settings that the newcomer may need too

	// HasOriginKey means that the Welcome has that key. NotCopied names its setting all the same.
	HasOriginKey bool `json:"has_origin_key,omitempty"`

	AnswersDNS bool     `json:"answers_dns,omitempty"` // a node of the network is a name server
	DNSNames   []string `json:"dns_names,omitempty"`   // the inviter's listen.dns.names
}

// An Application describes the newcomer.
type Application struct {
	Node       string         `json:"node"`
	RegionFile string         `json:"region_file,omitempty"` // empty for a further node of a region
	Gossip     netip.AddrPort `json:"gossip"`                // as advertised
	URL        string         `json:"url"`                   // at which other edges reach it
	// HTTPS lists the addresses at which clients will reach it.
	HTTPS []netip.AddrPort `json:"https,omitempty"`
	// Nonce is what the newcomer's gossip port replies during the check. If it is empty, no port is checked.
	Nonce string `json:"nonce,omitempty"`
}

// A Port is the result of the inviter's try to reach the newcomer.
type Port struct {
	Protocol string `json:"protocol"` // TCP or UDP
	Use      string `json:"use"`      // gossip, HTTP or UseHTTPS
	Host     string `json:"host"`
	Number   string `json:"number"`
	Problem  string `json:"problem,omitempty"` // empty if the port is open
}

// UseHTTPS marks the result for one of [Application.HTTPS].
const UseHTTPS = "HTTPS"

// A Welcome is the response that uses up the token.
type Welcome struct {
	GossipKeys [][]byte `json:"gossip_keys"`
	OriginKey  []byte   `json:"origin_key,omitempty"` // signs the clients' addresses for the origins
	Warnings   []string `json:"warnings,omitempty"`
}

// A Request asks a node's admin listener for an invitation.
type Request struct {
	Region  region.Name   `json:"region"`
	For     time.Duration `json:"for_ns"`
	Address string        `json:"address,omitempty"` // host or host:port for the token; default: the node's own
	Grant   []byte        `json:"grant,omitempty"`   // the operator's permission to add the region
}

// Issued is the response to a [Request]. It is the only place where the token appears.
type Issued struct {
	Invitation
	Token        string `json:"token"`
	Address      string `json:"address"`
	RegionExists bool   `json:"region_exists"`
	Signed       bool   `json:"signed"` // the invitation has a grant
}

var hostname = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9.-]{0,252})$`)
})

// Check returns an error that names the flag of edge invite with a wrong value.
func (r *Request) Check() error {
	if !r.Region.Valid() {
		return fmt.Errorf("--region: %q cannot name a region; write a lower-case name like africa", r.Region)
	}
	if r.For < MinLifetime || r.For > MaxLifetime {
		return errors.New("--for: write a duration from 1s to 30d")
	}
	if r.Address == "" {
		return nil
	}

	host, port, err := net.SplitHostPort(r.Address)
	if err != nil {
		host, port = strings.Trim(r.Address, "[]"), strconv.Itoa(DefaultPort)
	}

	number, _ := strconv.Atoi(port)
	validHost := net.ParseIP(host) != nil || hostname().MatchString(host)
	if !validHost || number < 1 || number > math.MaxUint16 {
		return fmt.Errorf("--address: %q is not a host with an optional port; write one like 198.51.100.7:7947", r.Address)
	}
	return nil
}
