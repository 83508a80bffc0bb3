package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/edge/ctl/livecheck"
)

// offLoopback returns a URL that needs a link, although it leads to a listener on 127.0.0.1.
func offLoopback(listener net.Addr) string {
	return fmt.Sprint("http://0.0.0.0:", listener.(*net.TCPAddr).Port)
}

// advertiseTap makes the other nodes reach a node through a tap, and returns what they send it there.
func (r *testNode) advertiseTap() *lockedBuffer {
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	must(r.t, err)
	r.t.Cleanup(func() { socket.Close() })
	r.config.Advertise = offLoopback(socket.Addr())

	seen := new(lockedBuffer)
	pass := func(from net.Conn) {
		defer from.Close()
		to, err := net.Dial("tcp", r.config.HTTP)
		if err != nil {
			return
		}

		go func() {
			io.Copy(to, io.TeeReader(from, seen))
			to.Close()
		}()
		io.Copy(from, to)
	}

	go func() {
		for c, err := socket.Accept(); err == nil; c, err = socket.Accept() {
			go pass(c)
		}
	}()
	return seen
}

// linkChecks returns the lines of edge check --live about links.
func (r *testNode) linkChecks() []livecheck.Result {
	var out bytes.Buffer
	runPatiently([]string{"check", "--live", "-o", "json", "--config=", "--admin", r.config.Admin,
		"--resolver", freeAddress(r.t), "--path", "/thing", "--timeout", "10s"}, &out, io.Discard)

	var report struct{ Checks []livecheck.Result }
	must(r.t, json.Unmarshal(out.Bytes(), &report))
	return slices.DeleteFunc(report.Checks, func(line livecheck.Result) bool { return line.Check != "links" })
}

func (r *testNode) expectLinkCheck(state livecheck.State, text string) {
	r.t.Helper()
	r.eventually("the check judges the links", func() error {
		lines := r.linkChecks()
		if len(lines) == 0 || lines[0].State != state || !strings.Contains(lines[0].Detail, text) {
			return fmt.Errorf("%+v", lines)
		}
		return nil
	})
}

func TestOnlyProbesCrossBetweenNodesUnencrypted(t *testing.T) {
	parallelWithoutDetector(t)
	f := &fleet{keyFile: gossipKeyFile(t), origin: startOrigin(t, func(w http.ResponseWriter, r *http.Request) {
		form, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s %s %s", r.Header.Get("Authorization"), r.Header.Get("Cookie"), form)
	})}

	europe, asia, africa := f.prepare(t, "europe", threeRegionFiles), f.prepare(t, "asia", threeRegionFiles),
		f.prepare(t, "africa", threeRegionFiles)
	asia.config.Origins = []*url.URL{mustParse(t, "http://"+freeAddress(t))} // it depends on the other regions

	var taps []*lockedBuffer
	for _, n := range f.nodes {
		taps = append(taps, n.advertiseTap())
		n.run()
	}
	f.expectWhole()

	logIn := func() error {
		r, _ := http.NewRequest(http.MethodPost, "http://"+asia.config.HTTP+"/login", strings.NewReader("password"))
		r.Host, r.Header = "asia.example.test", http.Header{"Authorization": {"token"}, "Cookie": {"user=carol"}}
		resp, err := oneShot.Do(r)
		if err != nil {
			return err
		}
		defer resp.Body.Close()

		if body, _ := io.ReadAll(resp.Body); string(body) != "token user=carol password" {
			return fmt.Errorf("got %s: %s", resp.Status, body)
		}
		return nil
	}
	asia.eventually("another region answers", logIn)

	rotated := make(chan struct{})
	var client sync.WaitGroup
	client.Go(func() {
		for {
			if err := logIn(); err != nil {
				t.Errorf("during the rotation: %v", err)
			}
			select {
			case <-rotated:
				return
			default:
			}
		}
	})
	europe.rotateGossip()
	close(rotated)
	client.Wait()

	must(t, logIn())
	africa.expectReceipt(allThreeConfirm)
	for _, tap := range taps {
		for line := range strings.Lines(tap.String()) {
			// If a handshake is slow, OPTIONS tells a busy node from a filter that drops TLS.
			isProbe := strings.Contains(line, "GET /-/healthz") || strings.Contains(line, "OPTIONS * ")
			if strings.HasSuffix(line, " HTTP/1.1\r\n") && !isProbe {
				t.Errorf("a plain request has crossed: %q", line)
			}
		}
	}

	asia.expectLinkCheck(livecheck.OK, "europe-1")
}

// An HTTP proxy refuses a link as a node of 0.10.0 does.
func TestNodeThatRefusesLinksIsNamed(t *testing.T) {
	parallelWithoutDetector(t)
	f := newFleet(t)
	f.keyFile = gossipKeyFile(t)

	europe, asia := f.prepare(t, "europe", twoRegionFiles), f.prepare(t, "asia", twoRegionFiles)
	proxy := httptest.NewServer(proxyTo(asia))
	t.Cleanup(proxy.Close)
	asia.config.Advertise = offLoopback(proxy.Listener.Addr())
	europe.run()
	asia.run()

	europe.expectLinkCheck(livecheck.Failed, "asia-1")
	asia.expectLinkCheck(livecheck.Failed, "this node")
	europe.shows("/readyz?verbose", "links: asia-1")
	europe.expectOutput("upgrade that node", "purge", "--all")

	asia.expectReceipt("asia-1=confirmed europe-1=confirmed")
}
