package ctl

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirrornet/pkg/protocol/region"
)

// The command prompts only for values that no flag gave.
func TestAddPrompts(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../regions")); err != nil {
		t.Fatal(err)
	}
	a := regionDraft{lat: "-33.92"}
	var asked, out strings.Builder
	if err := a.prompt(strings.NewReader("https://africa.ensembl.org\n Africa (Cape Town) \n18.42\n\nAF\n"), &asked,
		"africa"); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(asked.String(), "Latitude") ||
		!strings.Contains(asked.String(), "like https://africa.example.org: ") {
		t.Errorf("asked %q", asked.String())
	}
	if err := a.add(&out, dir, "africa", ""); err != nil {
		t.Fatal(err)
	}
	m, err := region.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	r, _ := m.Region("africa")
	if r.Title != "Africa (Cape Town)" || r.URL != "https://africa.ensembl.org" || r.Location.Lat() != -33.92 ||
		r.Location.Lon() != 18.42 || r.Country != "" ||
		len(r.Serves.Continents) != 1 || r.Serves.Continents[0] != "AF" {
		t.Errorf("%+v", r)
	}
	if !strings.Contains(out.String(), "Other nodes need no file") {
		t.Errorf("the next steps do not mention the announcement:\n%s", &out)
	}
	// If the input ends early, nothing is written.
	if err := new(regionDraft).prompt(strings.NewReader("https://x.ensembl.org\n"), &asked, "x"); err == nil ||
		!strings.Contains(err.Error(), "nothing was written") {
		t.Error(err)
	}
	if files, _ := filepath.Glob(filepath.Join(dir, "*")); len(files) != 5 {
		t.Errorf("%v", files)
	}
}

func TestShellReadsTheAdvisedPathsAsText(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "Ann's $HOME `pwd`")
	if err := os.CopyFS(dir, os.DirFS("../../../regions")); err != nil {
		t.Fatal(err)
	}
	config := filepath.Join(dir, "..", "my $node.yaml")

	out := execute("", "regions", "add", "kenya", "--url", "https://kenya.ensembl.org", "--country", "KE",
		"--regions", dir, "--config", config)
	_, advice, _ := strings.Cut(out, "edge regions apply ")
	arguments, _, _ := strings.Cut(advice, "\n")

	got, err := exec.Command("sh", "-c", "printf '%s|' "+arguments).Output()
	if want := dir + "|--config|" + config + "|"; err != nil || string(got) != want {
		t.Errorf("the shell reads %q, %v; want %q from:\n%s", got, err, want, out)
	}
}

func TestAddAsksForContinentsOnlyWithoutARule(t *testing.T) {
	one := []string{"x"}
	for i, a := range []regionDraft{{}, {countries: one}, {networks: one}, {asns: one}} {
		a.url, a.title, a.lat, a.lon, a.country = "u", "t", "1", "2", "c"

		err := a.prompt(strings.NewReader("AF, AS EU\n"), new(strings.Builder), "name")
		if err != nil || (strings.Join(a.continents, "+") == "AF+AS+EU") != (i == 0) {
			t.Errorf("%+v, %v", a, err)
		}
	}
}

func TestAddWritesEveryField(t *testing.T) {
	a := regionDraft{title: "T", url: "https://a.test", httpURL: "http://a.test", lon: "2", country: "no", parent: "p",
		state: "canary", share: "5", soft: "10", hard: "20", continents: []string{"AF"}, countries: []string{"ZA", " NO"},
		networks: []string{"10.0.0.0/8"}, asns: []string{"64500"}}
	want := `title: "T"
url: https://a.test
http_url: http://a.test
location: {lon: 2, country: "NO"}
serves: {continents: [AF], countries: [ZA, "NO"], networks: [10.0.0.0/8], asns: [64500]}
capacity: {soft_rps: 10, hard_rps: 20}
parent: p
state: canary
share: 5
`
	if err := a.locate(); err != nil || a.text() != want {
		t.Errorf("%v\n%s", err, a.text())
	}
}

func TestCommandsTellTheLocation(t *testing.T) {
	t.Chdir(t.TempDir())
	const add = " --regions regions --country US --url https://"

	for _, step := range []struct {
		command        *cobra.Command
		args           string
		advises, warns bool
	}{
		{initCommand(), "--dir . --origins http://127.0.0.1:8000 --region east --country US", true, false},
		{addCommand(), "south" + add + "south.example.org --lat 29.76 --lon -95.37", false, false},
		{addCommand(), "west" + add + "west.example.org", true, true},
	} {
		var out strings.Builder
		step.command.SetOut(&out)
		step.command.SetIn(strings.NewReader(""))
		step.command.SetArgs(strings.Fields(step.args))
		if err := step.command.Execute(); err != nil {
			t.Fatalf("%s: %v", step.args, err)
		}

		says := func(text string) bool { return strings.Contains(out.String(), text) }
		if !says("lies at") || says("--lat") != step.advises || says("warning: region west") != step.warns {
			t.Errorf("%s: want the point, advice: %t, a warning: %t; got\n%s", step.args, step.advises, step.warns, &out)
		}
	}
}
