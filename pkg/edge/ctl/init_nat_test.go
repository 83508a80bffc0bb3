package ctl

import (
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/gossip/invite"
)

func TestJoinWithAnAddressThatTheMachineLacks(t *testing.T) {
	service := startInviting(t, inviter{})
	issued, err := service.Issue(invite.Request{Region: "europe", For: time.Hour})
	if err != nil {
		t.Fatal(err)
	}

	for flags, want := range map[string]string{
		"--gossip-listen 203.0.113.77:7946":                           "--gossip-advertise 203.0.113.77:7946",
		"--gossip-listen 127.0.0.1:0 --listen-http 203.0.113.77:8080": "write 0.0.0.0",
	} {
		args := strings.Fields("join - --cache-memcached none " + flags)
		if out := execute(issued.Token, append(args, "--dir", t.TempDir())...); !strings.Contains(out, want) {
			t.Errorf("%s: want %q, got:\n%s", flags, want, out)
		}
	}
}

func TestOriginBehindTheSameNATIsLocal(t *testing.T) {
	for _, origin := range []string{"http://10.0.0.5:8000", "http://192.0.2.10:8000"} {
		s := setup{values: map[string]string{"origins": origin, "gossip-listen": "10.0.0.5:7946",
			"gossip-advertise": "192.0.2.10:7946"}}
		if !s.hasLocalOrigin() {
			t.Errorf("%s counts as another machine's", origin)
		}
	}
}
