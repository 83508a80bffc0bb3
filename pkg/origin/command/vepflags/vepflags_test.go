package vepflags

import (
	"context"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin/ensembl/vep"
)

// command returns a set with some flags of origin annotate and all of VEP.
func command() (*pflag.FlagSet, *Line) {
	set := pflag.NewFlagSet("annotate", pflag.ContinueOnError)
	set.SortFlags = false
	set.StringP("output", "o", "-", "")
	for _, name := range []string{"format", "species", "fasta", "db", "dsn", "memory"} {
		set.String(name, "", "")
	}
	for name := range strings.FieldsSeq(`failed shift_3prime shift_genomic hgvs refseq merged ccds uniprot xref_refseq
		mane tsl appris domains mirna numbers canonical protein variant_class`) {
		set.Bool(name, false, "")
	}
	return set, Declare(set)
}

func parse(t *testing.T, line string) (*pflag.FlagSet, *Line) {
	t.Helper()

	set, l := command()
	if err := set.Parse(Respell(set, strings.Fields(line))); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return set, l
}

func TestRespell(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("1", nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for line, want := range map[string]string{
		"--failed 1 -i a":                     "--failed=1 --input_file a",
		"a --shift_3prime 1 --failed 0":       "a --shift_3prime=1 --failed=0",
		"--failed 0":                          "--failed=0",
		"--failed 1":                          "--failed 1", // the file of that name
		"--failed a":                          "--failed a",
		"--hgvs 1":                            "--hgvs 1",
		"--cache a":                           "--cache a",
		"--cache .":                           "--cache --dir_cache .",
		"--cache b -i a":                      "--cache --dir_cache b --input_file a",
		"--cache - --vcf":                     "--cache - --vcf",
		"-offline -species=x -s y --fa z":     "--offline --species=x --species y --fasta z",
		"-oout.vcf --output -cache -- -cache": "-oout.vcf --output -cache -- -cache",
		"--dir_plugin d --no_stat --poly=b":   "--dir_plugins d --no_stats --polyphen=b",
		"-I a -force_over --Buffer 5 --canon": "--input_file a --force_overwrite --buffer_size 5 --canonical",
		"--db a --dir b --mane --db_v 1 --me": "--db a --dir b --mane --db_version 1 --merged",
		"--forc --fail 1 a --no_ --mem -ve":   "--force_overwrite --failed=1 a --no_ --mem -ve",
		"--unknown --- --= --fork":            "--unknown --- --= --fork",
	} {
		set, _ := command()
		if got := strings.Join(Respell(set, strings.Fields(line)), " "); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestFiles(t *testing.T) {
	tab, extra := vep.FileOptions{Table: vep.TabTable}, vep.FileOptions{Table: vep.ExtraTable}
	json, summary := vep.FileOptions{KeepInput: true}, vep.FileOptions{Table: vep.ExtraTable, Summary: true}
	for line, want := range map[string]*Files{ // nil for an error
		"a --format tsv":                      {Input: "a", Output: "-", Format: "tsv"},
		"-i a --format tsv":                   {Input: "a", Output: "-", Format: "tsv"},
		"-i a --format vcf -o b.txt":          {Input: "a", Output: "b.txt", Format: "vcf"},
		"-i a --format hgvs -o b.txt":         {Input: "a", Output: "b.txt", Format: "tsv", Options: extra},
		"-i a --format vcf --tab -o b.vcf":    {Input: "a", Output: "b.vcf", Format: "tsv", Options: tab},
		"-i a -o b.vcf":                       {Input: "a", Output: "b.vcf"},
		"-i STDIN --output_file stdout --vcf": {Input: "-", Output: "-", Format: "vcf"},
		"--json --compress_output gzip":       {Output: "-", Format: "ndjson", Compress: true, Options: json},
		"--summary --format vcf -o b.vcf":     {Output: "b.vcf", Format: "tsv", Options: summary},
		"--summary -o b.ndjson":               {Output: "b.ndjson", Options: vep.FileOptions{Summary: true}},
		"--summary --vcf":                     nil,
		"--summary --most_severe":             nil,
		"--most_severe --canonical":           nil,
		"--output_format tab --tab":           {Output: "-", Format: "tsv", Options: tab},
		"--vcf --format tsv":                  nil,
		"--vcf --tab":                         nil,
		"--output_format xml":                 nil,
		"--compress_output zstd":              nil,
		"-i a b":                              nil,
		"-o a.vcf --output_file b.vcf":        nil,
		"--fields a|b":                        nil,
		"--fields a,,b":                       nil,
	} {
		set, l := parse(t, line)
		own := Files{Input: set.Arg(0), Output: set.Lookup("output").Value.String(),
			Format: set.Lookup("format").Value.String()}

		got, err := l.Files(own, func(name string) bool { return filepath.Ext(name) != ".txt" })
		if (err != nil) != (want == nil) || (want != nil && !reflect.DeepEqual(got, *want)) {
			t.Errorf("%s: got %+v, %v; want %+v", line, got, err, want)
		}
	}
}

// A flag that is not followed must be named in a note or an error. Its value may be a secret.
func TestNoFlagIsIgnoredSilently(t *testing.T) {
	_, all := command()
	for _, f := range all.flags {
		if f.group.treatment == followed && !f.group.needsData {
			continue
		}

		line := "--vcf --" + f.name
		if !f.isSwitch {
			line += " secret"
		}
		_, l := parse(t, line)

		var told string
		if err := l.Apply(); err != nil {
			told = err.Error()
		}
		nothingLoaded := func(context.Context, string) (string, error) { return "nothing is loaded", nil }
		if err := l.CheckData(t.Context(), nothingLoaded); err != nil {
			told += err.Error()
		}
		for _, n := range l.Notes() {
			told += n.Text
		}

		if !strings.Contains(told, "--"+f.name) || (f.accepted == nil && strings.Contains(told, "secret")) {
			t.Errorf("%s: got %q", line, told)
		}
	}
}

func TestEverythingYieldsToAFlag(t *testing.T) {
	set, l := parse(t, "-e --hgvs=false")
	if err := l.Apply(); err != nil {
		t.Fatal(err)
	}

	for name, want := range map[string]bool{"hgvs": false, "canonical": true, "mane": true, "xref_refseq": false} {
		if got, _ := set.GetBool(name); got != want {
			t.Errorf("--%s is %v", name, got)
		}
	}
}

func TestCheckAssembly(t *testing.T) {
	for _, c := range []struct{ line, loaded, want string }{
		{"--assembly GRCh38", "GRCh38.p14", "same"},
		{"-a grch38", "hg38", "same"},
		{"--vcf", "GRCh38", "same"},
		{"--assembly GRCh37", "hg38", "error"},
		{"--grch37", "GRCh38", "error"},
		{"--assembly GRCm38", "GRCm39", "error"},
		{"--assembly GRCh38", "my_assembly", "note"},
	} {
		_, l := parse(t, c.line)

		got := "same"
		if err := l.CheckAssembly(c.loaded); err != nil {
			got = "error"
		} else if len(l.notes) > 0 {
			got = "note"
		}
		if got != c.want {
			t.Errorf("%s on %s: got %s, want %s", c.line, c.loaded, got, c.want)
		}
	}
}

func TestCache(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, folder := range []string{"v/s/99_A", "v/s/110_A", "v/s/111_B", "v/s_merged/105_A"} {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(folder+"/info.txt", nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for line, want := range map[string]string{
		"--dir v":                     "v/s/110_A",
		"--dir x --dir_cache v":       "v/s/110_A",
		"--cache v":                   "v/s/110_A",
		"--dir v --cache_version 99":  "v/s/99_A",
		"--dir v --cache_version 111": "",
		"--dir v --merged":            "v/s_merged/105_A",
		"--dir v --refseq":            "",
		"--full_cache_dir v/s/99_A":   "v/s/99_A",
		"--cache":                     "",
	} {
		_, l := parse(t, line)
		if got := l.Cache("", "s", "A"); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
		if got := l.Cache("own", "s", "A"); got != "own" {
			t.Errorf("%s: got %q instead of --vep-cache", line, got)
		}
	}
}

func TestAssemblyOfTheCommandLine(t *testing.T) {
	for line, refused := range map[string]bool{
		"--grch37": true, "--grch37 --assembly GRCh38": false, "--assembly hg19": true, "--assembly mine": false,
	} {
		if _, l := parse(t, line); (l.CheckAssembly("GRCh38") != nil) != refused {
			t.Errorf("%s on GRCh38: refused must be %v", line, refused)
		}
	}

	set, _ := command()
	if err := set.Parse([]string{"--offline=no"}); err == nil {
		t.Error("a switch accepts a value")
	}
}
