package settings

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
)

// readCommandLine reads the settings of a single edge with further flags.
func readCommandLine(args ...string) (Config, error) {
	c := &cobra.Command{}
	read := AddFlags(c)
	if err := c.ParseFlags(append(args, "--origins=http://127.0.0.1:1")); err != nil {
		return Config{}, err
	}
	return read()
}

func TestSpellingsOfSwitch(t *testing.T) {
	for flag, want := range map[string]bool{
		"--access-log": true, "--access-log=true": true, "--access-log=yes": true, "--access-log=On": true,
		"--access-log=false": false, "--access-log=no": false, "--access-log=0": false, "--node=a": false,
	} {
		c, err := readCommandLine(flag)
		if err != nil || c.AccessLog != want || c.NoFastPath {
			t.Errorf("%s: got AccessLog %t, NoFastPath %t and the error %v; want %t, false and none",
				flag, c.AccessLog, c.NoFastPath, err, want)
		}
	}
}

func TestIncompleteFilesAreRefusedByDefault(t *testing.T) {
	for flag, want := range map[string]bool{"--access-log": true, "--cache-refuse-incomplete-files=false": false} {
		if c, err := readCommandLine(flag); err != nil || c.RefuseIncompleteFiles != want {
			t.Errorf("%s: got %t and the error %v, want %t", flag, c.RefuseIncompleteFiles, err, want)
		}
	}
}

// The help hides these settings. Each still works as a flag, as a variable and in the file.
func TestDevelopersSwitches(t *testing.T) {
	for _, test := range []struct {
		path, value string
		applied     func(Config) bool
	}{
		{"fast_path", "false", func(c Config) bool { return c.NoFastPath }},
		{"limits.take_turns", "no", func(c Config) bool { return c.Limits.NoTurns }},
		{"cache.shield_detour", "50ms", func(c Config) bool { return c.ShieldDetour == 50*time.Millisecond }},
		{"cache.warm_time", "3s", func(c Config) bool { return c.WarmTime == 3*time.Second }},
		{"cache.warm_bandwidth", "1MiB", func(c Config) bool { return c.WarmBandwidth == 1<<20 }},
	} {
		t.Run(test.path, func(t *testing.T) {
			check := func(form string, args ...string) {
				if c, err := readCommandLine(args...); err != nil || !test.applied(c) {
					t.Errorf("%s as a %s: not applied, with the error %v", test.value, form, err)
				}
			}
			s := setting{path: test.path}

			check("flag", "--"+s.flag()+"="+test.value)

			file := filepath.Join(t.TempDir(), "edge.yaml")
			yaml := strings.Replace(test.path, ".", ":\n  ", 1) + ": " + test.value
			if err := os.WriteFile(file, []byte(yaml), 0o600); err != nil {
				t.Fatal(err)
			}
			check("line of the file", "--config", file)

			t.Setenv(s.env(), test.value)
			check("variable")
		})
	}
}
