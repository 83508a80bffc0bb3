package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/transport/fastpath"
)

// startBalancer runs nginx, which connects to target from 127.0.0.2 with the PROXY protocol.
func startBalancer(t *testing.T, listen, target string) {
	const module = "/usr/lib/nginx/modules/ngx_stream_module.so"
	if _, err := os.Stat(module); err != nil {
		t.Skip("libnginx-mod-stream is not installed; run .ci/tools all")
	}
	dir := t.TempDir()
	edgefiles.WriteFile(t, filepath.Join(dir, "conf"), fmt.Appendf(nil, `load_module %s;
		daemon off; master_process off; pid pid; events {}
		stream { server { listen %s; proxy_pass %s; proxy_bind 127.0.0.2; proxy_protocol on; } }`, module, listen, target))
	nginx := exec.CommandContext(t.Context(), "/usr/sbin/nginx", "-p", dir, "-c", "conf", "-e", "stderr")
	nginx.Stderr = t.Output()
	must(t, nginx.Start())
	t.Cleanup(func() { nginx.Wait() })
	waitUntilTrue(t, "nginx listens", func() bool {
		c, err := net.Dial("tcp", listen)
		return err == nil && c.Close() == nil
	})
}

func clientAt(address string, trust *tls.Config) *http.Transport {
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
	return &http.Transport{DialContext: dialer.DialContext, TLSClientConfig: trust.Clone(), ForceAttemptHTTP2: true,
		DisableKeepAlives: true}
}

// balancedNetwork starts asia behind nginx, and europe, which serves 127.0.0.9. It returns asia and nginx's addresses.
func balancedNetwork(t *testing.T) (asia *testNode, front map[string]string, trust *tls.Config) {
	c, trust := httpsConfig(t, protocolOrigin)
	edgefiles.WriteFile(t, filepath.Join(c.Regions, "europe.yaml"), []byte("url: https://europe.test\n"+
		"http_url: http://europe.test\nlocation: {lat: 52, lon: 0}\nserves: {networks: [127.0.0.9/32]}\n"))
	c.ProxyProtocol = []netip.Prefix{netip.MustParsePrefix("127.0.0.2/32")}
	run := func() *testNode {
		c.HTTPS, c.Admin = freeAddress(t), freeAddress(t)
		c.HTTP, c.Gossip = freeAddress(t), netip.MustParseAddrPort(freeAddress(t))
		c.Advertise = "http://" + c.HTTP
		return start(t, c)
	}
	asia = run()
	c.Node, c.Region, c.Join = "europe-1", "europe", []string{c.Gossip.String()}
	run()
	front = map[string]string{"http": freeAddress(t), "https": freeAddress(t)}
	startBalancer(t, front["http"], asia.config.HTTP)
	startBalancer(t, front["https"], asia.config.HTTPS)
	return asia, front, trust
}

func TestClientAddressAndSchemeBehindNginx(t *testing.T) {
	parallelWithoutDetector(t)
	asia, front, trust := balancedNetwork(t)
	european, asian := clientAt("127.0.0.9", trust), clientAt("127.0.0.8", trust)
	for scheme, address := range front {
		base, europe := scheme+"://"+address, scheme+"://europe.test"
		waitUntilTrue(t, "redirect to "+europe, func() bool {
			resp, _ := getVia(t, european, base+"/r", "Host", "rest.test", "Sec-Fetch-Mode", "navigate", "Accept", "text/html")
			return resp.Header.Get("Location") == europe+"/r"
		})
		if resp, _ := getVia(t, european, base+"/a"); !strings.Contains(resp.Header.Get("Link"), europe) {
			t.Errorf("%s: Link %s", scheme, resp.Header.Get("Link"))
		}
		for path, want := range map[string]string{"/-/route": `"127.0.0.9"`, "/-/network": europe,
			"/.well-known/mirrors.json": `"http://europe.test"`} {
			if _, body := getVia(t, european, base+path); !strings.Contains(body, want) {
				t.Errorf("%s lacks %s", base+path, want)
			}
		}
	}
	for nearest, client := range map[string]*http.Transport{"europe": european, "asia": asian} {
		client = client.Clone()
		client.DisableKeepAlives = false
		waitUntilTrue(t, "fast path hit for "+nearest, func() bool {
			resp, _ := getVia(t, client, "http://"+front["http"]+"/a")
			return servedByFastPath(resp) == fastpath.Available() && resp.Header.Get("Mirror-Nearest") == nearest
		})
		client.CloseIdleConnections()
	}

	balancer := clientAt("127.0.0.2", trust)
	for scheme, address := range map[string]string{"http": asia.config.HTTP, "https": asia.config.HTTPS} {
		slow, err := balancer.DialContext(t.Context(), "tcp", address)
		must(t, err)
		io.WriteString(slow, "PROXY TCP4 ")
		if _, body := getVia(t, balancer, scheme+"://"+address+"/-/route"); !strings.Contains(body, `"127.0.0.2"`) {
			t.Errorf("probe without a header: %q", body)
		}
		io.WriteString(slow, "192.0.2.1 192.0.2.2 1 2\r\n")
		if scheme == "https" {
			slow = tls.Client(slow, &tls.Config{RootCAs: trust.RootCAs, ServerName: "127.0.0.1"})
		}
		io.WriteString(slow, "GET /-/route HTTP/1.0\r\n\r\n")
		if response, err := io.ReadAll(slow); !strings.Contains(string(response), "192.0.2.1") {
			t.Errorf("slow sender: %q, %v", response, err)
		}
		slow.Close()
	}
}
