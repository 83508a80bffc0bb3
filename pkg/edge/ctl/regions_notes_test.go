package ctl

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/gossip/revision"
)

// A desk is the working directory of the operators of one network.
type desk struct {
	*testing.T
	admin string
	state string // the node's state folder, if it has one
}

// startNetwork replaces the network by a new one, with the keys in the working directory.
func (d *desk) startNetwork() {
	putFiles(d.T, "live", map[string]string{"network.yaml": "canonical: [https://rest.test]\nhome: asia\n",
		"asia.yaml": regionText("asia", ""), "europe.yaml": regionText("europe", ""), "useast.yaml": regionText("useast", "")})
	d.serveLiveFolder()
}

func (d *desk) serveLiveFolder() {
	public, _ := os.ReadFile("operator.pub")
	d.admin = serveRevisions(d.T, "live", d.state, public).URL
}

func (d *desk) newKeys() {
	private, public := revision.NewKeyFiles()
	putFiles(d.T, ".", map[string]string{"operator.key": string(private), "operator.pub": string(public)})
}

// run requires some words in the output of a command of edge regions. It must succeed, unless they begin with "error".
func (d *desk) run(command string, want ...string) {
	d.Helper()
	out := transcript(d.admin, "regions "+command, "", "--operator-key-file", "operator.key",
		"--operator-public-key-file", "operator.pub")

	mustFail := len(want) > 0 && strings.HasPrefix(want[0], "error")
	lacks := slices.ContainsFunc(want, func(words string) bool { return !strings.Contains(out, words) })
	if lacks || strings.Contains(out, "error:") != mustFail {
		d.Fatalf("%swant %q", out, want)
	}
}

func (d *desk) setTitle(dir, region, title string) {
	putFiles(d.T, dir, map[string]string{region + ".yaml": regionText(region, "title: "+title+"\n")})
}

func (d *desk) colleagueSets(region, title string) {
	d.Helper()
	d.run("export theirs")
	d.setTitle("theirs", region, title)
	d.run("apply theirs --yes")
}

func (d *desk) wantTitle(region, title string) {
	d.Helper()
	dir := d.TempDir()
	d.run("export " + dir)

	if text, _ := os.ReadFile(dir + "/" + region + ".yaml"); !strings.Contains(string(text), "title: "+title+"\n") {
		d.Errorf("the network's file of %s is %q, want the title %s", region, text, title)
	}
}

// Each story begins with an export to the folder mine, before the first revision or after it.
func TestNoCommandUndoesAChange(t *testing.T) {
	for name, story := range map[string]func(*desk){
		"an outdated file is refused, and an export updates it": func(d *desk) {
			d.colleagueSets("asia", "Theirs")
			d.setTitle("mine", "europe", "Mine")
			d.run("apply mine --yes", "error: asia.yaml has changed", "edge regions export mine")
			d.run("export mine", "wrote mine/asia.yaml", "kept mine/europe.yaml")
			d.run("apply mine --yes")
			d.wantTitle("asia", "Theirs")
			d.wantTitle("europe", "Mine")
		},
		"a file with other line ends is not edited": func(d *desk) {
			putFiles(d.T, "mine", map[string]string{"asia.yaml": strings.ReplaceAll(regionText("asia", ""), "\n", "\r\n")})
			d.colleagueSets("asia", "Theirs")
			d.run("apply mine --yes", "error: asia.yaml")
			d.run("apply mine --yes --force", "-title: Theirs")
		},
		"an applied edit is not edited any more": func(d *desk) {
			d.setTitle("mine", "asia", "Mine")
			d.run("apply mine --yes")
			d.colleagueSets("asia", "Theirs")
			d.run("apply mine --yes", "error: asia.yaml")
		},
		"a rollback stays": func(d *desk) {
			d.setTitle("mine", "asia", "Mine")
			d.run("apply mine --yes")
			d.run("rollback --yes")
			d.run("apply mine --yes", "error: asia.yaml")
			d.setTitle("mine", "asia", "Better")
			d.run("apply mine --yes")
		},
		"an edit can be taken back": func(d *desk) {
			d.setTitle("mine", "asia", "Mine")
			d.run("apply mine --yes")
			putFiles(d.T, "mine", map[string]string{"asia.yaml": regionText("asia", "")})
			d.run("apply mine --yes", "-title: Mine")
		},
		"an edit wins, with a warning": func(d *desk) {
			d.setTitle("mine", "asia", "Mine")
			d.colleagueSets("asia", "Theirs")
			d.run("export mine", "kept mine/asia.yaml")
			d.run("apply mine --yes", "warning: asia.yaml has changed both")
		},
		"an added region can be deleted, with a warning": func(d *desk) {
			d.colleagueSets("africa", "Theirs")
			d.run("apply mine --yes", "warning: africa.yaml has been added", "-title: Theirs")
		},
		"a removed region stays away": func(d *desk) {
			d.run("remove useast --yes")
			d.run("export mine", "kept mine/useast.yaml")
			d.run("apply mine --yes", "error: useast.yaml has been removed")
			os.Remove("mine/useast.yaml")
			d.run("apply mine --yes")
		},
		"an earlier revision applies": func(d *desk) {
			d.colleagueSets("asia", "Theirs")
			d.run("export mine --revision 0")
			d.run("apply mine --yes", "-title: Theirs")
		},
		"a folder without notes applies, and gets none": func(d *desk) {
			os.Remove("mine/" + notesFile)
			for range 2 {
				d.colleagueSets("asia", "Theirs")
				d.run("apply mine --yes", "-title: Theirs")
			}
		},
		"damaged notes are named": func(d *desk) {
			putFiles(d.T, "mine", map[string]string{notesFile: "<<<<<<< HEAD"})
			d.run("apply mine --yes", "error: ", notesFile)
			d.run("apply mine --yes --force")
		},
		"a lost network is restored from its folder": func(d *desk) {
			d.setTitle("mine", "asia", "Mine")
			d.run("apply mine --yes")
			d.startNetwork()
			d.run("apply mine --yes")
			d.wantTitle("asia", "Mine")
		},
		"an export keeps the files of a lost network": func(d *desk) {
			d.colleagueSets("asia", "Theirs")
			d.run("export mine")
			d.startNetwork()
			d.run("export mine", "kept mine/asia.yaml")
			d.run("apply mine --yes")
			d.wantTitle("asia", "Theirs")
		},
		"a network with another key takes the folder": func(d *desk) {
			d.newKeys()
			d.startNetwork()
			d.colleagueSets("asia", "Theirs")
			d.run("apply mine --yes", "-title: Theirs")
		},
	} {
		for _, when := range []string{"before", "after"} {
			t.Run(name+"/"+when, func(t *testing.T) {
				t.Chdir(t.TempDir())
				d := &desk{T: t}
				d.newKeys()
				d.startNetwork()
				if when == "after" {
					d.colleagueSets("europe", "First")
				}

				d.run("export mine")
				story(d)
			})
		}
	}
}

func TestFolderOfANetworkThatWasLostWithoutARevision(t *testing.T) {
	for _, isRevisedSince := range []bool{false, true} {
		for _, exportsAgain := range []bool{false, true} {
			t.Chdir(t.TempDir())
			d := &desk{T: t}
			d.newKeys()
			d.startNetwork()

			d.setTitle("live", "asia", "Mine")
			d.serveLiveFolder()
			d.run("export mine")

			d.startNetwork()
			if isRevisedSince {
				d.colleagueSets("asia", "Theirs")
			}
			if exportsAgain {
				d.run("export mine", "kept mine/asia.yaml")
			}

			d.run("apply mine --yes")
			d.wantTitle("asia", "Mine")
		}
	}
}

// copyRevisions gives one node's state folder the revisions of another, as gossip does when a partition ends.
func copyRevisions(t *testing.T, to, from string) {
	paths, _ := filepath.Glob(from + "/revisions/*")
	for _, path := range paths {
		record, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		putFiles(t, to+"/revisions", map[string]string{filepath.Base(path): string(record)})
	}
}

func TestLostChangeCanBeRepeated(t *testing.T) {
	t.Chdir(t.TempDir())
	d := &desk{T: t}
	d.newKeys()

	// The colleague's side of the partition gets further, so it wins.
	theirState := t.TempDir()
	d.state = theirState
	d.startNetwork()
	d.colleagueSets("europe", "Early")
	d.colleagueSets("europe", "Theirs")

	d.state = t.TempDir()
	d.startNetwork()
	d.run("export mine")
	d.setTitle("mine", "asia", "Mine")
	d.run("apply mine --yes")

	copyRevisions(t, d.state, theirState)
	d.serveLiveFolder()
	d.run("history", "lost")

	d.run("apply mine --yes", "error: europe.yaml has changed")
	d.run("export mine", "kept mine/asia.yaml", "wrote mine/europe.yaml")
	d.run("apply mine --yes")
	d.wantTitle("asia", "Mine")
	d.wantTitle("europe", "Theirs")
}

func TestNotesOutlastTheHistory(t *testing.T) {
	keys := revision.Keys{make([]byte, 32)}
	o := revision.Overview{Trust: revision.Trust{Keys: keys},
		History: []revision.Entry{{ID: "120-b", Parent: "119-a"}, {ID: "119-a", Parent: "118-f"}}}

	for id, want := range map[revision.ID]bool{"": true, "9-c": true, "119-a": true, "120-d": false, "130-e": false} {
		if _, got := (exportNotes{Revision: id, Keys: keys}).sharedRevision(o); got != want {
			t.Errorf("the notes of revision %q count: %v, want %v", id, got, want)
		}
	}
}

func FuzzExportNotes(f *testing.F) {
	f.Add([]byte(`{"version": 1, "revision": "1-a", "operator_keys": ["AA=="], "files": {"asia.yaml": "00"}}`))
	f.Add([]byte(`{"version": 2}`))

	f.Fuzz(func(t *testing.T, data []byte) {
		notes, err := parseNotes(data)
		_, isShared := notes.sharedRevision(revision.Overview{History: []revision.Entry{{ID: "1-b"}}})
		if err == nil && isShared && notes.Revision != "1-b" {
			t.Errorf("%+v belong to a network that has neither their key nor their revision", notes)
		}
	})
}
