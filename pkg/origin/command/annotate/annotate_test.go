package annotate

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin/command/vepflags"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

func TestFormatOfTheOutput(t *testing.T) {
	for _, c := range []struct {
		output, flag string
		want         outputFormat // the zero value for an error
	}{
		{"-", "", outputFormat{apispec.VCF, false, false}},
		{"/dev/stdout", "", outputFormat{apispec.VCF, false, false}},
		{"/dev/shm/a.tsv", "", outputFormat{apispec.TSV, false, false}},
		{"A.GVCF.BGZ", "", outputFormat{apispec.VCF, true, false}},
		{"a.jsonl", "", outputFormat{apispec.NDJSON, false, false}},
		{"a.vcf.gz", "tsv", outputFormat{apispec.TSV, true, false}},
		{"-", "ndjson.gz", outputFormat{apispec.NDJSON, true, false}},
		{"A.XLSX", "appended", outputFormat{apispec.TSV, false, true}},
		{"-", "xlsx", outputFormat{apispec.TSV, false, true}},
		{"a.vcf", "bcf", outputFormat{}},
		{"a.txt", "", outputFormat{}},
	} {
		if got, err := formatOf(c.output, c.flag); got != c.want || (err != nil) != (c.want == outputFormat{}) {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
}

// Without an option that names a table of scores, all tables are used.
func TestQuery(t *testing.T) {
	flag := func(name string) apispec.Param {
		return apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.Boolean}
	}
	columns := apispec.Param{Name: "dbNSFP", In: apispec.InQuery, Type: apispec.String}

	for _, c := range []struct {
		args   string
		tables []apispec.Param
		want   string
		strict bool
	}{
		{"--hgvs --distance 5 --pick=false", nil, "distance=5&hgvs=1", false},
		{"--strict", []apispec.Param{flag("CADD"), flag("REVEL")}, "CADD=1&REVEL=1&strict=1", true},
		{"--option CADD --option strict=0", []apispec.Param{flag("CADD"), flag("REVEL")}, "CADD=1&strict=0", false},
		{"--option dbNSFP=ALL", []apispec.Param{flag("CADD"), columns}, "dbNSFP=ALL", false},
		{"", []apispec.Param{columns}, "--scores: choose the columns of dbNSFP", false},
		{"--option CADD", nil, "--option CADD is neither", false},
	} {
		var o requestOptions
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		o.add(flags)
		if err := flags.Parse(strings.Fields(c.args)); err != nil {
			t.Fatal(err)
		}

		served := apispec.Endpoint{ID: "vep_region_post", Params: append(c.tables, o.declared...)}
		query, err := o.query([]ensembl.Module{{Endpoints: []ensembl.Endpoint{{Spec: served}}}})
		matches := query.Encode() == c.want || (err != nil && strings.HasPrefix(err.Error(), c.want))
		if !matches || o.strict() != c.strict {
			t.Errorf("%s: %s, %v, strict %v", c.args, query.Encode(), err, o.strict())
		}
	}
}

func TestFlagsThatAreRefused(t *testing.T) {
	for _, c := range []struct {
		db, dsn string
		size    int64
		want    string
	}{
		{"", "", 1, "the genome is missing"}, {"a", "b", 1, "exclude each other"}, {"a", "", 0, "--max-sv-size 0"},
		{"a", "", -2, "--max-sv-size -2"},
	} {
		cfg := config{maxSVSize: c.size}
		cfg.source.DB, cfg.source.Server.DSN = c.db, c.dsn
		if err := cfg.check(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// A device is written in place, and not replaced by a file.
func TestOutputToADevice(t *testing.T) {
	link := filepath.Join(t.TempDir(), "out.vcf")
	if err := os.Symlink(os.DevNull, link); err != nil {
		t.Fatal(err)
	}

	out, err := (&config{output: link, vepLine: vepflags.Declare(new(pflag.FlagSet))}).createOutput(outputFormat{}, &input{})
	if err != nil {
		t.Fatal(err)
	}
	defer out.discard()
	if out.target != "" {
		t.Fatalf("the output would replace %s", out.target)
	}

	_, err = out.Write([]byte("x"))
	if err := errors.Join(err, out.commit()); err != nil {
		t.Error(err)
	}
	if _, err := out.Write([]byte("x")); !errors.Is(err, fs.ErrClosed) || strings.Contains(err.Error(), link) {
		t.Errorf("writing after the end: %v", err)
	}
}

func TestSummaryShowsTheFirstExamples(t *testing.T) {
	var text strings.Builder
	r := newSummary(&text, &input{}, true)
	r.reword = func(message string) string { return message }

	long := strings.Repeat("a", 100) + "b" + strings.Repeat("c", 200)
	for _, n := range []ensembl.Notice{{Line: 9, Message: "late"}, {Line: 5, Message: long}, {Line: 7, Message: long[1:]},
		{Line: 0, Message: "first"}} {
		r.note(n)
	}
	r.printCode(failedCode)

	want := fmt.Sprintf("\nerror: 3 lines\n  header: first\n  line 5: %s\n  line 7: %s\n",
		strings.Replace(long, "b", "…", 1), long[1:])
	if text.String() != want {
		t.Errorf("got %s\nwant %s", &text, want)
	}
	if err := newSummary(&text, &input{}, true).checkSuccess(true, ""); err != nil {
		t.Errorf("an empty input fails: %v", err)
	}
}

func TestProgressLine(t *testing.T) {
	file := filepath.Join(t.TempDir(), "in.vcf")
	err := os.WriteFile(file, make([]byte, 100), 0o600)
	info, otherErr := os.Stat(file)
	if err := errors.Join(err, otherErr); err != nil {
		t.Fatal(err)
	}

	r := &summary{in: &input{}}
	if got, want := r.progressLine(50, 10*time.Second), "50 lines  5 a second"; got != want {
		t.Errorf("from a pipe: %q, want %q", got, want)
	}

	r.in.info = info
	r.in.done.Store(25)
	if got := r.progressLine(50, 10*time.Second); !strings.HasPrefix(got, " 25 %  50 lines  5 a second  30") {
		t.Errorf("from a file: %q", got)
	}
}
