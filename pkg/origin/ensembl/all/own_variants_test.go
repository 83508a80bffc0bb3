package all_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/header"
)

const (
	publicVariants = "1\t131\trs3\tA\tC,G\t.\t.\t.\n1\t200\trs6\tG\tT\t.\t.\t.\n"
	labVariants    = "1\t131\tlab1\tA\tC\t.\t.\tAF=0.125\n1\t200\trs6\tG\tT\t.\t.\tAF=0.25\n"
)

func publicServer(t *testing.T) http.Handler {
	return newOrigin(t, origin.Config{Modules: quickModules(), Genome: fromGTF(t, "GRCh38", vcfHeader+publicVariants, "")})
}

// labBeside starts an origin with the records of a lab's VCF file, and an upstream server.
func labBeside(t *testing.T, upstream http.Handler, records string) *site {
	s := &site{Handler: newOrigin(t, origin.Config{Modules: quickModules(), Upstream: upstream,
		Genome: fromGTF(t, "GRCh38", vcfHeader+records, "")})}
	s.SetFallbackRelease("115", "", nil)
	return s
}

// knownIn lists the IDs of each result's known variants, and the frequencies in the lab's cohort.
func knownIn(t *testing.T, w *httptest.ResponseRecorder) string {
	var results []struct {
		Known []struct {
			ID          string
			Frequencies map[string]struct{ Cohort float64 }
		} `json:"colocated_variants"`
	}
	if err := json.Unmarshal(w.Body.Bytes(), &results); err != nil {
		t.Fatalf("status %d, %.300s: %v", w.Code, w.Body, err)
	}

	var all []string
	for _, result := range results {
		var words []string
		for _, k := range result.Known {
			words = append(words, k.ID)
			for allele, f := range k.Frequencies {
				words = append(words, fmt.Sprint(allele, "=", f.Cohort))
			}
		}
		all = append(all, strings.Join(words, " "))
	}
	return strings.Join(all, "; ")
}

func lacksOwnVariants(w *httptest.ResponseRecorder) bool {
	return strings.Contains(w.Header().Get(header.Missing), "local-variants")
}

func TestOwnVariantsBesideAnUpstream(t *testing.T) {
	s := labBeside(t, publicServer(t), labVariants)

	for _, c := range []struct{ request, source, want string }{
		{"/vep/human/region/1:131/C", "upstream", "rs3 lab1 C=0.125"},
		{"/vep/human/region/1:131/G", "upstream", "rs3"},
		{"/vep/human/region/1:131-131:-1/G", "upstream", "rs3 lab1 G=0.125"},
		{"/vep/human/region/1:131/C?known_variants=0", "upstream", ""},
		{"/vep/human/id/rs3", "upstream", "rs3 lab1 C=0.125"},
		{"/vep/human/id/rs3?known_variants=0", "upstream", ""},
		{"/vep/human/hgvs/1:g.200G%3ET", "upstream", "rs6 T=0.25"},
		{`/vep/human/id {"ids":["rs3"],"known_variants":0}`, "upstream", ""},
		{`/vep/human/id {"ids":["lab1","rs3"]}`, "local, upstream", "lab1 C=0.125; rs3 lab1 C=0.125"},
		{`/vep/human/region {"variants":["1 200 . G T","1 100 180 DEL","1 200 . G A","1 131 . A C"]}`, "upstream",
			"rs6 T=0.25; ; ; rs3 lab1 C=0.125"},
	} {
		w := s.expect(t, questionOf(c.request), http.StatusOK, c.source)
		if got := knownIn(t, w); got != c.want || lacksOwnVariants(w) {
			t.Errorf("%s has %q and lacks %q, want %q", c.request, got, w.Header().Get(header.Missing), c.want)
		}
	}

	// An edge must not get the upstream's separate results, which it would store without the lab's variants.
	q := questionOf(`/vep/human/id {"ids":["rs3"]}`)
	q.header[header.Elements] = elements.Part
	if w := q.ask(s); w.Code != http.StatusNoContent {
		t.Errorf("a part of a batch gives %d, want it declined", w.Code)
	}
	q.header[header.Elements] = elements.Whole
	if got := knownIn(t, q.ask(s)); got != "rs3 lab1 C=0.125" {
		t.Errorf("an edge's whole batch has %q, want both sides", got)
	}
}

func TestValidatorCoversOwnVariants(t *testing.T) {
	upstream := publicServer(t)
	before := labBeside(t, upstream, labVariants)
	after := labBeside(t, upstream, strings.Replace(labVariants, "0.125", "0.5", 1))

	q := questionOf("/vep/human/region/1:131/C")
	theirs, merged := q.ask(upstream).Header().Get("Etag"), q.ask(before).Header().Get("Etag")

	for _, c := range []struct {
		name, method, tag string
		server            *site
		want              int
	}{
		{"the same data", "GET", merged, before, http.StatusNotModified},
		{"the same data by HEAD", "HEAD", merged, before, http.StatusNotModified},
		{"the upstream's tag", "GET", theirs, before, http.StatusOK},
		{"a later load", "GET", merged, after, http.StatusOK},
	} {
		q.method, q.header["If-None-Match"] = c.method, c.tag
		if w := q.ask(c.server); w.Code != c.want {
			t.Errorf("%s: got %d, want %d", c.name, w.Code, c.want)
		}
	}
}

func TestUncheckedResultsBesideAnUpstream(t *testing.T) {
	result := func(sequence, alleles string) string {
		return fmt.Sprintf(`{"seq_region_name":%q,"start":131,"end":131,"strand":1,"allele_string":%q}`, sequence, alleles)
	}
	fitting := result("1", "A/C")

	var answer string
	public := publicServer(t)
	s := labBeside(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/vep/") {
			public.ServeHTTP(w, r)
			return
		}

		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "max-age=60")
		fmt.Fprint(w, answer)
	}), labVariants)

	for _, c := range []struct {
		name          string
		results       []string
		gained        int
		lacks, isKept bool
	}{
		{"more results than a batch may have", slices.Repeat([]string{fitting}, 450), 450, false, true},
		{"a sequence that is not loaded", []string{result("MT", "A/C"), fitting}, 1, true, true},
		{"only such a sequence", []string{result("MT", "A/C")}, 0, true, true},
		{"many other reference bases", append(slices.Repeat([]string{result("1", "T/C")}, 50), fitting), 1, true, true},
		{"no list", []string{fitting + strings.Repeat(" ", 5000) + "]"}, 0, true, true},
		{"an answer too long to hold", []string{fitting + strings.Repeat(" ", 64<<20)}, 0, true, true},
		{"a failed merge", []string{fitting, `{"colocated_variants":7,` + fitting[1:]}, 0, true, false},
	} {
		answer = "[" + strings.Join(c.results, ",") + "]"
		w := s.expect(t, questionOf(`/vep/human/region {"variants":["1 131 . A C"]}`), http.StatusOK, "upstream")

		gained, isKept := strings.Count(w.Body.String(), "lab1"), w.Header().Get("Cache-Control") != "no-store"
		if gained != c.gained || lacksOwnVariants(w) != c.lacks || isKept != c.isKept {
			t.Errorf("%s: %d results have lab1, with the header %v; want %d, local-variants %t, storable %t", c.name,
				gained, w.Header(), c.gained, c.lacks, c.isKept)
		}
		if c.gained == 0 && w.Body.String() != answer {
			t.Errorf("%s: got %.300s, want the upstream's answer", c.name, w.Body)
		}
	}
}
