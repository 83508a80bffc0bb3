package admintoken

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const listen = "127.0.0.1:9080"

var quiet = slog.New(slog.DiscardHandler)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func current(t *testing.T, k *Keeper) string {
	t.Helper()
	token, err := k.Current()
	must(t, err)
	return token
}

func TestOwnTokenIsKeptWhereTheNodeCanWrite(t *testing.T) {
	const unwritable = os.DevNull + "/folder" // also for root

	for _, test := range []struct {
		name, state, user string
		inState, ofUser   bool
	}{
		{"both", t.TempDir(), t.TempDir(), true, true},
		{"a service without a home", t.TempDir(), unwritable, true, false},
		{"no state folder", "", t.TempDir(), false, true},
		{"a read-only state folder", unwritable, t.TempDir(), false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", test.user)
			token := current(t, Own(test.state, listen, quiet))

			for file, wanted := range map[string]bool{InState(test.state): test.inState, OfUser(listen): test.ofUser} {
				got, _ := Read(file)
				if (got == token) != wanted {
					t.Errorf("%s holds %q, and the token is %q", file, got, token)
				}
				if info, err := os.Stat(file); err == nil && info.Mode() != 0o600 {
					t.Errorf("%s has the mode %v", file, info.Mode())
				}
			}

			if next := current(t, Own(test.state, listen, quiet)); next != token {
				t.Errorf("a restart changed the token from %q to %q", token, next)
			}
		})
	}

	t.Run("neither", func(t *testing.T) {
		t.Setenv("XDG_STATE_HOME", unwritable)
		token, err := Own(unwritable, listen, quiet).Current()

		for _, file := range []string{InState(unwritable), OfUser(listen)} {
			if token != "" || !strings.Contains(fmt.Sprint(err), file) {
				t.Errorf("got %q, %v; want an error that names %s", token, err, file)
			}
		}
	})
}

func TestOwnTokenCanBeReplacedAndRevoked(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", "")
	t.Setenv("HOME", t.TempDir())
	state := t.TempDir()
	k := Own(state, listen, quiet)

	const edited = "the operator's own text"
	must(t, os.WriteFile(k.File(), []byte(edited), 0o600))
	token := current(t, k)
	if copied, _ := Read(OfUser(listen)); token != edited || copied != edited {
		t.Errorf("after an edit, the token is %q and its copy %q", token, copied)
	}

	must(t, os.Remove(k.File()))
	if token, err := k.Current(); err == nil {
		t.Errorf("without its file, the token is %q", token)
	}
	if current(t, Own(state, listen, quiet)) == edited {
		t.Error("a restart brought the revoked token back")
	}
}

func TestTokenFollowsItsFile(t *testing.T) {
	const first, second = "the-first-long-token", "the-second-long-token"
	file := filepath.Join(t.TempDir(), "token")
	k := Follow(file, first, quiet)

	expect := func(content, want string) {
		t.Helper()
		got, err := k.Current()
		if got != want || (want == "" && !strings.Contains(fmt.Sprint(err), file)) {
			t.Errorf("with the file %q: got %q, %v; want %q", content, got, err, want)
		}
	}

	expect("missing", "")
	for _, step := range [][2]string{{first, first}, {"", ""}, {"the-sec", ""}, {second + "\r\n", second}, {"\n", ""}} {
		must(t, os.WriteFile(file, []byte(step[0]), 0o600))
		expect(step[0], step[1])
	}

	must(t, os.Remove(file))
	must(t, os.Mkdir(file, 0o700))
	expect("a folder", "")
}

func TestTokenFromAPipeStaysValid(t *testing.T) {
	r, w, err := os.Pipe()
	must(t, err)
	defer r.Close()
	w.Close()

	const read = "what the settings have read"
	if got := current(t, Follow(fmt.Sprint("/dev/fd/", r.Fd()), read, quiet)); got != read {
		t.Errorf("got %q, want %q", got, read)
	}
}
