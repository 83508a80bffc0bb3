package e2e

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/test/kit/testproc"
)

// marker is a valid allele, so that it can stand in a variant too.
const marker = "GATTACATTAGGACCAGATTACA"

// The client has an address of its own, because its connections are the only ones that may show the marker.
const (
	clientAddress = "192.0.2.99"
	europeAddress = "192.0.2.10"
	asiaAddress   = "198.51.100.10"
	africaAddress = "203.0.113.10"
)

// TestNothingPrivateLeaks sets a network up as the tutorial does, and sends the marker in variants, headers, cookies and
// a sample's name. No link between the machines, no log and no memcached may get it, even while something fails.
func TestNothingPrivateLeaks(t *testing.T) {
	t.Parallel()

	bin := t.TempDir()
	Build(t, Root(t), bin)
	needMemcached := testproc.Do(t.Context(), "memcached", "-V")
	if needMemcached != nil {
		t.Skip("memcached is not installed (Debian, Ubuntu: apt-get install memcached)")
	}
	if !Isolate(t, clientAddress, europeAddress, asiaAddress, africaAddress) {
		return
	}

	wire := tapLoopback(t)
	europe, asia, africa := newSite(t, bin, europeAddress, 0), newSite(t, bin, asiaAddress, 1),
		newSite(t, bin, africaAddress, 2)
	memcached := europe.start("memcached", "-l", "127.0.0.1", "-u", "root")
	Within(t, time.Minute, "memcached listens", func() error { return dialOnce("127.0.0.1:11211") })

	// asia does not reach the origin's port, so all its requests cross a link between two nodes too.
	origin := europe.start(bin+"/origin", "serve", "--sample", "--listen", europeAddress+":8000")
	europe.edge("init", "--dir", ".", "--node", "europe-1", "--region", "europe", "--country", "GB",
		"--url", "http://europe.example.org:8080", "--origins", "http://"+europeAddress+":8000",
		"--listen-http", europeAddress+":8080", "--gossip-listen", europeAddress+":7946")
	europeEdge := europe.serve()
	asia.join(europe, "asia", "SG")
	africa.join(europe, "africa", "ZA")
	asiaEdge, africaEdge := asia.serve("--origins", "http://"+europeAddress+":8001"), africa.serve()

	t.Log("all works")
	asia.sendSecrets(1, true)
	africa.sendSecrets(2, true)

	t.Log("africa is drained")
	europe.edge("drain", "africa", "--for", "1h", "--why", "a test")
	africa.sendSecrets(3, true)

	t.Log("a response is purged by its URL")
	europe.edge("purge", "--url", variantTarget(1))

	t.Log("the shield is dead")
	europe.edge("resume", "africa")
	europeEdge.Kill()
	asia.sendSecrets(4, true)

	t.Log("the origin is dead too")
	origin.Kill()
	asia.sendSecrets(5, false)
	africa.sendSecrets(6, false)

	asiaEdge.Stop()
	africaEdge.Stop()
	for _, p := range []*testproc.Process{origin, europeEdge, asiaEdge, africaEdge, memcached} {
		if line := regexp.MustCompile(`.*` + marker + `.*`).FindString(p.Log()); line != "" {
			t.Errorf("the log of %s has %q", p.Name, line)
		}
	}
	wire.check(t)
}

func dialOnce(address string) error {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// A site is one of the network's machines.
type site struct {
	t                 *testing.T
	bin, dir, address string
	env               []string
}

// newSite gives each machine its own admin port, because they share a loopback.
func newSite(t *testing.T, bin, address string, number int) *site {
	dir := t.TempDir()
	env := []string{"PATH=" + os.Getenv("PATH"), fmt.Sprint("EDGE_ADMIN_LISTEN=127.0.0.1:", 9081+number)}
	return &site{t, bin, dir, address, env}
}

func (s *site) start(args ...string) *testproc.Process {
	p, err := testproc.Start(s.t.Context(), testproc.Command{Args: args, Dir: s.dir, Env: s.env, UserState: s.dir})
	if err != nil {
		s.t.Fatal(err)
	}

	s.t.Cleanup(p.Kill)
	return p
}

// edge runs a command until it succeeds, because a busy machine can miss a receipt's time limit.
func (s *site) edge(args ...string) (output string) {
	Within(s.t, time.Minute, "edge "+args[0], func() (err error) {
		p := s.start(append([]string{filepath.Join(s.bin, "edge")}, args...)...)
		_, err = p.Wait()
		output = p.Log()
		return err
	})
	return output
}

func (s *site) join(first *site, region, country string) {
	token := regexp.MustCompile(`mnjoin1-\S+`).FindString(first.edge("invite", "--region", region))

	s.edge("join", token, "--dir", ".", "--node", region+"-1", "--url", "http://"+region+".example.org:8080",
		"--country", country, "--listen-http", s.address+":8080", "--gossip-listen", s.address+":7946")
}

func (s *site) serve(flags ...string) *testproc.Process {
	p := s.start(append([]string{filepath.Join(s.bin, "edge"), "serve", "--config", "edge.yaml"}, flags...)...)

	Within(s.t, time.Minute, "a gene from "+s.address, func() error {
		_, err := s.send(http.MethodGet, "/lookup/id/ENSG00000157764", "application/json", "")
		return err
	})
	return p
}

// variantTarget asks for an insertion of the marker. Each round has its own, so that no cache has it.
func variantTarget(round int) string {
	return fmt.Sprintf("/vep/human/region/7:%d-%d:1/%s", 43811+round, 43810+round, marker)
}

// sendSecrets sends the marker in each place. If the network can answer, it waits until each response has the marker.
func (s *site) sendSecrets(round int, canAnswer bool) {
	variant := fmt.Sprintf("7 %d %d -/%s +", 43911+round, 43910+round, marker)
	vcf := "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT\t" + marker +
		"\n7\t43810\t.\tC\tA\t.\t.\t.\tGT\t0/1\n"

	for _, r := range []struct{ method, target, contentType, body string }{
		{http.MethodGet, variantTarget(round), "application/json", ""},
		{http.MethodPost, "/vep/human/region", "application/json", `{"variants": ["` + variant + `"]}`},
		{http.MethodPost, "/vep/human/region", "text/x-vcf", vcf},
	} {
		Within(s.t, time.Minute, r.method+" "+r.contentType+" at "+s.address, func() error {
			answer, err := s.send(r.method, r.target, r.contentType, r.body)
			if !canAnswer {
				return nil
			}
			if err == nil && !strings.Contains(answer, marker) {
				return fmt.Errorf("the response lacks the marker: %.300s", answer)
			}
			return err
		})
	}
}

var markedClient = &http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableCompression: true,
	DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(clientAddress)}}).DialContext}}

func (s *site) send(method, target, contentType, body string) (string, error) {
	req, err := http.NewRequest(method, "http://"+s.address+":8080"+target, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	req.Header = http.Header{"Content-Type": {contentType}, "Accept": {contentType}, "X-Api-Key": {marker},
		"Authorization": {"Bearer " + marker}, "Cookie": {"session=" + marker}}

	resp, err := markedClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()

	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %.300s", resp.Status, answer)
	}
	return string(answer), err
}

// A tap has the IPv4 packets that have passed loopback, by their two ends.
type tap struct {
	socket  *os.File
	reading sync.WaitGroup
	bytes   map[[2]netip.AddrPort][]byte
}

// lastPacket tells the tap that it has seen all others.
const lastPacket = "the end of the test"

func tapLoopback(t *testing.T) *tap {
	ipv4 := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_IP))
	fd, err := syscall.Socket(syscall.AF_PACKET, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, int(ipv4))
	if err != nil {
		t.Skipf("needs a packet socket: %v", err)
	}
	syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_RCVBUF, 64<<20) // the kernel may grant less

	w := &tap{socket: os.NewFile(uintptr(fd), "loopback"), bytes: map[[2]netip.AddrPort][]byte{}}
	t.Cleanup(func() { w.socket.Close() })
	w.reading.Go(w.read)
	return w
}

func (w *tap) read() {
	packet := make([]byte, 1<<17)
	for {
		n, err := w.socket.Read(packet)
		if err != nil || bytes.HasSuffix(packet[:n], []byte(lastPacket)) {
			return
		}

		// TCP and UDP both begin with the two ports.
		segment := packet[4*(packet[0]&15) : n]
		from := netip.AddrPortFrom(netip.AddrFrom4([4]byte(packet[12:])), binary.BigEndian.Uint16(segment))
		to := netip.AddrPortFrom(netip.AddrFrom4([4]byte(packet[16:])), binary.BigEndian.Uint16(segment[2:]))
		if packet[9] == syscall.IPPROTO_TCP {
			segment = segment[4*(segment[12]>>4):]
		}

		ends := [2]netip.AddrPort{from, to}
		w.bytes[ends] = append(w.bytes[ends], segment...)
	}
}

// check fails if the marker has passed any connection but those of the client and of the operator's commands.
func (w *tap) check(t *testing.T) {
	end, err := net.Dial("udp", "127.0.0.1:9")
	if err != nil {
		t.Fatal(err)
	}
	defer end.Close()
	io.WriteString(end, lastPacket)
	w.reading.Wait()

	isPrivate := func(end netip.AddrPort) bool { return end.Addr().String() == clientAddress || end.Port() == 9081 }

	var sawClient, sawItem bool
	for ends, sent := range w.bytes {
		at := bytes.Index(sent, []byte(marker))

		switch {
		case isPrivate(ends[0]) || isPrivate(ends[1]):
			sawClient = sawClient || at >= 0
		case at >= 0:
			t.Errorf("%s has sent to %s: %q", ends[0], ends[1], sent[max(0, at-80):at+len(marker)])
		}

		if ends[1].Port() == 11211 && bytes.Contains(sent, []byte("set ")) {
			sawItem = true
		}
	}

	if !sawClient || !sawItem {
		t.Errorf("the tap has seen the client's marker: %t, and an item for memcached: %t; want both", sawClient, sawItem)
	}
}
