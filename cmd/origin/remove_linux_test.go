package main

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"mirrornet/pkg/origin/command/data"
	"mirrornet/pkg/test/kit/edgefiles"
)

func TestRemovalFromAPublishedFolderAsks(t *testing.T) {
	const serial = "4000000000"

	for _, c := range []struct {
		publish, flag, reply string
		removes              bool
	}{
		{"--serial " + serial, "", "n", false},
		{"--serial " + serial + " --no-history", "", "", false},
		{"--serial " + serial, "", "y", true},
		{"--serial " + serial, "--yes", "n", true},
		{"", "", "n", true},
	} {
		dir := folderOfSpecies(t, "homo_sapiens", "mus_musculus")
		if c.publish != "" {
			publish := data.PublishCommand()
			publish.SetArgs(append([]string{"--db", dir, "--key-file", t.TempDir() + "/key"}, strings.Fields(c.publish)...))
			publish.SetOut(io.Discard)
			publish.SetErr(io.Discard)
			if err := publish.ExecuteContext(t.Context()); err != nil {
				t.Fatal(err)
			}
		}

		terminal, keyboard := edgefiles.Terminal(t)
		fmt.Fprintln(keyboard, c.reply)

		var out strings.Builder
		remove := data.Command()
		remove.SetArgs(append([]string{"remove", "mouse", "--db", dir}, strings.Fields(c.flag)...))
		remove.SetIn(terminal)
		remove.SetErr(terminal)
		remove.SetOut(&out)
		err := remove.ExecuteContext(t.Context())

		terminal.Close()
		shown, _ := io.ReadAll(keyboard) // a closed terminal ends with an error

		asks := c.publish != "" && c.flag == ""
		removed := strings.Contains(out.String(), "removed mus_musculus")
		if removed != c.removes || (err == nil) != c.removes || strings.Contains(string(shown), serial) != asks {
			t.Errorf("%+v: got %q and %v; the terminal shows %q", c, &out, err, shown)
		}
	}
}
