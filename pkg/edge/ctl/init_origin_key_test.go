package ctl

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/protocol/region"
)

// signingInviter has origin_key_file. With a nil key it acts as a version that does not pass the key on.
type signingInviter struct {
	inviter
	key []byte
}

func (n signingInviter) Offer(name region.Name) (invite.Offer, error) {
	offer, err := n.inviter.Offer(name)
	offer.NotCopied = []string{"origin_key_file"}
	offer.HasOriginKey = n.key != nil
	return offer, err
}

func (n signingInviter) Admit(context.Context, region.Name, []byte, invite.Application) (invite.Welcome, error) {
	return invite.Welcome{GossipKeys: n.GossipKeys(), OriginKey: n.key}, nil
}

func TestJoinTakesTheOriginKey(t *testing.T) {
	const notCopied, differs = "needs them: origin_key_file", "differs from the origin key"
	networks, own := []byte(strings.Repeat("n", 32)), []byte(strings.Repeat("o", 32))

	for name, c := range map[string]struct {
		offered, present, want []byte
		flags, warning         string
	}{
		"from the inviter":         {offered: networks, want: networks},
		"from an older inviter":    {warning: notCopied},
		"copied before":            {offered: networks, present: networks, want: networks},
		"copied for an older one":  {present: own, want: own},
		"another key is in place":  {offered: networks, present: own, want: own, warning: differs},
		"the operator wants none":  {offered: networks, flags: "--origin-key-file none", warning: notCopied},
		"the node has another API": {offered: networks, flags: "--catalogue none", warning: notCopied},
	} {
		t.Run(name, func(t *testing.T) {
			service := startInviting(t, signingInviter{key: c.offered})
			issued, err := service.Issue(invite.Request{Region: "europe", For: time.Hour})
			if err != nil {
				t.Fatal(err)
			}

			dir := t.TempDir()
			if c.present != nil {
				if err := os.WriteFile(filepath.Join(dir, "origin.key"), keyLine(c.present), 0o600); err != nil {
					t.Fatal(err)
				}
			}

			args := strings.Fields("join - --skip-port-check --cache-memcached none " + c.flags)
			out := execute(issued.Token, append(args, "--dir", dir)...)
			cfg, _, err := checkSettings(filepath.Join(dir, "edge.yaml"), nil)
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}

			var got []byte
			keys, _ := settings.ReadKeys(cfg.OriginKeyFile)
			if len(keys) > 0 {
				got = keys[0]
			}
			if string(got) != string(c.want) {
				t.Errorf("the node has the origin key %q, want %q", got, c.want)
			}

			for _, warning := range []string{notCopied, differs} {
				if strings.Contains(out, warning) != (warning == c.warning) {
					t.Errorf("want only the warning %q, got:\n%s", c.warning, out)
				}
			}
		})
	}
}

func TestOnlyAnInstalledOriginThatTheNodeUsesGetsFlags(t *testing.T) {
	id := new(int)

	for origins, isLocal := range map[string]bool{
		"http://localhost:8000":                   true,
		"http://192.0.2.1:8000,http://192.0.2.2":  true,
		"http://192.0.2.2,http://api.example.org": false,
	} {
		s := setup{dir: t.TempDir(), installation: installation{group: id, originUser: id},
			values: map[string]string{"origins": origins, "gossip-listen": "192.0.2.1:7946"}}
		files, err := s.originFiles(newSecret())
		if err != nil {
			t.Fatal(err)
		}

		last := files[len(files)-1]
		_, got, _ := strings.Cut(string(last.data), "\nORIGIN_EDGE_FLAGS=")
		want := textIf(isLocal, `"--edge-key-file `+s.dir+"/origin.key\"\n")
		if got != want {
			t.Errorf("with --origins %s, the origin gets the flags %q, want %q", origins, got, want)
		}
	}
}
