package invite

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
)

var (
	loopback = netip.MustParseAddr("127.0.0.1")
	newcomer = Application{Node: "africa-1", Gossip: netip.MustParseAddrPort("192.0.2.1:7946")}
)

// A rig is a Service with a clock, and a Network that counts its newcomers.
type rig struct {
	*Service
	t       *testing.T
	dir     string
	stop    func()
	board   board
	elapsed atomic.Int64 // added to the clock
	admits  atomic.Int32
	failing atomic.Bool // Admit fails
	removed atomic.Bool // the region of the invitations
	newKey  atomic.Bool // the gossip key was replaced
	members []netip.AddrPort
}

func (r *rig) Offer(region.Name) (Offer, error)             { return Offer{Inviter: "europe-1"}, nil }
func (r *rig) Check(region.Name, []byte, Application) error { return nil }
func (r *rig) Members() []netip.AddrPort                    { return r.members }
func (*rig) Forgotten(string) bool                          { return false }

func (r *rig) Removed(region.Name) bool { return r.removed.Load() }
func (r *rig) GossipKeys() [][]byte     { return [][]byte{fmt.Append(nil, r.newKey.Load())} }
func (r *rig) Frozen() error            { return nil }

func (r *rig) Admit(_ context.Context, _ region.Name, grant []byte, _ Application) (Welcome, error) {
	if r.failing.Load() {
		return Welcome{}, errors.New("not now")
	}

	r.admits.Add(1)
	return Welcome{GossipKeys: [][]byte{[]byte("key")}, Warnings: []string{string(grant)}}, nil
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, dir: t.TempDir()}
	r.board.forget()
	r.start()
	return r
}

// listen pretends that the default port is taken, so that the tests use free ones.
func listen(address string) (net.Listener, error) {
	if strings.HasSuffix(address, fmt.Sprint(":", DefaultPort)) {
		return nil, syscall.EADDRINUSE
	}
	return net.Listen("tcp", address)
}

func (r *rig) config() Config {
	return Config{Dir: r.dir, Network: r, Logger: slog.New(slog.DiscardHandler), Listen: listen,
		Node: issuer, Board: &r.board,
		Address: netip.AddrPortFrom(loopback, 0), Advertise: loopback,
		now: func() time.Time { return time.Now().Add(time.Duration(r.elapsed.Load())) }}
}

func (r *rig) start() {
	service := New(r.config())
	service.refresh(true)

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { service.Run(ctx) })

	r.Service, r.stop = service, func() { cancel(); running.Wait() }
	r.t.Cleanup(r.stop)
}

func (r *rig) pass(d time.Duration) {
	r.elapsed.Add(int64(d))
	r.refresh(true)
}

func (r *rig) issue() Token {
	r.t.Helper()
	issued, err := r.Issue(Request{Region: "africa", For: 24 * time.Hour, Grant: []byte("the grant")})
	if err != nil {
		r.t.Fatal(err)
	}

	token, err := ParseToken(issued.Token)
	if err != nil {
		r.t.Fatal(err)
	}
	return token
}

func (r *rig) redeem(token Token) error {
	_, err := NewClient(token).Redeem(r.t.Context(), newcomer)
	return err
}

func (r *rig) listens() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.port != nil
}

// saved returns the content of all files.
func (r *rig) saved() (all string) {
	paths, _ := filepath.Glob(filepath.Join(r.dir, "*"))
	for _, path := range paths {
		data, _ := os.ReadFile(path)
		all += string(data)
	}
	return all
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

func TestEachBadTokenHasItsRefusal(t *testing.T) {
	for want, spoil := range map[string]func(*rig, *Token){
		"already used by node africa-1": func(r *rig, t *Token) { r.redeem(*t) },
		"the token expired":             func(r *rig, _ *Token) { r.pass(24 * time.Hour) },
		"the token was revoked":         func(r *rig, t *Token) { r.Revoke(t.ID) },
		"the token was altered":         func(_ *rig, t *Token) { t.Secret[0]++ },
		"does not know this token":      func(_ *rig, t *Token) { t.ID = "../tls" },
		"belongs to another node or network": func(r *rig, t *Token) {
			address := t.Address
			*t = newRig(r.t).issue()
			t.Address = address
		},
	} {
		t.Run(want, func(t *testing.T) {
			r := newRig(t)
			token := r.issue()
			spoil(r, &token)
			admits, saved := r.admits.Load(), r.saved()

			_, err := NewClient(token).Offer(t.Context())
			wantError(t, err, want)
			wantError(t, r.redeem(token), want)
			if r.admits.Load() != admits || r.saved() != saved {
				t.Error("the refusal changed something")
			}
		})
	}
}

func TestNothingIsSentToAnotherKey(t *testing.T) {
	var requests atomic.Int32
	impostor := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	impostor.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug)
	impostor.StartTLS()

	r := newRig(t)
	token := r.issue()
	token.Address = impostor.Listener.Addr().String()
	wantError(t, r.redeem(token), "nothing was sent")

	impostor.Close()
	if requests.Load() > 0 {
		t.Error("the impostor got a request")
	}
}

func TestOnlyTLS13(t *testing.T) {
	old := &tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12}
	conn, err := tls.Dial("tcp", newRig(t).issue().Address, old)
	if err == nil {
		conn.Close()
	}
	wantError(t, err, "protocol version")
}

// During a handover, two processes share the folder.
func TestTokenWorksOnceAcrossProcesses(t *testing.T) {
	r := newRig(t)
	token := r.issue()

	config := r.config()
	config.Listen = func(string) (net.Listener, error) { return listen("127.0.0.1:0") }
	second := New(config)
	second.refresh(true)
	defer second.port.close()

	var wins atomic.Int32
	var tries sync.WaitGroup
	for i := range 12 {
		token := token
		if i%2 == 1 {
			token.Address = second.port.listener.Addr().String()
		}

		tries.Go(func() {
			err := r.redeem(token)
			if err == nil {
				wins.Add(1)
			} else {
				wantError(t, err, "already used")
			}
		})
	}

	tries.Wait()
	if wins.Load() != 1 || r.admits.Load() != 1 {
		t.Errorf("%d newcomers got the keys, and %d were admitted", wins.Load(), r.admits.Load())
	}
}

func TestInvitationsSurviveARestart(t *testing.T) {
	r := newRig(t)
	used, open := r.issue(), r.issue()
	if err := r.redeem(used); err != nil {
		t.Fatal(err)
	}

	r.stop()
	r.start()
	wantError(t, r.redeem(used), "already used")

	welcome, err := NewClient(open).Redeem(t.Context(), newcomer)
	if err != nil || welcome.Warnings[0] != "the grant" {
		t.Errorf("got %v, %v", welcome, err)
	}

	saved := r.saved()
	if strings.Contains(saved, base64.StdEncoding.EncodeToString(open.Secret[:])) || strings.Contains(saved, "the grant") {
		t.Errorf("a secret is saved:\n%s", saved)
	}
}

func TestFailedAdmissionKeepsTheToken(t *testing.T) {
	r := newRig(t)
	token := r.issue()

	r.failing.Store(true)
	wantError(t, r.redeem(token), "not now")

	r.failing.Store(false)
	if err := r.redeem(token); err != nil {
		t.Error(err)
	}
}

func TestFileErrorNamesTheInvitingNode(t *testing.T) {
	r := newRig(t)
	token := r.issue()
	grant := r.store.path(token.ID, grantFile)
	if err := errors.Join(os.Remove(grant), os.Mkdir(grant, 0o700)); err != nil {
		t.Fatal(err)
	}
	wantError(t, r.redeem(token), "the inviting node cannot use its state folder")
}

func TestDamagedEndDoesNotReopen(t *testing.T) {
	r := newRig(t)
	token := r.issue()
	if err := os.WriteFile(r.store.path(token.ID, endFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	wantError(t, r.redeem(token), "revoked")
}

func TestNameOfANodeThatHasNotStarted(t *testing.T) {
	r := newRig(t)
	if err := r.redeem(r.issue()); err != nil {
		t.Fatal(err)
	}

	twin := Application{Node: newcomer.Node, Gossip: netip.MustParseAddrPort("192.0.2.2:7946")}
	_, err := NewClient(r.issue()).Redeem(t.Context(), twin)
	wantError(t, err, "has just joined")
	wantError(t, err, "edge members forget "+newcomer.Node)
}

func TestPortIsOpenOnlyWhileNeeded(t *testing.T) {
	r := newRig(t)
	if r.listens() || r.saved() != "" {
		t.Error("a node without invitations listens or has a key")
	}

	r.issue()
	r.pass(24*time.Hour + recentFor/2)
	if !r.listens() || strings.Contains(r.saved(), "the grant") {
		t.Error("just after the expiry, the port is closed or the grant is kept")
	}

	r.pass(recentFor)
	if r.listens() || len(r.List()) != 1 {
		t.Errorf("later, the port is open or the list is %v", r.List())
	}

	r.pass(listedFor)
	if len(r.List()) != 0 {
		t.Errorf("after a week, the list is %v", r.List())
	}
}

func TestClosedPortOfAnExpiredToken(t *testing.T) {
	for want, expires := range map[string]time.Time{
		"the token expired": time.Unix(1, 0),
		"firewall":          time.Now().Add(time.Hour),
	} {
		err := NewClient(Token{Expires: expires}).explainConnect(syscall.ECONNREFUSED)
		wantError(t, err, want)
	}
}

func TestChoiceOfPort(t *testing.T) {
	neighbour := []netip.AddrPort{netip.AddrPortFrom(loopback, DefaultPort)}
	for name, c := range map[string]struct {
		port    uint16
		members []netip.AddrPort
		want    string
	}{
		"default":                  {0, nil, "127.0.0.1:7947 127.0.0.1:0"},
		"a neighbour gossips here": {0, neighbour, "127.0.0.1:0"},
		"configured":               {9000, nil, "127.0.0.1:9000"},
	} {
		var tried []string
		config := (&rig{dir: t.TempDir(), members: c.members}).config()
		config.Address = netip.AddrPortFrom(loopback, c.port)
		config.Listen = func(address string) (net.Listener, error) {
			tried = append(tried, address)
			return nil, syscall.EADDRINUSE
		}

		_, err := New(config).Issue(Request{Region: "africa", For: time.Hour})
		wantError(t, err, "invite.listen")
		if got := strings.Join(tried, " "); got != c.want {
			t.Errorf("%s: tried %s, want %s", name, got, c.want)
		}
	}
}

func TestLongRequestIsRefused(t *testing.T) {
	body := `{"id": "` + strings.Repeat("a", maxRequest) + `"}`
	w := httptest.NewRecorder()
	newRig(t).handler().ServeHTTP(w, httptest.NewRequest(http.MethodPost, offerPath, strings.NewReader(body)))
	if w.Code != http.StatusBadRequest {
		t.Errorf("status %d", w.Code)
	}
}

func FuzzRequest(f *testing.F) {
	r := &rig{dir: f.TempDir()}
	s := New(r.config())
	token, err := s.store.add(Invitation{Region: "africa", Expires: time.Now().Add(time.Hour)}, nil, false)
	if err != nil {
		f.Fatal(err)
	}

	seed, _ := json.Marshal(request{ID: token.ID, Secret: []byte("wrong"), Application: newcomer})
	f.Add(seed)
	f.Add([]byte(`{"inviter":"a","seen":"192.0.2.1","members":["192.0.2.2:7946"],"files":{"a.yaml":""}}`))

	f.Fuzz(func(t *testing.T, body []byte) {
		if decodeResponse(http.StatusOK, body, new(Offer)) == nil && !json.Valid(body) {
			t.Errorf("%q is accepted as an offer", body)
		}

		w := httptest.NewRecorder()
		s.handler().ServeHTTP(w, httptest.NewRequest(http.MethodPost, redeemPath, bytes.NewReader(body)))

		reply, _ := io.ReadAll(w.Body)
		if decodeResponse(w.Code, reply, new(Welcome)) == nil || r.admits.Load() > 0 {
			t.Errorf("admitted without the secret: %s", reply)
		}
	})
}

// No content of its files opens an invitation that has ended or expired.
func FuzzSavedInvitation(f *testing.F) {
	const id = "0a1b2c3d"
	const saved = `{"version":1,"id":"` + id + `","state":"open","expires":"2030-01-01T00:00:00Z"}`

	f.Add(saved, "")
	f.Add(saved, `{"version":1,"state":"used","node":"a","gossip":"192.0.2.1:7946"}`)
	f.Add(saved, `{"state":"open"}`)

	s := store{f.TempDir()}
	now := time.Date(2029, 1, 1, 0, 0, 0, 0, time.UTC)

	f.Fuzz(func(t *testing.T, record, end string) {
		err := errors.Join(os.WriteFile(s.path(id, recordFile), []byte(record), 0o600),
			os.RemoveAll(s.path(id, endFile)))
		if end != "" {
			err = errors.Join(err, os.WriteFile(s.path(id, endFile), []byte(end), 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}

		r, err := s.read(id, now)
		ended := end != "" || !r.Expires.After(now)

		switch {
		case err != nil && !strings.Contains(err.Error(), id+recordFile):
			t.Errorf("the error names no file: %v", err)
		case err == nil && ended && r.refusal() == nil:
			t.Errorf("%+v is open", r.Invitation)
		}
	})
}
