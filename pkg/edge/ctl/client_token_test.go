package ctl

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/admin/admintoken"
	"mirrornet/pkg/util/writefile"
)

func TestTokenGoesOnlyToTheListener(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("another server got %s with %q", r.URL, r.Header.Get("Authorization"))
	}))
	defer other.Close()

	listener := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	defer listener.Close()

	if send(t.Context(), maxResponse, http.MethodPost, listener.URL, "/purge", "the token", nil, new(any)) == nil {
		t.Error("a redirect counts as success")
	}

	t.Setenv("HTTP_PROXY", other.URL)
	choose := adminClient.Transport.(*http.Transport).Proxy
	proxy, err := choose(httptest.NewRequest(http.MethodPost, "http://0.0.0.0:9080/purge", nil))
	if proxy != nil || err != nil {
		t.Errorf("the token would go to %v (%v)", proxy, err)
	}
}

func TestUnspecifiedAddressMeansThisMachine(t *testing.T) {
	listener := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write([]byte(`"` + r.Host + `"`))
	}))
	defer listener.Close()

	var host string
	address := strings.Replace(listener.URL, "127.0.0.1", "0.0.0.0", 1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := send(ctx, maxResponse, http.MethodGet, address, "/", "", nil, &host)
	if err != nil || host != "localhost" {
		t.Errorf("the listener got the Host %q (%v)", host, err)
	}
}

// sharedToken gives the test's commands a token, and returns it for their node.
func sharedToken(t *testing.T) func() (string, error) {
	file := filepath.Join(t.TempDir(), "token")
	writeToken(t, file, "a long random text")
	t.Setenv(tokenVariable, file)
	return func() (string, error) { return admintoken.Read(file) }
}

func writeToken(t *testing.T, file, text string) {
	if err := writefile.Replace(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestOwnTokenGoesOnlyToItsListener(t *testing.T) {
	const inState, ofUser = "the token in the state folder", "the token in the user's folder"

	// Both listeners refuse each token, and so see all that a command would send.
	sent := make(chan string, 10)
	refuse := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sent <- strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
		http.Error(w, `{"error": "send Authorization: Bearer", "token_file": "/its/file"}`, http.StatusForbidden)
	})
	node, other := httptest.NewServer(refuse), httptest.NewServer(refuse)
	defer node.Close()
	defer other.Close()
	address, elsewhere := node.Listener.Addr().String(), other.Listener.Addr().String()

	t.Chdir(t.TempDir())
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	writeToken(t, "edge.yaml", "origins: [http://127.0.0.1:1]\nstate: state\nadmin: {listen: '"+address+"'}\n")
	writeToken(t, admintoken.InState("state"), inState)
	writeToken(t, admintoken.OfUser(address), ofUser)
	writeToken(t, "given", "the token that the user gave")

	for args, want := range map[string][]string{
		"":                    {inState, ofUser},
		"--config edge.yaml":  {inState, ofUser},
		"--admin " + node.URL: {inState, ofUser},

		"--config= --admin " + address: {ofUser},
		"--config= --admin " + strings.Replace(address, "127.0.0.1", "localhost", 1): {ofUser},
		"--admin-token-file given": {"the token that the user gave"},

		"--admin " + elsewhere:                    {""},
		"--admin-listen " + elsewhere:             {""},
		"--config edge.yaml --admin " + elsewhere: {""},
		"--admin " + address + "/proxied":         {""},
	} {
		c := reloadCommand()
		c.SilenceErrors, c.SilenceUsage = true, true
		c.SetArgs(append([]string{}, strings.Fields(args)...))
		err := executePatiently(c)

		var got []string
		for len(sent) > 0 {
			got = append(got, <-sent)
		}
		if !slices.Equal(got, want) || err == nil || !strings.Contains(err.Error(), "/its/file") {
			t.Errorf("edge reload %s sent %q, want %q; error: %v", args, got, want, err)
		}
	}
}

func TestRefusalAdvisesTheFlagWithTheNodesFile(t *testing.T) {
	for body, want := range map[string]string{
		`{"token_file":"/srv/state/admin.token"}`:    "--admin-token-file /srv/state/admin.token;",
		`{"token_file":"/srv/my state/admin.token"}`: "--admin-token-file '/srv/my state/admin.token';",
		`{}`: "--admin-token-file FILE;",
	} {
		if got := readTokenRefusal("the node", false, []byte(body)).Error(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
