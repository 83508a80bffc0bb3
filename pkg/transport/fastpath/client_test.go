package fastpath

import (
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"time"
)

func TestWhichAliasesServeAnHTTP2Client(t *testing.T) {
	needFastPath(t)

	for name, c := range map[string]struct {
		change func(*Alias, *Config)
		cookie string
		want   string
	}{
		"plain":            {change: func(*Alias, *Config) {}, want: "a1b0c"},
		"a cookie":         {change: func(*Alias, *Config) {}, cookie: "any", want: "a1b0c"},
		"a refused cookie": {change: func(*Alias, *Config) {}, cookie: "own"},
		"no cookie check":  {change: func(a *Alias, _ *Config) { a.Cookie = nil }, cookie: "any"},
		"stale":            {change: func(a *Alias, _ *Config) { a.TTL = -time.Second }, want: "a1b-2c"},
		"the longest body": {change: func(a *Alias, _ *Config) { a.Body = make([]byte, MaxHTTP2Body) }, want: "a1b0c"},
		"a longer body":    {change: func(a *Alias, _ *Config) { a.Body = make([]byte, MaxHTTP2Body+1) }},
		"disabled":         {change: func(_ *Alias, c *Config) { c.Disabled = true }},
		"suspended":        {change: func(_ *Alias, c *Config) { c.Suspended = func(time.Time) bool { return true } }},
		"a stored body": {change: func(a *Alias, _ *Config) {
			a.Fetch = func() ([]byte, bool) { return nil, true }
		}},
		"another clock": {want: "a9b0c", change: func(_ *Alias, c *Config) {
			c.Now = func() time.Time { return epoch.Add(9 * time.Second) }
		}},
		"a class of an old generation": {change: func(_ *Alias, c *Config) {
			c.Generation.Store(1)
			c.Class = func(netip.AddrPort) Classification { return Classification{} }
		}},
	} {
		r, head := httptest.NewRequest("GET", "https://test/a", nil), get("/a")
		r.RequestURI, r.ProtoMajor, r.ProtoMinor = "/a", 2, 0
		if c.cookie != "" {
			r.Header.Set("Cookie", c.cookie)
			head = get("/a", "Cookie: "+c.cookie)
		}

		key, _ := AppendForwardedKey(nil, r, nil, false)
		a := alias(string(key), 0)
		a.Cookie = func(value []byte) bool { return string(value) != "own" }

		l, err := Wrap(nil, new(http.Server), Config{Table: NewTable(2 << 20)})
		if err != nil {
			t.Fatal(err)
		}
		c.change(a, &l.Config)
		l.Table.Put(a)

		var got []byte
		if m, ok := l.Client(new(net.TCPAddr)).Find([]byte(head), epoch.Add(time.Second)); ok {
			got, _ = m.AppendHead(nil)
		}
		if string(got) != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestHitTellsTheClientAndItsFirstAgent(t *testing.T) {
	needFastPath(t)

	var got Hit
	l, err := Wrap(nil, new(http.Server), Config{Table: NewTable(2 << 20), Hit: func(h Hit) { got = h },
		Class: func(client netip.AddrPort) Classification { return Classification{Data: client.Port()} }})
	if err != nil {
		t.Fatal(err)
	}

	r := httptest.NewRequest("GET", "https://test/a", nil)
	r.RequestURI, r.ProtoMajor, r.ProtoMinor = "/a", 2, 0
	key, _ := AppendForwardedKey(nil, r, nil, false)
	l.Table.Put(alias(string(key), 0))
	client := l.Client(&net.TCPAddr{Port: 7})

	for _, c := range []struct{ head, agent string }{
		{get("/a", "user-agent:  curl/8 ", "User-Agent: Wget/1"), "curl/8"},
		{get("/a", "Referer: http://test/"), ""},
		{get("/a", "User-Agent:", "User-Agent: Wget/1"), ""},
	} {
		match, found := client.Find([]byte(c.head), epoch)
		if !found {
			t.Fatalf("%q has no alias", c.head)
		}

		client.Served(match, 5)
		if string(got.UserAgent) != c.agent || got.ClientData != uint16(7) || string(got.Head) != c.head || got.Bytes != 5 {
			t.Errorf("%q: got %+v, want the agent %q", c.head, got, c.agent)
		}
	}
}
