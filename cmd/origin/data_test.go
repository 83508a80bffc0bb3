package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/command/data"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/cli"
)

// folderOfSpecies returns a data folder with an empty core database for each species.
func folderOfSpecies(t *testing.T, species ...string) string {
	dumps, dir := t.TempDir(), t.TempDir()
	for _, name := range species {
		core := filepath.Join(dumps, name, "core")
		must(t, os.MkdirAll(core, 0o755))

		for file, text := range map[string]string{
			"table.sql": "CREATE TABLE `meta` (\n`meta_id` int,\n`species_id` int,\n`meta_key` text,\n`meta_value` text\n);\n",
			"meta.txt":  "1\t\\N\tschema_version\t115\n2\t1\tspecies.production_name\t" + name + "\n",
		} {
			must(t, os.WriteFile(filepath.Join(core, file), []byte(text), 0o644))
		}
	}

	if _, err := load.Run(t.Context(), load.Config{From: dumps, DB: dir}); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCommandsOfADataFolder(t *testing.T) {
	source, replica := folderOfSpecies(t, "mus_musculus", "homo_sapiens"), t.TempDir()
	snapshot, err := folder.Open(source)
	must(t, err)
	m := snapshot.Manifest
	snapshot.Close()

	human, mouse := m.Databases[0], m.Databases[1]
	if human.Owner != "homo_sapiens" {
		human, mouse = mouse, human
	}
	names := map[string]string{
		"SOURCE": source, "REPLICA": replica, "KEYS": filepath.Join(t.TempDir(), "key"),
		"HUMAN": human.Name, "MOUSE": mouse.Name, "SERIAL": "4000000000",
		"ONE": display.Bytes(human.File.Size + m.Index.Size),
		"TWO": display.Bytes(human.File.Size + mouse.File.Size + m.Index.Size),
	}
	expand := func(text string) string { return os.Expand(text, func(name string) string { return names[name] }) }

	// run compares the output, without repeated white space. An ellipsis stands for any text.
	run := func(line string, code int, want string) (output string) {
		t.Helper()
		var stdout, stderr strings.Builder
		root := cli.NewRoot("origin", "", "")
		root.AddCommand(data.Command(), data.PublishCommand(), data.PullCommand())

		got := cli.Run(t.Context(), root, strings.Fields(expand(line)), &stdout, &stderr)
		if got != 0 {
			stdout.WriteString(stderr.String())
		}
		output = strings.Join(strings.Fields(stdout.String()), " ")

		pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(expand(want)), "…", ".*") + "$"
		if got != code || !regexp.MustCompile(pattern).MatchString(output) {
			t.Fatalf("%s: exit code %d, want %d\n got %s\nwant %s", line, got, code, output, expand(want))
		}
		return output
	}

	run("data verify", 2, "…data verify requires --db…")
	run("data list --db $SOURCE/none", 1, "…there is no folder…")
	run("data verify --db $SOURCE/"+manifest.Name, 1, "…is not a folder…")
	run("data list --db $SOURCE", 0, "DATABASE KIND OWNER RELEASE ASSEMBLY SIZE $HUMAN core homo_sapiens 115 - … "+
		"$MOUSE core mus_musculus 115 - … $TWO in all")

	run("publish --db $SOURCE", 2, "…requires --key-file…")
	run("publish --db $SOURCE --key-file $KEYS --serial -1", 2, "…--serial -1…")
	run("publish --db $SOURCE --key-file $KEYS --serial 4503599627370497", 2, "…write a number…")
	published := run("publish --db $SOURCE --key-file $KEYS --serial $SERIAL", 0,
		"homo_sapiens (core) … published serial $SERIAL: 3 files, $TWO, …")
	names["PULL"] = expand("pull $SOURCE --db $REPLICA --public-key") + published[strings.LastIndex(published, " "):]

	run("$PULL", 0, "fetched … pulled serial $SERIAL, 2 of 2 databases: $TWO in … of traffic")
	run("$PULL --species yeti", 1, "…$REPLICA keeps its data…")
	run("$PULL --species homo_sapiens", 0, "removed $MOUSE pulled serial $SERIAL, 1 of 2 databases: 0.0 kB …")
	run("$PULL --species homo_sapiens", 0, "up to date: serial $SERIAL, 1 of 2 databases")
	run("data list --db $REPLICA", 0, "… $ONE in all a replica of serial $SERIAL, with 1 of 2 databases")
	run("data list --db $REPLICA --output json", 0, `…"replica":true,"lacking":["$MOUSE"]}`)
	run("data verify --db $REPLICA", 0, "all 2 files are intact ($ONE)")

	must(t, os.Truncate(filepath.Join(replica, human.File.Path), 10))
	run("data verify --db $REPLICA", 1, "…run origin pull again …missing or damaged: 1 of 2 files")

	run("data remove mus_musculus --kinds variation --db $SOURCE", 1, "…no database of $SOURCE was removed…")
	run("data remove mus_musculus --db $SOURCE", 0, "removed $MOUSE")

	must(t, os.MkdirAll(filepath.Join(source, ".partial/load/yeti/step"), 0o755))
	run("data list --db $SOURCE", 0, "… in all the load of yeti is unfinished")

	human.Assembly, human.Meta, human.VCF = "GRCh38", map[string][]string{genomedb.ReleaseKey: {"7"}}, "a.vcf.gz"
	human.Linked = &manifest.Linked{Relative: "../a.vcf.gz", Absolute: source + "/a.vcf.gz", Size: 5000, Digest: "d"}
	putDatabase(t, source, human)
	run("data list --db $SOURCE", 0, "… core homo_sapiens 7 GRCh38 … $HUMAN reads $SOURCE/a.vcf.gz in place (5.0 kB) …")

	// The fourth file is one that only the publication still has.
	run("data verify --db $SOURCE", 1, "…or load a.vcf.gz again …missing or damaged: 1 of 4 files")

	run("data list --db "+t.TempDir(), 1, "…no data has been loaded…")
}

func putDatabase(t *testing.T, dir string, d manifest.Database) {
	w, err := folder.Lock(dir)
	must(t, err)
	defer w.Close()

	m := w.Manifest()
	m.Put(d)
	must(t, w.Commit(m))
}
