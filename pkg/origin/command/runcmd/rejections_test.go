package runcmd

import (
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/origin/intercept/proxy"
)

func TestSummaryNamesAClientThatRejectsTheCertificate(t *testing.T) {
	if _, err := os.Stat("/proc/thread-self/children"); err != nil {
		t.Skip("this system does not list the children of a process")
	}

	// The program is a grandchild of the run.
	script := `$RUN sh -c 'SSL_CERT_FILE=/dev/null get https://rest.ensembl.org/which; true'`
	output, err := shell(t, script).CombinedOutput()
	must(t, err)

	for _, want := range []string{`the client "get"`, "1 connection for rest.ensembl.org", "$SSL_CERT_FILE"} {
		if !strings.Contains(string(output), want) {
			t.Errorf("the summary lacks %s:\n%s", want, output)
		}
	}
}

func TestWayRoundFitsTheClient(t *testing.T) {
	for client, want := range map[string]string{
		"aria2c":       "--ca-certificate",
		"aria2/1.36.0": "--ca-certificate",
		"lftp":         "ssl:ca-file",
		"R":            "curl 5.2",
		"":             "curl 5.2",
		"odd\x1b[2J":   "$SSL_CERT_FILE",
	} {
		var summary strings.Builder
		warnOfRejections(&summary, []proxy.Rejection{{Client: client, Host: "ftp.ensembl.org", Connections: 1}})

		if got := summary.String(); !strings.Contains(got, want) || strings.Contains(got, "\x1b") {
			t.Errorf("%q: got %q, want %q and no control character", client, got, want)
		}
	}
}
