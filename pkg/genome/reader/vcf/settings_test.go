package vcf_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/reader/vcf"
)

func TestEveryFieldOfTheSettings(t *testing.T) {
	const text = `{"collections": [{"id": "a", "description": "b", "species": "c", "assembly": "d",
		"filename_template": "e", "chromosomes": [1, "X"], "source_name": "f", "source_url": "g", "source_version": 3,
		"created": "4", "updated": 5.0, "%s_prefix": "h:", "population_prefix": "i:", "populations": {"6": "EUR"},
		"sample_populations": {"A": ["EUR"]}, "ref_freq_index": 7, %q: 1, "type": "local", "tmpdir": "x",
		"track_name": "x", "population_display_group": {}, "use_vcf_consequences": 1, "use_seq_region_synonyms": 1}]}`

	for flag, prefix := range map[string]string{
		"is_remapped": "sample", "strict_name_match": "individual", "use_as_source": "sample",
	} {
		want := vcf.Settings{
			ID: "a", Description: "b", Species: "c", Assembly: "d", FilenameTemplate: "e",
			Chromosomes: []string{"1", "X"}, SourceName: "f", SourceURL: "g", SourceVersion: "3",
			Created: 4, Updated: 5, SamplePrefix: "h:", PopulationPrefix: "i:", RefIndex: 7, HasRefIndex: true,
			Populations:       map[string]string{"6": "i:EUR"},
			InfoPopulations:   []vcf.InfoPopulation{{Name: "i:EUR", Suffix: "_EUR"}},
			SamplePopulations: map[string][]string{"A": {"EUR"}},
			IsRemapped:        flag == "is_remapped",
			StrictNameMatch:   flag == "strict_name_match",
			UseAsSource:       flag == "use_as_source",
		}

		got, err := vcf.ParseSettings(fmt.Appendf(nil, text, prefix, flag))
		if err != nil || !reflect.DeepEqual(got, []vcf.Settings{want}) {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	}
}

func TestPopulationsOfASampleWithOrWithoutItsPrefix(t *testing.T) {
	c := vcf.Collection{SamplePrefix: "s:", PopulationPrefix: "p:",
		SamplePopulations: map[string][]string{"s:A": {"CEU", "EUR"}, "A": {"AFR"}, "B": {"SAS"}}}

	for sample, want := range map[string][]string{"A": {"p:CEU", "p:EUR"}, "B": {"p:SAS"}, "C": nil} {
		if got := c.PopulationsOf(sample); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", sample, got, want)
		}
	}
}

// reopen replaces the settings and the records that [write] has written, and opens them.
func reopen(t *testing.T, name, text, records string) vcf.Collections {
	t.Helper()

	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	columns := tabix.Columns{Sequence: 1, Start: 2, VCF: true}
	if err := tabix.Write(filepath.Join(filepath.Dir(name), "c1.vcf.gz"), []byte(header+records), columns); err != nil {
		t.Fatal(err)
	}

	all, err := vcf.Open(name)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { all.Close() })

	return all
}

func TestVersionFollowsSettingsAndFiles(t *testing.T) {
	name := write(t, settings)
	version := func(text, records string) string { return reopen(t, name, text, records+"\n").Version() }
	first := version(settings, record)

	if version(settings, record) != first {
		t.Error("the same files have another version")
	}

	if version(strings.Replace(settings, "p:", "q:", 1), record) == first {
		t.Error("other settings have the same version")
	}

	if version(settings, record+"\n"+record) == first {
		t.Error("other records have the same version")
	}
}

func TestChromosomesWithOrWithoutChr(t *testing.T) {
	all := reopen(t, write(t, settings), settings, record+"\n"+strings.Replace(record, "chr1", "2", 1)+"\n")

	for names, want := range map[string]string{"1": "chr1", "chr1": "chr1", "chr2": "2", "3 2 1": "2", "3": ""} {
		if file, got := all[0].File(strings.Fields(names)...); got != want || (file == nil) != (want == "") {
			t.Errorf("%s: got %q, want %q", names, got, want)
		}
	}
}
