package all_test

import (
	"net/http"
	"regexp"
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

	const bases = "\nAAAAAAAAAAAA\n"
	const genome = ">1" + bases + ">2" + bases + ">MT" + bases + ">KI270728.1" + bases

	dir := t.TempDir()
	config := load.GenomeConfig{DB: dir + "/data/", Species: species, Assembly: "Lab1", Release: 115,
		Annotation: savedAs(t, dir, "genes.gtf", gtf), FASTA: savedAs(t, dir, "genome.fa", genome),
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
		species, variants      string
		upstream               http.Handler
		sequence, allele, want string
	}{
		"none are loaded":         {"homo_sapiens", "", nil, "1", "C", null},
		"Ensembl has none":        {"gorilla_gorilla", "", nil, "1", "C", absent},
		"a lab's own species":     {"avis_ficta", "", nil, "1", "C", absent},
		"novel":                   {"homo_sapiens", cohort, nil, "1", "C", absent},
		"outage":                  {"homo_sapiens", "", down, "1", "C", null},
		"outage beside a cohort":  {"homo_sapiens", cohort, down, "1", "C", null},
		"in the cohort, and down": {"homo_sapiens", cohort, down, "1", "G", listed},

		"a chromosome without a file":    {"homo_sapiens", cohort, nil, "2", "C", null},
		"a mitochondrion without a file": {"homo_sapiens", cohort, nil, "MT", "C", null},
		"a scaffold without a file":      {"homo_sapiens", cohort, nil, "KI270728.1", "C", absent},
		"no file, and Ensembl has none":  {"gorilla_gorilla", cohort, nil, "2", "C", absent},
		"no file of a lab's own species": {"avis_ficta", cohort, nil, "2", "C", absent},
	} {
		h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: untagged(t, c.species, c.variants),
			Upstream: c.upstream})

		target, line := "/vep/"+c.species+"/region", c.sequence+" 5 . A "+c.allele
		questions := []question{getJSON(target + "/" + c.sequence + ":5/" + c.allele),
			postJSON(target, `{"variants":["`+line+`"]}`)}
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

func TestKnownVariantsCanBeLeftOut(t *testing.T) {
	const target, line = "/vep/homo_sapiens/region", "1 5 . A G"
	down := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })

	for _, variants := range []string{"", vcfHeader + "1\t5\tlab1\tA\tG\t.\t.\tAF=0.25\n"} {
		genome := untagged(t, "homo_sapiens", variants)
		alone := newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome})
		inOutage := newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome, Upstream: down})

		table := postLines(target+"?known_variants=0", line+"\n")
		table.header["Accept"] = apispec.TSV

		for _, q := range []question{
			getJSON(target + "/1:5/G?known_variants=0"),
			getJSON(target + "/MT:5/G?known_variants=0"),
			postJSON(target, `{"known_variants":false,"variants":["`+line+`"]}`),
			postLines(target+"?known_variants=0", line+"\n"),
			table,
		} {
			for _, h := range []http.Handler{alone, inOutage} {
				w := q.ask(h)
				if body := w.Body.String(); !strings.Contains(body, "_variant") || ofKnownVariants.MatchString(body) {
					t.Errorf("%s gives %d %.900s, want consequences alone", q, w.Code, body)
				}
			}

			if missing := q.ask(alone).Header().Get(header.Missing); strings.Contains(missing, "variation") {
				t.Errorf("%s lacks %q, want no lack of what was not asked for", q, missing)
			}
		}
	}
}

var ofKnownVariants = regexp.MustCompile(`colocated_variants|lab1|cohort|CLIN_SIG`)

func TestStrictKeepsTheWarningOfMissingData(t *testing.T) {
	genome := untagged(t, "homo_sapiens", "")
	h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome, NoForward: []string{"vep", "variant_recoder"},
		Upstream: newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome})})

	for q, ask := range map[string]func(query string) question{
		"GET":     func(query string) question { return getJSON("/vep/homo_sapiens/region/1:5/C" + query) },
		"stream":  func(query string) question { return postLines("/vep/homo_sapiens/region"+query, "1 5 . A C\n") },
		"recoder": func(query string) question { return getJSON("/variant_recoder/homo_sapiens/1:g.5A%3EC" + query) },
	} {
		lenient, strict := ask("").ask(h).Body.String(), ask("?strict=1").ask(h).Body.String()
		if strict != lenient || !strings.Contains(strict, "data_missing") {
			t.Errorf("%s: strict=1 gives %.600s\nwant data_missing, as in %.600s", q, strict, lenient)
		}
	}

	if w := getJSON("/vep/homo_sapiens/region/1:5/C?strict=1&pick_order=rank").ask(h); w.Code != http.StatusBadRequest {
		t.Errorf("another warning gives %d %.300s, want 400", w.Code, w.Body)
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
			postJSON(target+"?either_order=1&strict=1", `{"variants":["1 5 . C A"]}`),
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
