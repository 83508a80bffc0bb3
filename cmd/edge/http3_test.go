package main

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/test/kit/edgefiles"
)

// protocolOrigin responds with a cacheable text, except on the paths that test one feature.
func protocolOrigin(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Alt-Svc", `h3=":1"`)
	w.Header().Set("Cache-Control", "max-age=600")
	switch r.URL.Path {
	case "/echo":
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("Trailer", "Sum")
		w.Write(body)
		w.Header().Set("Sum", r.Trailer.Get("Sum"))
	case "/large":
		io.CopyN(w, zeros{}, 3<<20)
	case "/events":
		w.Header().Set("Content-Type", "text/event-stream")
		io.WriteString(w, "data: 1\n")
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	default:
		io.WriteString(w, "hello")
	}
}

func http3Transport(t *testing.T, trust *tls.Config) *http3.Transport {
	patient := &quic.Config{HandshakeIdleTimeout: time.Minute, MaxIdleTimeout: time.Minute}
	transport := &http3.Transport{TLSClientConfig: trust.Clone(), QUICConfig: patient}
	t.Cleanup(func() { transport.Close() })
	return transport
}

// getVia sends a GET with the given header names and values.
func getVia(t *testing.T, via http.RoundTripper, url string, header ...string) (*http.Response, string) {
	t.Helper()
	r, _ := http.NewRequest(http.MethodGet, url, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	r.Host = r.Header.Get("Host")
	return sendVia(t, via, r)
}

func sendVia(t *testing.T, via http.RoundTripper, r *http.Request) (*http.Response, string) {
	t.Helper()
	resp, err := via.RoundTrip(r)
	must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(t, err)
	return resp, string(body)
}

func TestHTTP3(t *testing.T) {
	parallel(t)
	c, trust := httpsConfig(t, protocolOrigin)
	n := start(t, c)
	client, base := http3Transport(t, trust), "https://"+c.HTTPS

	for _, want := range []string{"uri-miss", "hit"} {
		resp, body := getVia(t, client, base+"/a")
		if got := resp.Header.Get("Cache-Status"); body != "hello" || !strings.Contains(got, want) {
			t.Errorf("%q, %s; want %s", body, got, want)
		}
	}
	if resp, body := getVia(t, client, base+"/a", "Range", "bytes=1-2"); resp.StatusCode != 206 || body != "el" {
		t.Errorf("range: %s, %q", resp.Status, body)
	}
	if _, body := getVia(t, client, base+"/large", "Accept-Encoding", "identity"); len(body) != 3<<20 {
		t.Errorf("stream: %d bytes", len(body))
	}
	for _, method := range []string{http.MethodPost, http.MethodGet} {
		r, _ := http.NewRequest(method, base+"/echo", io.MultiReader(strings.NewReader("ACGT")))
		r.Header.Set("TE", "trailers")
		r.Trailer = http.Header{"Sum": {"4"}}
		if resp, body := sendVia(t, client, r); body != "ACGT" || resp.Trailer.Get("Sum") != "4" {
			t.Errorf("%s: %q, trailer %v", method, body, resp.Trailer)
		}
	}
	resp, err := (&http.Client{Transport: client}).Get(base + "/events")
	must(t, err)
	defer resp.Body.Close()
	events := bufio.NewReader(resp.Body)
	if line, err := events.ReadString('\n'); line != "data: 1\n" {
		t.Errorf("event: %q, %v", line, err)
	}
	ended := make(chan error)
	go func() { _, err := io.ReadAll(events); ended <- err }()
	n.stop()
	if err := <-ended; err != nil {
		t.Errorf("shutdown aborted the event stream: %v", err)
	}
}

func TestAltSvc(t *testing.T) {
	parallelWithoutDetector(t)
	for name, c := range map[string]struct {
		http3               settings.HTTP3
		header, value, port string
	}{
		"default port": {header: "Host", value: "asia.test", port: "443"},
		"mapped port":  {header: "Host", value: "asia.test:444", port: "444"},
		"unknown port": {header: "Host", value: "asia.test:445"},
		"configured":   {settings.HTTP3{Port: 446}, "Host", "asia.test", "446"},
		"off":          {settings.HTTP3{Off: true}, "Host", "asia.test", ""},
		"port taken":   {header: "Host", value: "asia.test"},
		"proxy":        {header: "Via", value: "1.1 europe-1"},
	} {
		t.Run(name, func(t *testing.T) {
			config, trust := httpsConfig(t, protocolOrigin)
			config.HTTP3 = c.http3
			edgefiles.WriteFile(t, filepath.Join(config.Regions, "asia.yaml"),
				[]byte("url: https://asia.test:444\nlocation: {lat: 1, lon: 103}\n"))
			if name == "port taken" {
				taken, err := net.ListenPacket("udp", config.HTTPS)
				must(t, err)
				defer taken.Close()
			}
			n, want := start(t, config), ""
			if c.port != "" {
				want = fmt.Sprintf(`h3=":%s"; ma=86400`, c.port)
			}
			client := &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}
			for range 2 { // a miss and a hit
				resp, _ := getVia(t, client, "https://"+n.config.HTTPS+"/a", c.header, c.value)
				if got := strings.Join(resp.Header["Alt-Svc"], ","); got != want {
					t.Errorf("Alt-Svc: %s, want %s", got, want)
				}
			}
		})
	}
}
