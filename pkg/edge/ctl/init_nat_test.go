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

func TestOriginBehindTheSameNATTrustsTheNode(t *testing.T) {
	for origin, want := range map[string]string{
		"http://10.0.0.5:8000":   "192.0.2.10,10.0.0.5",
		"http://192.0.2.10:8000": "192.0.2.10",
	} {
		s := setup{values: map[string]string{"origins": origin, "gossip-listen": "10.0.0.5:7946",
			"gossip-advertise": "192.0.2.10:7946"}}
		if got := s.edgeAddresses(); got != want || !s.hasLocalOrigin() {
			t.Errorf("%s: got --edges %s, local: %t; want %s", origin, got, s.hasLocalOrigin(), want)
		}
	}
}
