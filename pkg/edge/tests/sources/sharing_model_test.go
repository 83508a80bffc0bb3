package sources_test

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/test/sim/rig"
)

var (
	sharingRounds = flag.Int("sharing.rounds", 400, "how many histories TestNoUserGetsAnothersPage tries")
	sharingSeed   = flag.Uint64("sharing.seed", 0, "the first of their seeds; 0: 1")
)

// user is a client and the header that identifies it.
type user struct{ name, field, value string }

var users = []user{
	{name: "carol", field: "Cookie", value: "s=carol"},
	{name: "dave", field: "Cookie", value: "theme=dark; s=dave"},
	{name: "erin", field: "Authorization", value: "Bearer erin"},
	{name: "frank", field: "Authorization", value: "Bearer frank"},
	{name: "grace", field: "X-Api-Key", value: "grace"},
	{name: "heidi", field: "X-Auth-Token", value: "heidi"},
	{name: "nobody", field: "Accept-Language", value: "en"},
	{name: "nobody", field: "Accept-Language", value: "de"},
}

// cachedPage is a set of caching headers.
type cachedPage struct {
	fields string // "Name: value" lines
	// lifetime: the API states a shared lifetime. authorized: it also applies to requests with Authorization
	// or a key. personal: the API forbids sharing or sets a cookie without a lifetime.
	lifetime, authorized, personal bool
	vary                           string
}

const old = "Last-Modified: Mon, 02 Jan 2006 15:04:05 GMT"

var pages = []cachedPage{
	{fields: ""},
	{fields: old},
	{fields: `ETag: "page"`},
	{fields: old + "\nCache-Control: public"},
	{fields: old + "\nCache-Control: must-revalidate"},
	{fields: old + "\nCache-Control: no-cache"},
	{fields: old + "\nCache-Control: max-age=0"},
	{fields: old + "\nCache-Control: no-cache, max-age=60"},
	{fields: old + "\nCache-Control: stale-if-error=600"},
	{fields: old + "\nSet-Cookie: id=", personal: true},
	{fields: old + "\nCache-Control: max-age=0\nSet-Cookie: id=", personal: true},
	{fields: old + "\nCache-Control: private", personal: true},
	{fields: "Cache-Control: private, max-age=60", personal: true},
	{fields: "Cache-Control: no-store", personal: true},
	{fields: "Cache-Control: max-age=60", lifetime: true},
	{fields: "Cache-Control: max-age=60\n" + `ETag: "page"`, lifetime: true},
	{fields: "Cache-Control: s-maxage=60", lifetime: true, authorized: true},
	{fields: "Cache-Control: public, max-age=60", lifetime: true, authorized: true},
	{fields: "Cache-Control: max-age=60\nVary: Cookie", lifetime: true, vary: "Cookie"},
	{fields: "Cache-Control: max-age=60\nVary: X-Api-Key", lifetime: true, vary: "X-Api-Key"},
}

// mayShare is the model. It reports whether one user's response may go to another.
func mayShare(p cachedPage, made, given user) bool {
	credentials := func(u user) bool { return u.name != "nobody" }
	value := func(u user) string {
		if u.field == p.vary {
			return u.value
		}
		return ""
	}
	switch {
	case made.name == given.name:
		return true
	case p.personal, value(made) != value(given):
		return false
	case made.field == "Authorization" && !p.authorized:
		return false
	case strings.HasPrefix(made.field, "X-") && !p.authorized: // an API key
		return false
	}
	return p.lifetime || !credentials(made) && !credentials(given)
}

// userAPI names the user in each response.
type userAPI struct {
	page  cachedPage
	mode  string // well, failing, gone
	ready chan struct{}
}

func (a *userAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	<-a.ready // the whole burst has reached the edge
	made := "nobody"
	for _, u := range users {
		if u.name != "nobody" && r.Header.Get(u.field) == u.value {
			made = u.name
		}
	}
	switch a.mode {
	case "failing":
		http.Error(w, "made for "+made, http.StatusInternalServerError)
		return
	case "gone":
		panic(http.ErrAbortHandler)
	}
	for line := range strings.Lines(a.page.fields) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if name == "Set-Cookie" {
			value += made
		}
		w.Header().Set(name, value)
	}
	// Like a careless application, it uses one validator for all users.
	if r.Header.Get("If-None-Match") != "" || r.Header.Get("If-Modified-Since") != "" {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("X-Made-For", made)
	io.WriteString(w, "made for "+made)
}

// front is an edge with a listener for HTTP/1.1, which has the fast path, and one for HTTP/2.
type front struct {
	*rig.Network
	plain, tls  string
	client      *http.Client
	api         atomic.Pointer[userAPI]
	begun, want atomic.Int32
}

func newFront(t *testing.T, change ...rig.Option) *front {
	f := &front{Network: rig.New(t)}
	f.Origin("origin", func(w http.ResponseWriter, r *http.Request) { f.api.Load().ServeHTTP(w, r) })

	e := f.Edge("europe-1", append(change, rig.FastPath)...)
	e.Handle(func(w http.ResponseWriter, r *http.Request) {
		f.arrived()
		e.ServeHTTP(w, r)
	})

	tls := httptest.NewTestServer(t, e.Handler())
	tls.EnableHTTP2 = true
	tls.StartTLS()
	f.plain, f.tls, f.client = "http://"+e.FastPathAddress(), tls.URL, tls.Client()
	return f
}

// arrived counts a request and releases the API after the last of a burst.
func (f *front) arrived() {
	if f.begun.Add(1) == f.want.Load() {
		close(f.api.Load().ready)
	}
}

// request sends a request and returns the user named in the response, or "" if there is no name.
func (f *front) request(base, target string, u user, fields http.Header) (made user, text string, err error) {
	r, err := http.NewRequest("GET", base+target, nil)
	if err != nil {
		return user{}, "", err
	}
	maps.Copy(r.Header, fields)
	r.Header.Set(u.field, u.value)
	resp, err := f.client.Do(r)
	if err != nil {
		return user{}, "", err
	}
	defer resp.Body.Close()
	if strings.HasSuffix(resp.Header.Get("Server-Timing"), "lane") { // no handler counted it
		f.arrived()
	}
	body, err := io.ReadAll(resp.Body)
	text = fmt.Sprintf("%d %s, Set-Cookie %q, %s", resp.StatusCode, body, resp.Header.Get("Set-Cookie"),
		resp.Header.Get("Cache-Status"))
	name := resp.Header.Get("X-Made-For")
	if _, by, ok := strings.Cut(string(body), "made for "); ok && len(by) > 2 {
		name = strings.TrimSpace(by)
	}
	if _, by, ok := strings.Cut(resp.Header.Get("Set-Cookie"), "id="); ok && by != u.name {
		name = by
	}
	for _, v := range users {
		if v.name == name {
			return v, text, err
		}
	}
	return u, text, err
}

// Users never get each other's responses unless the API states a shared lifetime. Each history has one page,
// several users and an API that fails and recovers.
func TestNoUserGetsAnothersPage(t *testing.T) {
	onlyMemcached := func(t *testing.T) tiered.Tiers {
		shared, err := memcached.New(memcached.Config{Servers: []string{storetest.Memcached(t).Socket},
			Timeout: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		return tiered.Tiers{Memcached: shared}
	}
	for i, tt := range []struct {
		name   string
		mode   rig.Option
		stored func(*testing.T) tiered.Tiers // nil: in memory
	}{
		{"memory", rig.NoCatalogue, nil},
		{"memcached", rig.NoCatalogue, onlyMemcached},
		{"both tiers", rig.NoCatalogue, func(t *testing.T) tiered.Tiers {
			tiers := onlyMemcached(t)
			tiers.Memory = memory.New(memory.Config{})
			return tiers
		}},
		{"beside a catalogue", nil, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFront(t, tt.mode, func(c *rig.Config) {
				if tt.stored != nil {
					c.Tiers = tt.stored(t)
				}
			})
			shared := 0
			rounds := *sharingRounds / 4
			if testing.Short() {
				rounds = min(rounds, 25)
			}
			for round := range rounds {
				shared += f.history(t, max(*sharingSeed, 1)+uint64(round*4+i))
				if t.Failed() {
					return
				}
			}
			if shared < rounds/10 {
				t.Errorf("only %d responses were shared between users", shared)
			}
		})
	}
}

// history runs one random sequence of requests. It returns the number of correctly shared responses.
func (f *front) history(t *testing.T, seed uint64) (shared int) {
	rnd := rand.New(rand.NewPCG(seed, 0))
	p, base := pages[rnd.IntN(len(pages))], []string{f.plain, f.tls}[rnd.IntN(2)]
	target := fmt.Sprintf("/users/%d", seed)
	log := fmt.Sprintf("-sharing.seed=%d, %q", seed, p.fields)
	for range 5 {
		api := &userAPI{page: p, mode: []string{"well", "well", "failing", "gone"}[rnd.IntN(4)], ready: make(chan struct{})}
		fields := http.Header{}
		switch rnd.IntN(8) {
		case 0:
			fields.Set("Range", "bytes=0-100")
		case 1:
			fields.Set("Cache-Control", "max-stale")
		}
		if rnd.IntN(3) == 0 {
			f.Skip(2 * time.Minute)
		}
		asking := make([]user, 1+rnd.IntN(3))
		for i := range asking {
			asking[i] = users[rnd.IntN(len(users))]
		}
		f.begun.Store(0)
		f.want.Store(int32(len(asking)))
		f.api.Store(api)
		var wg sync.WaitGroup
		var mu sync.Mutex // guards log and shared
		log += "\n" + api.mode + fmt.Sprint(fields)
		for _, u := range asking {
			wg.Go(func() {
				made, text, err := f.request(base, target, u, fields)
				mu.Lock()
				defer mu.Unlock()
				log += fmt.Sprintf("\n  %s (%s) got %s", u.name, u.field, text)
				if err != nil {
					t.Errorf("%s\n%v", log, err)
				}
				if made.name != u.name {
					shared++
				}
				if !mayShare(p, made, u) {
					t.Errorf("%s\n%s got a response made for %s", log, u.name, made.name)
				}
			})
		}
		wg.Wait()
	}
	return shared
}
