package ctl

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge/admin"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/transport/reqguard"
)

func TestPurgeCommand(t *testing.T) {
	// The receipt repeats the request. The node does not confirm a purge of everything.
	routes := admin.New(reqguard.Guard{Token: sharedToken(t)})
	routes.Purge(func(_ *http.Request, r purge.Request) (rollout.Receipt, error) {
		result := rollout.NodeResult{Node: "asia-1", Region: "asia", State: rollout.Confirmed, Milliseconds: 2}
		if r.All {
			result.State = rollout.Unconfirmed
		}
		return rollout.Receipt{ID: fmt.Sprint(r.URLs, r.Tags, r.Prefixes, r.Soft) + r.Dataset,
			Nodes: []rollout.NodeResult{result}}, nil
	})
	node := httptest.NewServer(routes)
	defer node.Close()
	for _, tt := range []struct{ args, stdin, out, err string }{
		{"--tag a b --soft", "", "[] [a b] [] true", "<nil>"},
		{"--url /a,b --prefix /c -o json", "", `"id": "[/a,b] [] [/c] false"`, "<nil>"},
		{"--tags-from -", "\ufeff# changed\r\n a\u00a0\r\n\r\n\"b\"\rc", "[a b c]", "<nil>"},
		{"--tags-from -", "\xff\xfea\x00\n\x00b\x00", "[a b]", "<nil>"},
		{"--all", "", "asia-1  asia    unconfirmed  2.0 ms", "asia-1 did not confirm"},
		{"--tag a --dataset e115", "", "[] [a] [] falsee115", "<nil>"},
		{"--all --dataset GRCh37", "", "", `--dataset: "GRCh37" is not the name of a dataset`},
		{"--all --dataset=", "", "", "--dataset is empty"},
		{"", "", "", "nothing to purge"},
		{"--tag=", "", "", "--tag: the tag is empty"},
		{"--all lookup", "", "", `"lookup" needs a flag`},
		{"--urls-from -", "/a\n\nb\n", "", `standard input:3: "b" is not a URL`},
		{"--urls-from -", "/a /b", "", "line 1 contains a space"},
		{"--tags-from -", "\n", "", "the list is empty"},
		{"--tags-from -", strings.Repeat("a\n", 1e6), "", "limit of 50000 items"},
	} {
		c, out := purgeCommand(), new(strings.Builder)
		c.SilenceErrors, c.SilenceUsage = true, true
		c.SetArgs(append(strings.Fields(tt.args), "--admin", node.URL))
		c.SetIn(strings.NewReader(tt.stdin))
		c.SetOut(out)
		err := executePatiently(c)
		if !strings.Contains(out.String(), tt.out) || !strings.Contains(fmt.Sprint(err), tt.err) {
			t.Errorf("%s: got %q, %v; want %q, %s", tt.args, out, err, tt.out, tt.err)
		}
	}
}

func TestPurgeWarningsNameTheLine(t *testing.T) {
	routes := admin.New(reqguard.Guard{Token: sharedToken(t)})
	routes.Purge(func(*http.Request, purge.Request) (rollout.Receipt, error) {
		nodes := []rollout.NodeResult{{State: rollout.Confirmed}}
		return rollout.Receipt{Nodes: nodes, Warnings: []string{"in other words", "tags[0]: only a text"},
			Doubts: []rollout.Doubt{{Field: "tags[1]", Problem: "unknown"}}}, nil
	})
	node := httptest.NewServer(routes)
	defer node.Close()

	c, stderr := purgeCommand(), new(strings.Builder)
	c.SetArgs([]string{"--tags-from", "-", "--admin", node.URL})
	c.SetIn(strings.NewReader("a\n\nb\n"))
	c.SetOut(new(strings.Builder))
	c.SetErr(stderr)

	const want = "warning: standard input:3: unknown\nwarning: tags[0]: only a text\n"
	if err := executePatiently(c); err != nil || stderr.String() != want {
		t.Errorf("%q, %v", stderr, err)
	}
}

func FuzzPurgeList(f *testing.F) {
	f.Add("# comment\r\n'a'\n\"\n")
	f.Fuzz(func(t *testing.T, text string) {
		var l purgeList
		err := l.read("-", strings.NewReader(text))
		if words := strings.Fields(strings.Join(l.items, " ")); err == nil && len(words) != len(l.places) {
			t.Errorf("items %q at %q", l.items, l.places)
		}
	})
}
