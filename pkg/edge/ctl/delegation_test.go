package ctl

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
)

var serverRecord = regexp.MustCompile(`(?m)^(\S+) 3600 IN NS (\S+)$`)

// delegationsIn lists the NS records of a command's output. It returns "edge check" if the output refers to that.
func delegationsIn(out string) string {
	var found []string
	for _, record := range serverRecord.FindAllStringSubmatch(out, -1) {
		found = append(found, record[1]+" "+record[2])
	}

	if len(found) == 0 && strings.Contains(out, "New in DNS") && strings.Contains(out, "edge check") {
		return "edge check"
	}
	return strings.Join(found, ", ")
}

func TestApplyPrintsTheRecordsOfNewHostnames(t *testing.T) {
	t.Chdir(t.TempDir())
	const network = "canonical: [https://rest.test]\nhome: asia\n"
	putFiles(t, "live", map[string]string{"network.yaml": network, "asia.yaml": regionText("asia", "")})

	_, public := revision.NewKeyFiles()
	revisions := serveRevisions(t, "live", "", public).Config.Handler

	named := adminapi.Setup{DNS: ":53", DNSNames: []string{"ns1.test", "ns2.test."}}
	running := map[region.Name][]netip.Addr{"asia": {netip.MustParseAddr("192.0.2.1")}}
	const dataset = "datasets: {old: {origins: [http://a], hostnames: [old.test]}}\n"

	for _, test := range []struct {
		name, host, more string
		setup            adminapi.Setup
		nameServers      map[region.Name][]netip.Addr
		want             string
	}{
		{"a region's hostname", "apac", "", named, running, "apac.test. ns1.test., apac.test. ns2.test."},
		{"a dataset's hostname", "asia", dataset, named, running, "old.test. ns1.test., old.test. ns2.test."},
		{"no new hostname", "asia", "", named, running, ""},
		{"below the canonical hostname", "apac.rest", "", named, running, ""},
		{"only another node answers DNS", "apac", "", adminapi.Setup{}, running, "edge check"},
		{"no node answers DNS", "apac", "", adminapi.Setup{}, map[region.Name][]netip.Addr{"asia": nil}, ""},
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/status.json":
				json.NewEncoder(w).Encode(livecheck.Node{Setup: &test.setup})
			case "/map":
				json.NewEncoder(w).Encode(adminapi.Map{Network: network, NameServers: test.nameServers,
					Regions: map[region.Name]string{"asia": regionText("asia", "")}})
			default:
				revisions.ServeHTTP(w, r)
			}
		}))
		defer node.Close()

		putFiles(t, "next", map[string]string{"network.yaml": network + test.more, "asia.yaml": regionText(test.host, "")})
		out := transcript(node.URL, "regions apply next --dry-run", "")
		if got := delegationsIn(out); got != test.want || !strings.Contains(out, "dry run") {
			t.Errorf("%s: got %q, want %q, in\n%s", test.name, got, test.want, out)
		}
	}
}

// A dnsInviter is an inviter whose offer says something else about DNS.
type dnsInviter struct {
	inviter
	dns invite.Offer
}

func (n dnsInviter) Offer(name region.Name) (invite.Offer, error) {
	o, err := n.inviter.Offer(name)
	o.AnswersDNS, o.DNSNames, o.NotCopied = n.dns.AnswersDNS, n.dns.DNSNames, n.dns.NotCopied
	return o, err
}

func TestJoinPrintsTheRecordsOfItsHostname(t *testing.T) {
	named := invite.Offer{AnswersDNS: true, DNSNames: []string{"ns-europe.test", "ns-africa.test"}}
	const africa = "--country ZA --url https://africa.test"

	for _, test := range []struct {
		name        string
		region      region.Name
		flags, want string
		offer       invite.Offer
	}{
		{"a new region", "africa", africa, "africa.test. ns-europe.test.", named},
		{"a further node", "europe", "", "", named},
		{"below the canonical hostname", "africa", "--country ZA --url https://africa.rest.test", "", named},
		{"only another node answers DNS", "africa", africa, "edge check", invite.Offer{AnswersDNS: true}},
		{"no node answers DNS", "africa", africa, "", invite.Offer{}},
	} {
		service := startInviting(t, dnsInviter{inviter{make(chan invite.Application, 1)}, test.offer})
		issued, err := service.Issue(invite.Request{Region: test.region, For: time.Hour})
		if err != nil {
			t.Fatal(err)
		}

		args := strings.Fields("join - --skip-port-check --cache-memcached none " + test.flags)
		out := execute(issued.Token, append(args, "--dir", filepath.Join(t.TempDir(), "node"))...)
		if got := delegationsIn(out); got != test.want || !strings.Contains(out, "Joined") {
			t.Errorf("%s: got %q, want %q, in\n%s", test.name, got, test.want, out)
		}

		hasDNS := test.offer.AnswersDNS
		if got := strings.Contains(out, "addresses: ["); got != hasDNS {
			t.Errorf("%s: the setting addresses is named: %t, want %t, in\n%s", test.name, got, hasDNS, out)
		}
	}
}
