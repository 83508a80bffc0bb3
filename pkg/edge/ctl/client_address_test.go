package ctl

import (
	"io"
	"os"
	"testing"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/settings"
)

func TestAddressBesideALocalFile(t *testing.T) {
	const origins, refused = "origins: [http://127.0.0.1:1]\n", ""
	for name, c := range map[string]struct {
		file string
		args []string
		want string
	}{
		"with a listener":         {origins + "admin: {listen: 127.0.0.1:2}", nil, "127.0.0.1:2"},
		"without a listener":      {origins, nil, defaultAdmin},
		"empty":                   {"", nil, defaultAdmin},
		"of another program":      {"kind: Deployment", nil, defaultAdmin},
		"broken":                  {"origins: [", nil, defaultAdmin},
		"broken, with a listener": {"origins: [\nadmin: {listen: 127.0.0.1:2}", nil, refused},
		"named":                   {origins, []string{"--config", settings.DefaultFile}, refused},
		"listener turned off":     {origins, []string{"--admin-listen="}, refused},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			if err := os.WriteFile(settings.DefaultFile, []byte(c.file), 0o644); err != nil {
				t.Fatal(err)
			}

			command := &cobra.Command{}
			command.SetErr(io.Discard)
			a := newClient(command)
			if err := command.ParseFlags(c.args); err != nil {
				t.Fatal(err)
			}

			got, err := a.address()
			if got != c.want || (err != nil) != (c.want == refused) {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}
