package runcmd

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"mirrornet/pkg/util/cli"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"origin": origin, "get": get, "signals": printSignals})
}

func origin() {
	root := cli.NewRoot("origin", "", "dev")
	root.AddCommand(Command())
	os.Exit(cli.Run(context.Background(), root, os.Args[1:], os.Stdout, os.Stderr))
}

// get prints the responses for its arguments.
func get() {
	authorities, _ := os.ReadFile(os.Getenv("SSL_CERT_FILE"))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authorities)
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: roots}}

	for _, target := range os.Args[1:] {
		resp, err := (&http.Client{Transport: transport}).Get(target)
		if err != nil {
			fmt.Println(err)
			continue
		}
		io.Copy(os.Stdout, resp.Body)
	}
}

// printSignals prints each signal but SIGTERM, which ends it.
func printSignals() {
	signals := make(chan os.Signal, 10)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGUSR2)
	fmt.Println("ready")

	for s := range signals {
		fmt.Println(s)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// server returns the URL of a mock with one assembly of human. It answers /which with that assembly.
func server(t *testing.T, assembly string) string {
	mux := http.NewServeMux()
	for path, body := range map[string]string{
		"/info/data":      `{"releases": [116]}`,
		"/info/assembly/": `{"default_coord_system_version": "` + assembly + `"}`,
		"/which":          assembly + "\n",
	} {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Ensembl-Release", "116")
			io.WriteString(w, body)
		})
	}

	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s.URL
}

// shell prepares a script in an empty folder. $RUN is origin run with a server of GRCh38. No request can leave the
// machine, because that run is strict. The test fails if temporary files are left.
func shell(t *testing.T, script string) *exec.Cmd {
	home, temporary := t.TempDir(), t.TempDir()
	t.Cleanup(func() {
		if left, _ := os.ReadDir(temporary); len(left) > 0 {
			t.Errorf("%s: %v is left in TMPDIR", script, left)
		}
	})

	c := exec.Command("sh", "-c", script)
	c.Dir = home
	c.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "TMPDIR=" + temporary, "GORACE=atexit_sleep_ms=0",
		"RUN=origin run --strict --server " + server(t, "GRCh38"), "GRCH37=" + server(t, "GRCh37")}
	return c
}

func TestRun(t *testing.T) {
	const both = "get https://rest.ensembl.org/which https://grch37.rest.ensembl.org/which"

	for _, test := range []struct {
		script          string
		code            int
		stdout, message string
	}{
		{script: "$RUN --server $GRCH37 -- " + both, stdout: "GRCh38\nGRCh37\n", message: "1 request for grch37.rest"},
		{script: "$RUN -- origin run --server $GRCH37 -- " + both, stdout: "GRCh38\nGRCh37\n"},
		{script: "echo in | $RUN cat -u", stdout: "in\n"},
		{script: "echo third | $RUN sh -c 'cat <&3' 3<&0 </dev/null", stdout: "third\n"},
		{script: "$RUN sh -c 'exit 7'", code: 7},
		{script: "$RUN sh -c 'kill -KILL $$'", code: 137},
		{script: "trap '' HUP; $RUN sh -c 'kill -HUP $$; echo alive'", stdout: "alive\n"},
		{script: "echo 'echo $1' >s; chmod +x s; $RUN ./s word", stdout: "word\n"},
		{script: "touch s; $RUN ./s", code: 126, message: `"./s": permission denied`},
		{script: "$RUN no-such-program", code: 127, message: "no-such-program"},
		{script: "$RUN", code: 2, message: "the command is missing"},
		{script: "origin run echo ran", code: 2, message: "give --server URL"},
		{script: "$RUN --server lab:8000 echo ran", code: 2, message: "not a base URL"},
		{script: "$RUN --vep-cache . echo ran", code: 2, message: "--vep-cache has no effect"},
		{script: "$RUN --server $GRCH37/nothing echo ran", code: 1, message: "/nothing"},
		{script: "TMPDIR=missing $RUN echo ran", code: 1, message: "set TMPDIR"},
		{script: "touch .pybiomart.sqlite; $RUN true", message: "pybiomart repeats"},
		{script: "echo 'https_proxy=http://site' >.Renviron; $RUN true", message: "so R does not reach mirrornet"},
	} {
		var stdout, stderr strings.Builder
		c := shell(t, test.script)
		c.Stdout, c.Stderr = &stdout, &stderr
		c.Run()

		code := c.ProcessState.ExitCode()
		if code != test.code || stdout.String() != test.stdout || !strings.Contains(stderr.String(), test.message) {
			t.Errorf("%s: got exit code %d, output %q and messages %q; want %d, %q and %q",
				test.script, code, &stdout, &stderr, test.code, test.stdout, test.message)
		}
	}
}

// startJob starts a run in its own process group, as an interactive shell does. expect reads the command's next line.
func startJob(t *testing.T, prefix string) (job *exec.Cmd, expect func(after any, want string)) {
	job = shell(t, prefix+"exec $RUN signals")
	job.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := job.StdoutPipe()
	must(t, err)
	must(t, job.Start())
	t.Cleanup(func() { job.Process.Kill() })

	lines := bufio.NewScanner(out)
	expect = func(after any, want string) {
		t.Helper()
		lines.Scan()
		if lines.Text() != want {
			t.Fatalf("after %v, the command printed %q; want %q", after, lines.Text(), want)
		}
	}

	expect("the start", "ready")
	return job, expect
}

func TestEachSignalArrivesOnce(t *testing.T) {
	job, expect := startJob(t, "")
	pid := job.Process.Pid

	for _, s := range []syscall.Signal{syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT} {
		for _, target := range []int{-pid, pid} { // a terminal signals the whole group
			must(t, syscall.Kill(target, s))
			expect(s, s.String())

			// A second copy would arrive before this one.
			must(t, syscall.Kill(pid, syscall.SIGUSR2))
			expect(s, syscall.SIGUSR2.String())
		}
	}

	must(t, syscall.Kill(pid, syscall.SIGTERM))
	job.Wait()
	if got := job.ProcessState.ExitCode(); got != 143 {
		t.Errorf("after SIGTERM: got exit code %d, want 143", got)
	}
}

func TestJobStopsAndContinues(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux ends a command whose parent is killed")
	}
	job, expect := startJob(t, "export TMPDIR=$HOME; ") // SIGKILL leaves the files
	pid := job.Process.Pid

	must(t, syscall.Kill(-pid, syscall.SIGSTOP))
	_, err := syscall.Wait4(pid, nil, syscall.WUNTRACED, nil)
	must(t, err)

	must(t, syscall.Kill(-pid, syscall.SIGCONT))
	must(t, syscall.Kill(pid, syscall.SIGUSR2))
	expect(syscall.SIGCONT, syscall.SIGUSR2.String())

	must(t, syscall.Kill(pid, syscall.SIGKILL))
	expect(syscall.SIGKILL, "")
	job.Wait()
}

func TestSignalEndsTheStart(t *testing.T) {
	asked := make(chan struct{}, 100)
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		asked <- struct{}{}
		<-r.Context().Done()
	}))
	defer silent.Close()

	c := shell(t, "exec $RUN --server "+silent.URL+" touch ran")
	must(t, c.Start())
	<-asked
	must(t, c.Process.Signal(syscall.SIGTERM))
	c.Wait()

	_, err := os.Stat(filepath.Join(c.Dir, "ran"))
	if code := c.ProcessState.ExitCode(); code != 143 || err == nil {
		t.Errorf("got exit code %d, and the command ran: %t; want 143 and false", code, err == nil)
	}
}

func TestInterruptEndsTheRunItself(t *testing.T) {
	// The run must not inherit an ignored SIGINT, as it would if the tests were a background job.
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, syscall.SIGINT)
	defer signal.Stop(caught)

	for script, want := range map[string]string{"kill -INT $$": "signal: interrupt", "exit 130": "exit status 130"} {
		if got := fmt.Sprint(shell(t, "exec $RUN sh -c '"+script+"'").Run()); got != want {
			t.Errorf("%s: the run ended with %q, want %q", script, got, want)
		}
	}
}

func TestRKeepsItsProfileButNotItsCache(t *testing.T) {
	if _, err := exec.LookPath("Rscript"); err != nil {
		t.Skip("R is not installed")
	}

	const script = `echo 'mine <- "own"; Sys.setenv(BIOMART_CACHE = "shared")' >.Rprofile
		$RUN Rscript --default-packages=base -e 'cat(mine, basename(Sys.getenv("BIOMART_CACHE")))'`

	if got, err := shell(t, script).Output(); string(got) != "own biomart" {
		t.Errorf("%s: got %q and %v, want \"own biomart\"", script, got, err)
	}
}

// The package has the table of biomaRt 2.69.5 and later, which Debian does not have.
func TestRPinsTheHostOfRelease116(t *testing.T) {
	if _, err := exec.LookPath("R"); err != nil {
		t.Skip("R is not installed")
	}

	const script = `mkdir -p biomaRt/R lib && touch biomaRt/NAMESPACE
		printf 'Package: biomaRt\nVersion: 2.70.6\n' >biomaRt/DESCRIPTION
		echo 'ensembl_versions <- data.frame(url = paste0("https://", c("jun2026", "sep2025"), ".archive.ensembl.org"))
			hosts <- function() ensembl_versions$url' >biomaRt/R/hosts.R
		R CMD INSTALL --no-docs --no-test-load --no-byte-compile -l lib biomaRt >&2
		R_LIBS=lib $RUN Rscript --default-packages=base -e 'cat(biomaRt:::hosts())'`

	const want = "https://e116.ensembl.org https://sep2025.archive.ensembl.org"
	if got, err := shell(t, script).Output(); string(got) != want {
		t.Errorf("%s: got %q and %v, want %q", script, got, err, want)
	}
}
