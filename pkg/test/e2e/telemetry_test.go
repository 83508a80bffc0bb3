package e2e

import (
	"crypto/x509"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// chain is a line of real programs: the edge of asia, its parent in europe, an origin and that origin's upstream.
type chain struct{ *Network }

const (
	chainUpstream    = 8084
	chainOriginAdmin = 9084
	chainPrometheus  = 9484
	chainCollector   = 9483
)

func TestTelemetry(t *testing.T) {
	bin := buildPrograms(t)
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "3600000") // only the flush at shutdown sends spans
	t.Run("in-process receiver", func(t *testing.T) {
		receiver := newSpanReceiver(t)
		var traceID string
		t.Run("running", func(t *testing.T) {
			c := newChain(t, bin)
			traceID = c.start(receiver.URL)
			t.Run("monitoring", c.checkMonitoring)
		})
		if err := receiver.checkTrace(traceID); err != nil {
			t.Error(err)
		}
	})
	t.Run("OpenTelemetry Collector", func(t *testing.T) {
		if !*withCollector {
			t.Skip("compiles the Collector's receiver; add -collector to run it")
		}
		collector := filepath.Join(t.TempDir(), "collector")
		if out, err := exec.Command("go", "build", "-C", "collector", "-o", collector).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "100")
		receiver, c := newSpanReceiver(t), newChain(t, bin)
		c.Process(collector, c.addr(chainCollector), receiver.URL+"/v1/traces")
		c.await(chainCollector, "/v1/traces", http.StatusMethodNotAllowed)
		traceID := c.start("http://" + c.addr(chainCollector))
		Within(t, time.Minute, "the whole trace", func() error { return receiver.checkTrace(traceID) })
	})
}

var withCollector = flag.Bool("collector", false, "also send traces to the OpenTelemetry Collector's receiver")

// The memcached socket does not exist. The setting only makes the edge publish the metrics of that tier.
const chainEdgeConfig = `
node: %[1]s-1
region: %[1]s
regions: regions
origins: ["http://%s"]
listen: {http: %q, https: {listen: %q, cert_file: tls.pem, key_file: tls.pem}}
admin: {listen: %q}
gossip: {listen: %q, join: [%q]}
cache: {memcached: [./m], disk: ./cache-%[1]s}
tracing: {endpoint: %[8]q, sample_ratio: 0, headers_file: headers, trusted: [%[9]s]}
`

func newChain(t *testing.T, bin string) chain {
	c := chain{&Network{Root: Root(t), Dir: t.TempDir(), Bin: bin, t: t, offset: freeOffset(t)}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.output.String())
		}
	})
	return c
}

func (c chain) addr(port int) string { return fmt.Sprint("127.0.0.1:", c.Port(port)) }

func (c chain) write(name, format string, args ...any) string {
	path := filepath.Join(c.Dir, name)
	os.MkdirAll(filepath.Dir(path), 0o700)
	if err := os.WriteFile(path, fmt.Appendf(nil, format, args...), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return path
}

func (c chain) await(port int, target string, status int) {
	Within(c.t, time.Minute, c.addr(port)+target, func() error {
		r, err := c.Ask("GET", port, target, "")
		if err == nil && r.StatusCode != status {
			err = fmt.Errorf("%s: %s", r.Status, r.Text)
		}
		return err
	})
}

func (c chain) writeCertificate() {
	server := httptest.NewTLSServer(nil)
	server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		c.t.Fatal(err)
	}
	c.write("tls.pem", "%s%s", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
}

// start runs the programs and returns the trace ID of a request that passed through all of them.
func (c chain) start(collector string) (traceID string) {
	common := []string{"serve", "--tracing-endpoint", collector, "--tracing-sample-ratio", "0",
		"--tracing-trusted", "127.0.0.1", "--tracing-headers-file", c.write("headers", "Authorization: Bearer token")}
	c.Process(filepath.Join(c.Bin, "origin"), append(common, "--sample", "--listen", c.addr(chainUpstream))...)
	c.await(chainUpstream, "/-/healthz", 200)
	c.Process(filepath.Join(c.Bin, "origin"), append(common, "--listen", c.addr(origin),
		"--admin", c.addr(chainOriginAdmin), "--upstream", "http://"+c.addr(chainUpstream))...)
	c.await(origin, "/-/healthz", 200)

	c.writeCertificate()
	c.write("regions/network.yaml", "canonical: [http://localhost]\nhome: europe\n")
	c.write("regions/europe.yaml",
		"title: europe\nurl: http://europe.localhost:%d\nlocation: {lat: 52, lon: 0}\n", c.Port(europe))
	c.write("regions/asia.yaml",
		"title: asia\nurl: http://asia.localhost:%d\nlocation: {lat: 1, lon: 103}\nparent: europe\n",
		c.Port(asia))
	for i, e := range []struct{ region, trusted string }{{"europe", ""}, {"asia", "127.0.0.1"}} {
		c.Process(filepath.Join(c.Bin, "edge"), "serve", "--config", c.write(e.region+".yaml", chainEdgeConfig, e.region,
			c.addr(origin), c.addr(europe+i), c.addr(9481+i), c.addr(9081+i), c.addr(7941+i), c.addr(7941),
			collector, e.trusted))
		c.await(europe+i, "/.well-known/catalogue.json", 200)
	}
	attempt := 0
	Within(c.t, routingLimit, "a fetch from the parent", func() error {
		attempt++
		traceID = fmt.Sprintf("%032x", attempt)
		r := c.Get(asia, fmt.Sprint("/lookup/id/unknown", attempt), "Host", fmt.Sprint("asia.localhost:", c.Port(asia)),
			"Traceparent", "00-"+traceID+"-"+clientSpanID+"-01")
		if !strings.Contains(c.Get(9082, "/metrics").Text, `kind="parent",node="asia-1",region="asia",result="4xx"`) {
			return fmt.Errorf("%s; %s", r.Status, r.CacheStatus())
		}
		return nil
	})
	return traceID
}

const clientSpanID = "00000000000000c1"

// spanReceiver is an OTLP/HTTP receiver that requires a token.
type spanReceiver struct {
	*httptest.Server
	mu   sync.Mutex
	data tracepb.TracesData
}

func newSpanReceiver(t *testing.T) *spanReceiver {
	s := &spanReceiver{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		s.mu.Lock()
		defer s.mu.Unlock()
		err := proto.UnmarshalOptions{Merge: true}.Unmarshal(body, &s.data)
		if err != nil || r.URL.Path != "/v1/traces" || r.Header.Get("Authorization") != "Bearer token" {
			t.Errorf("upload to %s with %v: %v", r.URL, r.Header, err)
		}
	}))
	t.Cleanup(s.Close)
	return s
}

// descendants describes the spans below a span, depth first.
func (s *spanReceiver) descendants(traceID, spanID string) (lines []string) {
	for _, resource := range s.data.ResourceSpans {
		for _, span := range resource.ScopeSpans[0].Spans {
			if fmt.Sprintf("%x%x", span.TraceId, span.ParentSpanId) != traceID+spanID {
				continue
			}
			line := span.Name
			for _, a := range slices.Concat(resource.Resource.Attributes, span.Attributes) {
				switch a.Key {
				case "service.name", "mirrornet.region", "mirrornet.source", "mirrornet.cache.result":
					line += " " + a.Value.GetStringValue()
				}
			}
			lines = append(lines, line)
			for _, child := range s.descendants(traceID, fmt.Sprintf("%x", span.SpanId)) {
				lines = append(lines, " "+child)
			}
		}
	}
	return lines
}

func (s *spanReceiver) checkTrace(traceID string) error {
	const want = `
GET /lookup/id/{id} asia mirrornet-edge uri-miss
 GET asia mirrornet-edge parent
  GET /lookup/id/{id} europe mirrornet-edge uri-miss
   GET europe mirrornet-edge origin
    GET /lookup/id/{id} mirrornet-origin
     GET mirrornet-origin upstream
      GET /lookup/id/{id} mirrornet-origin`
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := "\n" + strings.Join(s.descendants(traceID, clientSpanID), "\n"); got != want {
		return fmt.Errorf("the trace is%s\nwant%s", got, want)
	}
	return nil
}
