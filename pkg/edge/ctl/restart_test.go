package ctl

import (
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestAdviceAfterAChangeOfTheAdminAddress(t *testing.T) {
	// The listener hangs up, so that no other program can have the port.
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			conn.Close()
		}
	}()

	address, file := listener.Addr().String(), filepath.Join(t.TempDir(), "edge.yaml")
	text := "origins: [http://127.0.0.1:1]\nadmin: {listen: '" + address + "'}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, newCommand := range []func() *cobra.Command{restartCommand, reloadCommand} {
		for flag, want := range map[string]bool{"--output=table": true, "--admin=" + address: false} {
			c := newCommand()
			c.SetArgs([]string{"--config", file, flag})
			c.SetOut(io.Discard)
			c.SetErr(io.Discard)

			err := c.Execute()
			if !errors.Is(err, errNotRunning) || strings.Contains(err.Error(), "--admin OLD_ADDRESS") != want {
				t.Errorf("%s %s: got %v, want advice on the old address: %t", c.Name(), flag, err, want)
			}
		}
	}
}
