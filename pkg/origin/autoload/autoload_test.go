package autoload

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/apispec"
)

func TestHostnameSelectsSiteAndFolder(t *testing.T) {
	for _, c := range []struct{ from, name, folder, site string }{
		{DefaultSite, "rest", "116", DefaultSite + "release-116/"},
		{DefaultSite, "feb2014.archive", "75", DefaultSite + "release-75/"},
		{DefaultSite, "grch37", "grch37", DefaultSite + "grch37/release-116/"},
		{DefaultSite, "plants", "116-plants", "https://ftp.ebi.ac.uk/ensemblgenomes/pub/plants/release-63/"},
		{"http://copy/", "eg52-fungi", "105-fungi", "http://copy/fungi/release-52/"},
	} {
		from, _ := url.Parse(c.from)
		promise, _ := apispec.PromiseOf(c.name + ".ensembl.org")

		if e, _ := EditionOf(promise); e.Name() != c.folder || e.address(from).String() != c.site {
			t.Errorf("%s: got %s from %s, want %s from %s", c.name, e.Name(), e.address(from), c.folder, c.site)
		}
	}
}

func TestAdviceNamesRecordedCopy(t *testing.T) {
	const file, lab = "release-63/mysql/yeti/gene.txt.gz ", "http://lab:81/pub/"
	plants := divisionsSite.String() + "plants/"

	for _, c := range []struct{ recorded, advised, root, want string }{
		{lab + file, DefaultSite, lab, lab},
		{lab + "grch37/" + file, DefaultSite + "grch37/", lab, lab + "grch37/"},
		{lab + file + lab + "plants/" + file, plants, lab, lab + "plants/"},
		{lab + "plants/" + file, DefaultSite, lab, DefaultSite},
		{plants + file, plants, "", plants},
		{lab + file + "http://other/" + file, DefaultSite, "", DefaultSite},
		{lab + "yeti/gene.txt.gz", DefaultSite, "", DefaultSite},
		{lab + "$(id)/" + file, DefaultSite, "", DefaultSite},
		{"http://ann:hush@lab/" + file, DefaultSite, "", DefaultSite},
	} {
		found := commonCopy(strings.Fields(c.recorded))
		if got := found.Reword("--from " + c.advised + " "); found.Root != c.root || got != "--from "+c.want+" " {
			t.Errorf("%s: got the root %q and %s, want %q and %s", c.recorded, found.Root, got, c.root, c.want)
		}
	}
}

func TestProgressTakesFewLines(t *testing.T) {
	var out strings.Builder
	p := &progress{run: &Run{Stderr: &out}}

	// The site sends half of the data in 10 minutes, and then stalls.
	for second := range int64(3600) {
		sent := min(second, 600)
		p.show(state{Stage: loading, Disk: load.Disk{Download: 1200e6}, Received: sent * 1e6,
			Done: float64(sent) / 1200}, time.Unix(second, 0))
	}

	got := out.String()
	if lines := strings.Count(got, "\n"); lines < 10 || lines > 20 || strings.Count(got, "600 MB of 1.2 GB") != 1 {
		t.Errorf("got these lines, want 10 to 20, and one for the stall:\n%s", got)
	}
}

func TestTimeLeftCoversWorkAndFiles(t *testing.T) {
	for want, s := range map[string]state{
		"9 minutes": {Received: 1000, Done: 0.1},
		"3 minutes": {Received: 250, Done: 0.9, FileWait: time.Minute},
		"2 minutes": {Received: 250, Done: 0.5, FileWait: time.Minute / 2},
	} {
		s.Disk.Download = 1000
		if got := s.timeLeft(time.Minute); !strings.Contains(got, want) {
			t.Errorf("%+v after a minute: got %q, want %s", s, got, want)
		}
	}
}
