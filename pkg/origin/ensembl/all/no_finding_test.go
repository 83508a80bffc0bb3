package all_test

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
)

// untagged loads one gene without any tags, whose ID has the form of a mouse's.
func untagged(t *testing.T, species, variants string) *genomedb.Registry {
	const gtf = "1\tx\texon\t1\t9\t.\t+\t.\tgene_id \"ENSMUSG00000000001\"; transcript_id \"t\";\n"

	dir := t.TempDir()
	config := load.GenomeConfig{DB: dir + "/data/", Species: species, Assembly: "Lab1", Release: 115,
		Annotation: savedAs(t, dir, "genes.gtf", gtf), FASTA: savedAs(t, dir, "genome.fa", ">1\nAAAAAAAAAAAA\n"),
		Variants: savedAs(t, dir, "cohort.vcf", variants)}

	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return fixture.Open(t, config.DB)
}

func TestNoVariantLooksNovelForLackOfData(t *testing.T) {
	const cohort = vcfHeader + "1\t5\tlab1\tA\tG\t.\t.\t.\n"
	const null, absent, listed = `"colocated_variants":null`, "", `"colocated_variants":[`

	down := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })

	for name, c := range map[string]struct {
		species, variants string
		upstream          http.Handler
		allele, want      string
	}{
		"none are loaded":         {"homo_sapiens", "", nil, "C", null},
		"Ensembl has none":        {"gorilla_gorilla", "", nil, "C", absent},
		"a lab's own species":     {"avis_ficta", "", nil, "C", absent},
		"novel":                   {"homo_sapiens", cohort, nil, "C", absent},
		"outage":                  {"homo_sapiens", "", down, "C", null},
		"outage beside a cohort":  {"homo_sapiens", cohort, down, "C", null},
		"in the cohort, and down": {"homo_sapiens", cohort, down, "G", listed},
	} {
		h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: untagged(t, c.species, c.variants),
			Upstream: c.upstream})

		target, line := "/vep/"+c.species+"/region", "1 5 . A "+c.allele
		questions := []question{getJSON(target + "/1:5/" + c.allele), postJSON(target, `{"variants":["`+line+`"]}`)}
		if c.upstream == nil {
			questions = append(questions, postLines(target, line+"\n"))
		}

		for _, q := range questions {
			w := q.ask(h)
			body := w.Body.String()

			hasField := strings.Contains(body, "colocated_variants")
			if w.Code != http.StatusOK || hasField != (c.want != absent) || !strings.Contains(body, c.want) {
				t.Errorf("%s: %s gives %d %.600s, want %q", name, q, w.Code, body, c.want)
			}
		}
	}
}

// The upstream server would ignore these parameters, so the local data answers if it can.
func TestInputParamsStayLocal(t *testing.T) {
	upstream := newOrigin(t, origin.Config{Modules: quickModules(),
		Genome: untagged(t, "homo_sapiens", vcfHeader+"1\t5\trs1\tA\tC\t.\t.\t.\n")})

	for _, variants := range []string{"", vcfHeader + "1\t6\tlab1\tA\tG\t.\t.\t.\n"} {
		h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: untagged(t, "homo_sapiens", variants),
			Upstream: upstream})
		const target = "/vep/homo_sapiens/region"

		for _, q := range []question{
			postJSON(target+"?either_order=1", `{"variants":["1 5 . C A"]}`),
			postJSON(target, `{"either_order":1,"variants":["1 5 . C A"]}`),
			postJSON(target+"?input_assembly=Lab1", `{"variants":["1 5 . A C"]}`),
		} {
			w := q.ask(h)
			body := w.Body.String()
			if !strings.Contains(body, `"allele_string":"A/C"`) || !strings.Contains(body, `"colocated_variants":null`) {
				t.Errorf("%s gives %d %.600s, want A/C with unknown colocated variants", q, w.Code, body)
			}
		}

		q := postJSON("/vep/mus_musculus/region?either_order=1", `{"variants":["1 5 . C A"]}`)
		if w := q.ask(h); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), "either_order") {
			t.Errorf("%s gives %d %.300s, want an error that names the parameter", q, w.Code, w.Body)
		}
	}
}

func TestFilterWithoutItsTagsIsRefused(t *testing.T) {
	for _, species := range []string{"homo_sapiens", "gorilla_gorilla", "avis_ficta"} {
		h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: untagged(t, species, "")})

		for _, option := range []string{"gencode_basic", "gencode_primary"} {
			for _, q := range []question{
				getJSON("/vep/" + species + "/region/1:5/C?" + option + "=1"),
				getJSON("/variant_recoder/" + species + "/1:g.5A%3EC?" + option + "=1"),
				postLines("/vep/"+species+"/region?"+option+"=1", "1 5 . A C\n"),
			} {
				if w := q.ask(h); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), option) {
					t.Errorf("%s gives %d %.300s, want an error that names the option", q, w.Code, w.Body)
				}
			}
		}
	}
}

func TestBatchIsRefusedOnlyForIDsOfAnotherSpecies(t *testing.T) {
	h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: untagged(t, "my_strain", "")})

	for ids, want := range map[string]string{
		`"ENSMUSG00000000001","ENSMUSG00000000002","other"`:              "",
		`"ENSMUSG00000000001","ENSDARG00000000002","ENSRNOG00000000003"`: "danio_rerio rattus_norvegicus",
	} {
		q := postJSON("/lookup/id", `{"ids":[`+ids+`]}`)
		q.header["Accept"] = apispec.JSON
		w := q.ask(h)

		var named []string
		if refusal := advice.ParseRefusal(w.Header().Get(header.Refusal)); refusal != nil {
			for _, lack := range refusal.Missing {
				named = append(named, lack.Species...)
			}
		}

		if strings.Join(named, " ") != want || (w.Code == http.StatusOK) != (want == "") {
			t.Errorf("%s gives %d and asks for %q, want %q", ids, w.Code, named, want)
		}
	}
}
