package settings

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func TestMessagesNameFlagsWithoutFile(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"token": "a long random text", "edge.yaml": "node: a"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir("access_log", 0o700); err != nil {
		t.Fatal(err)
	}

	for args, want := range map[string]string{
		"--listen-https-cert-file=c": "--listen-https-listen: is required with a certificate",
		"--admin-listen=:9080":       "--admin-guard-reads: not set, so anyone who reaches --admin-listen :9080",
		"--cache-memory=0":           "--cache-memory: 0 without --cache-memcached or --cache-disk leaves",
		"--cache-memcached=a":        `--cache-memcached: "a"`,
		"--cache-purge-from=::1/128": "--cache-purge-from: requires --catalogue none;",
		"--geo-update=dbip":          "write a folder as --state, or a file as --geo-database",
		"--datasets=old=http://a":    "--datasets: ",
		"--listen-http=cache.disk":   `--listen-http: "cache.disk" is not an address`,

		"--listen-https-acme-email=a@example.org":       "--regions: is required with --listen-https-acme-*,",
		"--access-log-file=log":                         "the access log is off; write --access-log\n",
		"--access-log-file=log --config=edge.yaml":      "the access log is off; write access_log: true\n",
		"--access-log-file=access_log --access-log":     "--access-log-file: access_log is a folder",
		"--admin-listen=:9080 --admin-token-file=token": "without the token; write --admin-guard-reads\n",
		"--admin-listen=:9080 --config=edge.yaml":       "admin.guard_reads: not set, so anyone who reaches admin.listen",
	} {
		c, m, err := Check(func() (Config, error) { return readCommandLine(strings.Fields(args)...) })
		got := fmt.Sprintln(err)
		if err == nil {
			got = strings.Join(c.Warnings(m, nil, time.Now()), "\n") + "\n"
		}

		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want it to contain %q", args, got, want)
		}
	}
}

func TestErrorThatNamesFlagsKeepsItsCause(t *testing.T) {
	c, err := readCommandLine()
	if err != nil {
		t.Fatal(err)
	}

	const want = "--listen-http: permission denied"
	got := c.NameFlagsIn(Errorf("listen.http", "%v", os.ErrPermission))
	if got.Error() != want || !errors.Is(got, os.ErrPermission) {
		t.Errorf("got %q, want %q with its cause", got, want)
	}
}
