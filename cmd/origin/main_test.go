package main

import (
	"bufio"
	"flag"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/origin/command/serve"
	"mirrornet/pkg/test/kit/tabixtest"
)

var update = flag.Bool("update", false, "rewrite the expected outputs in testdata/script")

func TestMain(m *testing.M) {
	serve.DeferExamples = os.Getenv(quickStart) == "true"

	testscript.Main(m, map[string]func(){
		"origin": func() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) },
	})
}

// quickStart names the variable that makes origin serve try its examples only when a request needs them.
const quickStart = "ORIGIN_TEST_QUICK_START"

// thriftyVariables spare a short-lived process the garbage collections of its start. In a short run, they also spare it
// idle threads and the examples that no request needs.
func thriftyVariables() []string {
	variables := []string{"GOGC=400"}
	if testing.Short() {
		variables = append(variables, "GOMAXPROCS=1", quickStart+"=true")
	}
	return variables
}

// TestScripts runs the real binary. It adds these commands to those of testscript:
//
//	serve ARGS…             start origin serve on a free port; $URL is its address
//	stop                    stop it with SIGTERM; it must exit 0
//	get STATUS TARGET [F…]  request $URL; the response goes to the files head and body
//	post STATUS TARGET FILE the same with FILE as a JSON body
//	exits CODE ARGS…        run origin; its output goes to the files out and err
//	tabix FORMAT FILE       write FILE.gz and its index; FORMAT is vcf, bed, gff or tsv
//
// $VEPCACHES is a folder with small VEP caches, and $TABLES one with a table of scores. $GENOME holds the genome of
// the golden answers. $SAMPLE is the sample genome, which origin serve --sample would generate at each start.
func TestScripts(t *testing.T) {
	tables, sampleGenome := t.TempDir(), sampleFile(t)
	tabixtest.Write(t, filepath.Join(tables, "cadd.tsv.gz"),
		"## CADD GRCh38-v1.7\n#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n"+
			"7\t5\tT\tC\t1\t2\n7\t43812\tG\tC\t3.5\t25.30\n7\t43812\tG\tT\t-0.1\t1.17\n", 1, 2, 2)
	testscript.Run(t, testscript.Params{
		Dir:           "testdata/script",
		UpdateScripts: *update,
		Setup: func(env *testscript.Env) error {
			env.Values[running{}] = new(*exec.Cmd)
			caches, err := filepath.Abs("../../pkg/genome/reader/vepcache/testdata")
			env.Setenv("VEPCACHES", caches)
			env.Setenv("GENOME", filepath.Join(caches, "../../../../origin/ensembl/all/testdata/genome"))
			env.Setenv("TABLES", tables)
			env.Setenv("SAMPLE", sampleGenome)
			env.Vars = append(env.Vars, thriftyVariables()...)
			return err
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"serve": serveScript,
			"stop":  stopScript,
			"get": func(ts *testscript.TestScript, _ bool, args []string) {
				if len(args) < 2 {
					ts.Fatalf("usage: get STATUS TARGET [Field: value…]")
				}
				requestScript(ts, http.MethodGet, args[0], args[1], nil, args[2:])
			},
			"post": func(ts *testscript.TestScript, _ bool, args []string) {
				if len(args) != 3 {
					ts.Fatalf("usage: post STATUS TARGET FILE")
				}
				requestScript(ts, http.MethodPost, args[0], args[1], strings.NewReader(ts.ReadFile(args[2])),
					[]string{"Content-Type: application/json"})
			},
			"exits": exitsScript,
			"logs":  logsScript,
			"tabix": func(ts *testscript.TestScript, _ bool, args []string) {
				ts.Check(tabix.Write(ts.MkAbs(args[1]+".gz"), []byte(ts.ReadFile(args[1])), tabixColumns[args[0]]))
			},
		},
	})
}

var tabixColumns = map[string]tabix.Columns{
	"vcf": {Sequence: 1, Start: 2, VCF: true},
	"bed": {Sequence: 1, Start: 2, End: 3, FromZero: true},
	"gff": {Sequence: 1, Start: 4, End: 5},
	"tsv": {Sequence: 1, Start: 2, End: 2},
}

// running is the key under which a script stores its origin serve process.
type running struct{}

// command prepares the binary under test to run in the script's folder and environment.
func command(ts *testscript.TestScript, args ...string) *exec.Cmd {
	path, err := exec.LookPath("origin") // testscript puts it first on PATH
	ts.Check(err)
	c := exec.Command(path, args...)
	c.Dir = ts.MkAbs(".")
	c.Env = append(os.Environ(), "HOME="+ts.Getenv("HOME"), "TMPDIR="+ts.MkAbs("tmp"))
	c.Env = append(c.Env, thriftyVariables()...)
	return c
}

func serveScript(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(os.MkdirAll(ts.MkAbs("tmp"), 0o755))
	c := command(ts, append([]string{"serve", "--listen", "127.0.0.1:0"}, args...)...)
	log, err := os.Create(ts.MkAbs("log"))
	ts.Check(err)
	defer log.Close()
	c.Stderr = log
	out, err := c.StdoutPipe()
	ts.Check(err)
	ts.Check(c.Start())
	ts.Defer(func() {
		if c.ProcessState == nil {
			c.Process.Kill()
			c.Wait()
		}
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		c.Wait()
		ts.Fatalf("origin serve printed no address: %v\n%s", err, ts.ReadFile("log"))
	}
	ts.Setenv("URL", strings.TrimSpace(strings.TrimPrefix(line, "serving ")))
	*ts.Value(running{}).(**exec.Cmd) = c
}

// logsScript waits until the log matches a pattern. The server writes its log in the background.
func logsScript(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: logs PATTERN")
	}
	pattern, err := regexp.Compile(args[0])
	ts.Check(err)

	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()

	deadline := time.Now().Add(time.Minute)
	for !pattern.MatchString(ts.ReadFile("log")) {
		if time.Now().After(deadline) {
			ts.Fatalf("the log does not match %s:\n%s", pattern, ts.ReadFile("log"))
		}
		<-poll.C
	}
}

func stopScript(ts *testscript.TestScript, _ bool, _ []string) {
	c := *ts.Value(running{}).(**exec.Cmd)
	if c == nil {
		ts.Fatalf("nothing to stop")
	}
	ts.Check(c.Process.Signal(syscall.SIGTERM))
	if err := c.Wait(); err != nil {
		ts.Fatalf("origin serve ended with %v\n%s", err, ts.ReadFile("log"))
	}
}

func requestScript(ts *testscript.TestScript, method, status, target string, body io.Reader, fields []string) {
	req, err := http.NewRequest(method, ts.Getenv("URL")+target, body)
	ts.Check(err)
	for _, f := range fields {
		name, value, _ := strings.Cut(f, ": ")
		req.Header.Set(name, value)
	}
	req.Host = req.Header.Get("Host")
	res, err := http.DefaultClient.Do(req)
	ts.Check(err)
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	ts.Check(err)
	var head strings.Builder
	ts.Check(res.Header.Write(&head))
	ts.Check(os.WriteFile(ts.MkAbs("head"), []byte(strings.ReplaceAll(head.String(), "\r", "")), 0o644))
	ts.Check(os.WriteFile(ts.MkAbs("body"), b, 0o644))
	if strconv.Itoa(res.StatusCode) != status {
		ts.Fatalf("%s %s: %s, want %s\n%s", method, target, res.Status, status, b)
	}
}

func exitsScript(ts *testscript.TestScript, _ bool, args []string) {
	c := command(ts, args[1:]...)
	var out, stderr strings.Builder
	c.Stdout, c.Stderr = &out, &stderr
	c.Run()
	ts.Check(os.WriteFile(ts.MkAbs("out"), []byte(out.String()), 0o644))
	ts.Check(os.WriteFile(ts.MkAbs("err"), []byte(stderr.String()), 0o644))
	if got := strconv.Itoa(c.ProcessState.ExitCode()); got != args[0] {
		ts.Fatalf("origin %s: exit %s, want %s\n%s%s", strings.Join(args[1:], " "), got, args[0], out.String(),
			stderr.String())
	}
}
