package main

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
)

func (r *restartRig) restartCommand(wantCode int, want string) {
	r.t.Helper()
	var out strings.Builder
	code := runPatiently([]string{"restart", "--admin", r.config.Admin}, &out, &out)
	if code != wantCode || !strings.Contains(out.String(), want) {
		r.t.Fatalf("exit code %d, want %d and %q:\n%s", code, wantCode, want, &out)
	}
	r.check(r.http1Sender("GET", false, false)())
}

func TestFailedRestartKeepsServing(t *testing.T) {
	parallel(t)
	r := newRestartRig(t, false)
	good, err := os.ReadFile(r.file)
	r.check(err)
	for want, text := range map[string]string{
		"orgins":                 strings.Replace(string(good), "origins", "orgins", 1),
		"address already in use": strings.Replace(string(good), r.https, r.europe.config.HTTP, 1),
	} {
		r.check(os.WriteFile(r.file, []byte(text), 0o644))
		r.restartCommand(1, want)
	}
	r.check(os.WriteFile(r.file, good, 0o644))
	for want, text := range map[string]string{"exec format error": "cut off", "exit status 3": "#!/bin/sh\nexit 3\n"} {
		r.replaceProgram(text)
		r.restartCommand(1, want)
	}
	r.command("drain", "europe", "--for", "1h", "--why", "new disks")
	r.installProgram()
	r.restartCommand(0, "restarted")
}

func TestHandoverKeepsClientsAndState(t *testing.T) {
	parallel(t)
	r := newRestartRig(t, false)
	first := r.pid
	r.command("drain", "europe", "--for", "1h", "--why", "new disks")
	r.eventually("the drain spreads", func() error { return contains(r.europe.command("regions"), "new disks") })
	var downloads []*http.Response
	for _, base := range []string{"http://" + r.config.HTTP, "https://" + r.https} {
		client := r.client(false, true)
		client.Timeout = 0 // a download lasts through all steps, and each of them has its own limit
		response, err := client.Get(base + "/download")
		r.check(err)
		downloads = append(downloads, response)
	}

	r.restartCommand(0, "restarted")
	r.check(contains(r.command("members"), "europe-1"))
	r.check(contains(r.command("regions"), "new disks"))

	r.europe.stop() // now only the handover can supply the drain and the cache
	r.check(contains(r.get(r.config.HTTP, "/kept"), "hello"))
	r.restartCommand(0, "restarted")
	kept, err := r.client(false, false).Get("http://" + r.config.HTTP + "/kept")
	r.check(expectHello(kept, err))
	r.check(contains(kept.Header.Get("Cache-Status"), "asia-1; hit"))
	r.check(contains(r.command("regions"), "new disks"))
	r.finishDownload()
	for _, response := range downloads {
		r.check(expectHello(response, nil))
	}
	r.waitForExit(first)
}

func TestChangesDuringHandoverAreNotLost(t *testing.T) {
	parallel(t)
	r := newRestartRig(t, false)
	program, err := os.Readlink(r.program)
	r.check(err)
	gate := r.program + ".gate" // the new process starts when this pipe gets a line
	r.check(syscall.Mkfifo(gate, 0o600))
	r.replaceProgram(fmt.Sprintf("#!/bin/sh\nread line <%q\nexec %q \"$@\"\n", gate, program))
	r.check(syscall.Kill(r.pid, syscall.SIGUSR2))
	r.eventually("the handover starts", func() error { return contains(r.log.String(), "restarting") })

	r.check(contains(r.command("drain", "europe", "--for", "1h", "--why", "new disks"), "the node is restarting"))
	r.command("reload")
	r.check(os.WriteFile(gate, []byte("\n"), 0))
	r.followHandover()
	r.eventually("both processes reload", func() error {
		_, rest, _ := strings.Cut(r.log.String(), "reloaded the settings")
		return contains(rest, "reloaded the settings")
	})
}
