package sourcetree_test

import (
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// fakeGo plays the Go of the version $INSTALLED, whose user has run "go env -w GOTOOLCHAIN=$WRITTEN". Only inside a
// module can a command choose another version, so only there it notes its GOTOOLCHAIN and its arguments in $CALLS.
const fakeGo = `#!/bin/sh
setting=${GOTOOLCHAIN:-$WRITTEN}
if [ "$*" = "env GOTOOLCHAIN" ]; then
	echo "$setting"
	exit
fi

[ ! -e go.mod ] || echo "$setting $1" >>"$CALLS"
[ "$1" != version ] || echo "go version $INSTALLED linux/amd64"
`

// TestMakeChoosesGo runs targets that call go from a recipe, from a script and from $(shell).
func TestMakeChoosesGo(t *testing.T) {
	mended := mendedGo(t) + "+auto"

	for _, c := range []struct{ name, installed, written, variable, argument, want string }{
		{name: "the previous series", installed: "go1.26.8", written: "auto", want: mended},
		{name: "the first Go that can fetch", installed: "go1.21.0", written: "auto", want: mended},
		{name: "a candidate of our series", installed: "go1.27rc2", written: "auto", want: mended},
		{name: "the long form of auto", installed: "go1.26.8", written: "local+auto", want: mended},
		{name: "auto in the environment", installed: "go1.26.8", written: "local", variable: "auto", want: mended},

		{name: "the first of our series", installed: "go1.27.0", written: "auto", want: "auto"},
		{name: "a later one of our series", installed: "go1.27.12", written: "auto", want: "auto"},
		{name: "a candidate of a later series", installed: "go1.28rc1", written: "auto", want: "auto"},
		{name: "a Go built from source", installed: "devel +a1b2c3", written: "auto", want: "auto"},

		{name: "local in Go's settings", installed: "go1.26.8", written: "local", want: "local"},
		{name: "local in the environment", installed: "go1.26.8", written: "auto", variable: "local", want: "local"},
		{name: "local as an argument", installed: "go1.26.8", written: "auto", argument: "local", want: "local"},
		{name: "only from PATH", installed: "go1.26.8", written: "path", want: "path"},
		{name: "a chosen version", installed: "go1.26.8", written: "auto", variable: "go1.27.2", want: "go1.27.2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			err := os.WriteFile(filepath.Join(dir, "go"), []byte(fakeGo), 0o755)
			if err != nil {
				t.Fatal(err)
			}

			// "-o tools" installs nothing.
			cmd := exec.Command("make", "-C", repository, "-o", "tools", "test-race")
			if c.argument != "" {
				cmd.Args = append(cmd.Args, "GOTOOLCHAIN="+c.argument)
			}
			cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "CALLS=" + filepath.Join(dir, "calls"),
				"INSTALLED=" + c.installed, "WRITTEN=" + c.written, "GOTOOLCHAIN=" + c.variable}

			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %v\n%s", cmd, err, out)
			}

			calls := textOf(t, filepath.Join(dir, "calls"))
			if !strings.Contains(calls, " list\n") || !strings.Contains(calls, " test\n") {
				t.Errorf("make has run these commands, want go list and go test among them:\n%s", calls)
			}
			for call := range strings.Lines(calls) {
				setting, command, _ := strings.Cut(strings.TrimSpace(call), " ")
				if setting != c.want {
					t.Errorf("go %s ran with GOTOOLCHAIN=%s, want %s", command, setting, c.want)
				}
			}
		})
	}
}

// TestMendedGo fails if go.mod moves to another series alone, because an older Go would then fetch its first version.
func TestMendedGo(t *testing.T) {
	mended := mendedGo(t)
	needed := "go" + valueIn(t, "go.mod", `(?m)^go (\S+)$`)

	if version.Lang(mended) != version.Lang(needed) || version.Compare(mended, needed) < 0 {
		t.Errorf(".ci/go-toolchain names %s, want %s or a later version of that series", mended, needed)
	}

	promised := "go" + valueIn(t, "README.md", "`make` fetches ([\\d.]+\\d)")
	if promised != mended {
		t.Errorf("README.md says that make fetches %s, want %s", promised, mended)
	}
}

func mendedGo(t *testing.T) string { return valueIn(t, ".ci/go-toolchain", `(?m)^mended=(\S+)$`) }

// valueIn returns what the group of a pattern matches in a file of the repository.
func valueIn(t *testing.T, file, pattern string) string {
	t.Helper()

	match := regexp.MustCompile(pattern).FindStringSubmatch(textOf(t, filepath.Join(repository, file)))
	if match == nil {
		t.Fatalf("%s has no match of %s", file, pattern)
	}
	return match[1]
}

func textOf(t *testing.T, path string) string {
	t.Helper()

	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
