package vepflags

import (
	"os"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

func TestConfig(t *testing.T) {
	t.Chdir(t.TempDir())

	for _, c := range []struct{ line, file, want string }{
		{"", "# mine\n\nhgvs 1\ncanonical 0\nfork\t4 # cores\nvcf\n", "--hgvs --fork 4 --vcf"},
		{"", "\uFEFF-Species \"homo sapiens\"\r\n--poly b\rcache .\r\n",
			"--species 'homo sapiens' --polyphen b --dir_cache . --cache"},
		{"", "\xff\xfev\x00c\x00f\x00 \x001\x00", "--vcf"},
		{"--species a --force", "species b\nfork 1\nfork 2\nforce_overwrite 1\nconfig c",
			"--species a --force_overwrite --fork 1"},
		{"--plugin A", "plugin B,x\nplugin C", "--plugin A --plugin B,x --plugin C"},
		{"-o a in", "output_file b\ninput_file c", "--output a in"},
		{"", "password secret\nvcf 1", "--vcf"},
		{"", "vcf 1\nhgsv 1", "line 2 names no flag"},
		{"", "\nspecies=human", "line 2 has ="},
		{"", "species", "line 1: species needs a value"},
		{"", "individual all", "--individual is not supported"},
	} {
		if err := os.WriteFile("c", []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		_, l := parse(t, "--config c "+c.line)
		err := l.Apply()

		got := strings.TrimPrefix(l.Command(), "origin annotate --config c ")
		matches := got == c.want
		switch {
		case err != nil:
			got = err.Error()
			matches = strings.Contains(got, c.want)
		case len(l.notes) > 0:
			got = l.notes[0].Text
			matches = l.notes[0].Unmet && strings.Contains(got, c.want)
		}

		if !matches {
			t.Errorf("%q with the file %q: got %q, want %q", c.line, c.file, got, c.want)
		}
	}
}

func TestCommandKeepsNoSecret(t *testing.T) {
	for _, c := range []struct {
		args []string
		want string
	}{
		{strings.Fields("--passw s -pass=s -u s --dsn s --id s --input_d=s --vcf"), "--vcf"},
		{[]string{"--custom", "format=vcf,file=https://me:s@host/a.gz?a=1,2&sig=s"},
			"--custom 'format=vcf,file=https://xxxxx@host/a.gz?xxxxx'"},
		{[]string{"--plugin", "P,Password=s,x=1"}, "--plugin P,Password=xxxxx,x=1"},
		{[]string{"-o", "/home/Smith, John/out.vcf", "Smith=1/in.vcf"}, "--output out.vcf in.vcf"},
		{[]string{"--custom", "file=Smith/a.bed.gz,type=exact"}, "--custom file=a.bed.gz,type=exact"},
		{[]string{"--plugin", "CADD,/Smith/snv.tsv.gz,indels=x=y/b.gz"}, "--plugin CADD,snv.tsv.gz,indels=b.gz"},
		{[]string{"-e", "--hgvs=false", "it's $(x)"}, `--everything --hgvs=false 'it'\''s $(x)'`},
		{[]string{"-o", "a\n#CHROM\t'\u2028\xff"}, `--output $'a\n#CHROM\t\'\u2028\xff'`},
	} {
		set, l := command()
		if err := set.Parse(Respell(set, c.args)); err != nil {
			t.Fatal(err)
		}
		if err := l.Apply(); err != nil {
			t.Fatal(err)
		}

		if got := strings.TrimPrefix(l.Command(), "origin annotate "); got != c.want {
			t.Errorf("%q: got %s, want %s", c.args, got, c.want)
		}
	}
}

func TestWarningsInTheHeaderNameNoFolder(t *testing.T) {
	_, l := parse(t, "--vcf --custom file=/Smith/a.bed.gz --dir_cache /Smith/vep/")
	if err := l.Apply(); err != nil {
		t.Fatal(err)
	}

	got := l.WithoutFolders([]string{"/Smith/a.bed.gz has no index, and /Smith/vep no cache of A/C"})
	if want := "a.bed.gz has no index, and vep no cache of A/C"; got[0] != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Whatever a file of --config has, the recorded command is one line of text.
func FuzzConfig(f *testing.F) {
	f.Add("plugin A,\"b c\"\r\nspecies '\x00\xff\ncache 1\n-\n\"")

	f.Fuzz(func(t *testing.T, text string) {
		_, l := command()
		_ = l.configure(text) // the lines before an error count

		if got := l.record(); !utf8.ValidString(got) || slices.ContainsFunc([]rune(got), unicode.IsControl) {
			t.Errorf("%q: got the command %q, want one line of text", text, got)
		}
	})
}
