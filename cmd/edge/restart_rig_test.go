package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/edgefiles"
)

// restartRig runs the only node of asia as a process, and plays systemd's part for it. The node of europe joins it.
type restartRig struct {
	*testNode                      // asia
	europe               *testNode // runs in the test's process
	fleet                *fleet
	program, file, https string
	tls                  *tls.Config
	held                 []*os.File // for socket activation
	notifications        net.PacketConn
	pid                  int
	exited               chan struct{} // closed when the started process and its successors have exited
	exitCode             int           // of the started process; set before exited closes
	finishDownload       func()
}

func newRestartRig(t *testing.T, activated bool) *restartRig {
	r := newLoneRig(t, activated)
	r.europe = r.fleet.start(t, "europe", twoRegionFiles)
	r.waitForNetwork()
	return r
}

// newLoneRig omits the node of europe, which takes seconds to join and leave.
func newLoneRig(t *testing.T, activated bool) *restartRig {
	dir := t.TempDir()
	r := &restartRig{testNode: &testNode{t: t, log: &lockedBuffer{}},
		program: filepath.Join(dir, "edge"), file: filepath.Join(dir, "edge.yaml")}
	f := &fleet{origin: mustParse(t, r.startOrigin()), label: "restart"}
	c := &r.config
	c.Regions = t.TempDir()
	c.HTTP, r.https = freeAddress(t), freeAddress(t)
	c.Admin, c.DNS.Listen = freeAddress(t), freeAddress(t)
	f.join = []string{freeAddress(t)}
	r.fleet = f
	for name, text := range twoRegionFiles {
		r.write(name, text)
	}
	c.CertFile, c.CertKeyFile = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	r.tls = addCertificate(t, c)
	edgefiles.WriteFile(t, r.file, fmt.Appendf(nil, `node: asia-1
region: asia
regions: %q
origins: [%q]
catalogue: none
timeouts: {connect: 1m, body: 1h}
cache: {warm_time: 45s}
advertise: http://%[3]s
addresses: [198.51.100.7]
listen: {http: %[3]q, https: {listen: %q, cert_file: cert.pem, key_file: key.pem}, dns: {listen: %q}}
admin: {listen: %q}
gossip: {listen: %q, label: restart}
`, c.Regions, f.origin, c.HTTP, r.https, c.DNS.Listen, c.Admin, f.join[0]))
	r.installProgram()
	var err error
	r.notifications, err = net.ListenPacket("unixgram", filepath.Join(dir, "n"))
	r.check(err)
	t.Cleanup(func() { r.notifications.Close() })
	if activated {
		r.hold(net.ListenPacket("udp", c.DNS.Listen))
		r.hold(net.ListenPacket("udp", r.https))
		for _, address := range []string{r.https, c.DNS.Listen, c.HTTP} {
			r.hold(net.Listen("tcp", address))
		}
	}
	r.startProcess()
	return r
}

func (r *restartRig) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatalf("%v\n%s", err, tailOf(r.log.String()))
	}
}

// startOrigin serves "hello". For /download it first sends a megabyte and waits for finishDownload.
func (r *restartRig) startOrigin() string {
	finish := make(chan struct{})
	r.finishDownload = sync.OnceFunc(func() { close(finish) })
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		w.Header().Set("Cache-Control", "max-age=600")
		if q.URL.Path == "/download" {
			w.Header().Set("Cache-Control", "no-store")
			w.Write(make([]byte, 1<<20))
			<-finish
		}
		io.WriteString(w, "hello")
	}))
	r.t.Cleanup(func() { r.finishDownload(); origin.Close() })
	return origin.URL
}

func (r *restartRig) installProgram() {
	path, err := exec.LookPath("edge")
	r.check(err)
	os.Remove(r.program)
	r.check(os.Symlink(path, r.program))
}

// replaceProgram installs a script, or a damaged program.
func (r *restartRig) replaceProgram(text string) {
	syscall.ForkLock.RLock() // a new process with a copy of the open file would keep it from running
	defer syscall.ForkLock.RUnlock()

	r.check(os.Remove(r.program))
	r.check(os.WriteFile(r.program, []byte(text), 0o755))
}

func (r *restartRig) hold(socket io.Closer, err error) {
	r.check(err)
	defer socket.Close()
	f, err := socket.(interface{ File() (*os.File, error) }).File()
	r.check(err)
	r.t.Cleanup(func() { f.Close() })
	r.held = append(r.held, f)
}

func (r *restartRig) startProcess() {
	c := exec.Command("sh", "-c", `LISTEN_PID=$$ exec "$0" serve --config "$1"`, r.program, r.file)
	c.Env = append(os.Environ(), fmt.Sprint("LISTEN_FDS=", len(r.held)), "GORACE=atexit_sleep_ms=0 halt_on_error=1",
		"NOTIFY_SOCKET="+r.notifications.LocalAddr().String(),
		"PATH="+filepath.Dir(r.program)) // testscript shortens os.Args[0] to "edge"
	c.ExtraFiles, c.Stderr, c.SysProcAttr = r.held, r.log, &syscall.SysProcAttr{Setpgid: true}
	r.check(c.Start())
	exited := make(chan struct{})
	r.pid, r.exited = c.Process.Pid, exited
	go func() {
		c.Wait()
		r.exitCode = c.ProcessState.ExitCode()
		close(exited)
	}()
	r.t.Cleanup(func() {
		select {
		case <-exited:
		default:
			syscall.Kill(-c.Process.Pid, syscall.SIGKILL)
			<-exited
		}
	})
	r.notification("READY=1")
}

// notification returns the rest of the next sd_notify message, which must start with prefix.
func (r *restartRig) notification(prefix string) string {
	r.t.Helper()
	r.notifications.SetReadDeadline(time.Now().Add(stepLimit))
	message := make([]byte, 256)
	n, _, err := r.notifications.ReadFrom(message)
	r.check(err)
	r.check(contains(string(message[:n]), prefix))
	return strings.TrimPrefix(string(message[:n]), prefix)
}

func (r *restartRig) waitForNetwork() {
	r.shows("/status.json", "europe-1")
}

// restart replaces the process by a handover or, with socket activation, as systemctl restart does.
func (r *restartRig) restart() {
	if r.held == nil {
		r.check(syscall.Kill(r.pid, syscall.SIGUSR2))
		r.followHandover()
		return
	}
	r.terminate()
	r.startProcess()
}

func (r *restartRig) terminate() {
	r.check(syscall.Kill(r.pid, syscall.SIGTERM))
	r.notification("STOPPING=1")
	<-r.exited
}

func (r *restartRig) followHandover() {
	_, err := fmt.Sscan(r.notification("MAINPID="), &r.pid)
	r.check(err)
}

// client returns a client that does not follow redirects.
func (r *restartRig) client(keepAlive, http2 bool) *http.Client {
	transport := &http.Transport{TLSClientConfig: r.tls.Clone(), DisableKeepAlives: !keepAlive,
		ForceAttemptHTTP2: http2, MaxIdleConnsPerHost: 4}
	r.t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport, Timeout: time.Minute,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}
