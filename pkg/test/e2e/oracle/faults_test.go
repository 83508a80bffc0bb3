package oracle

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fault changes the responses to some requests.
type fault struct {
	name             string
	target           string // a part of the URL
	pattern, replace string
	caughtAs         string // the start of a kind of failure
}

var faults = []fault{
	{"a stop is MODERATE", "/region", `(\["stop_gained"\],"impact":)"HIGH"`, `$1"MODERATE"`, "impact: below HIGH"},
	{"a frameshift is LOW", "/region", `(\["frameshift_variant"\],"impact":)"HIGH"`, `$1"LOW"`, "impact: below HIGH"},
	{"a deletion is named as a duplication", "/region", `del"`, `dup"`, "names: another sequence"},
	{"a g. name is some bases off", "recoder", `(:g\.\d+)[1-9]del"`, `${1}0del"`, "names: another sequence"},
	{"names are missing", "/region", `"hgvsc":`, `"other":`, "names: missing"},
	{"names are read on the wrong strand", "/hgvs", `"strand":-1`, `"strand":1`, "names: the server reads another"},
	{"protein names depend on an option", "minimal=1", `"hgvsp":`, `"other":`, "spellings: hgvsp"},
	{"the minus strand has no known variants", "/region", `("strand":-1,[^[]*)"colocated_variants"`, `$1"other"`,
		"spellings: known variants"},
	{"deletions have no frequency", "/region", `"frequencies":\{"-"`, `"frequencies":{"N"`, "spellings: frequency"},
	{"an impact depends on an option", "minimal=1", `"impact":"MODIFIER"`, `"impact":"LOW"`, "one impact: another"},
	{"a score belongs to another allele", "/region", `"table_score":`, `"table_score":1`, "spellings: score"},
}

// codingFaults are caught by the records at borders.
var codingFaults = []fault{
	{"a lost stop is hidden", "", `"stop_lost"`, `"coding_sequence_variant"`, "terms: stop_lost is missing"},
	{"a lost start is hidden", "", `"start_lost"`, `"coding_sequence_variant"`, "terms: start_lost is missing"},
	{"a gained stop is hidden", "", `"stop_gained"`, `"coding_sequence_variant"`, "terms: stop_gained is missing"},
	{"a frameshift is hidden", "", `"frameshift_variant"`, `"other"`, "terms: frameshift_variant is missing"},
	{"a missense change is hidden", "", `"missense_variant"`, `"other"`, "terms: missense_variant is missing"},
	{"a synonymous change is hidden", "", `"synonymous_variant"`, `"other"`, "terms: synonymous_variant is missing"},
	{"a retained stop is hidden", "", `"stop_retained_variant"`, `"other"`, "terms: stop_retained_variant is missing"},
	{"a deletion adds", "", `"inframe_deletion"`, `"inframe_insertion"`, "terms: inframe_insertion is false"},
	{"an insertion removes", "", `"inframe_insertion"`, `"inframe_deletion"`, "terms: inframe_insertion is missing"},
	{"a lost start stays", "", `\["start_lost"`, `$0,"start_retained_variant"`, "terms: start_retained_variant"},
	{"a missense change gains a stop", "", `\["missense_variant"`, `$0,"stop_gained"`, "terms: stop_gained is false"},
	{"a stop codon is an intron", "", `\["stop_lost"`, `$0,"intron_variant"`, "terms: no intron is near"},
	{"protein names are missing", "", `"hgvsp":`, `"other":`, "protein names: missing"},
	{"a new residue is another", "", `(:p\.\w{3}\d+)(Ser|Leu|Arg)"`, `${1}Trp"`, "protein names: another protein"},
	{"a new frame is too long", "", `fsTer(\d)`, `fsTer1$1`, "protein names: another protein"},
	{"an extension keeps its stop", "", `"stop_lost"`, `"frameshift_variant"`, "name and terms: as p.Ter"},
	{"a stop is inserted", "", `(:p\.\w{3}\d+)Ter"`, `${1}delinsTer"`, "protein names: a change that begins"},
}

// strandFault is caught by the mirrored genome.
var strandFault = fault{"one strand is milder", "", `"impact":"HIGH"`, `"impact":"LOW"`, "one impact: the mirrored"}

// plantedIn returns a handler that has the fault.
func (f fault) plantedIn(handler http.Handler) http.Handler {
	pattern := regexp.MustCompile(f.pattern)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.String(), f.target) {
			handler.ServeHTTP(w, r)
			return
		}

		response := httptest.NewRecorder()
		handler.ServeHTTP(response, r)
		w.WriteHeader(response.Code)
		w.Write(pattern.ReplaceAll(response.Body.Bytes(), []byte(f.replace)))
	})
}

// plantFaults requires that the properties fail for each fault.
func (r *round) plantFaults(t *testing.T) {
	const leastAlleles, leastRecords = 1500, 750

	if len(r.alleles) >= leastAlleles {
		for _, f := range faults {
			requireCaught(t, f, r.with(f).run, r.alleles)
		}
	}
	if len(r.records) >= leastRecords {
		for _, f := range codingFaults {
			requireCaught(t, f, r.with(f).runRecords, r.records)
		}
		if r.mirror.database != nil {
			requireCaught(t, strandFault, r.with(strandFault).runRecords, r.records)
		}
	}
}

// with returns a round whose servers have a fault.
func (r *round) with(f fault) *round {
	faulty := *r
	faulty.generator = newGenerator(r.genome, *seed, 0) // leaves the round's own sequence alone
	faulty.servers = nil
	for _, s := range r.servers {
		faulty.servers = append(faulty.servers, server{s.release, f.plantedIn(s.database), f.plantedIn(s.cache)})
	}
	return &faulty
}

// requireCaught checks a few cases at a time, until it finds the fault's kind of failure.
func requireCaught[T any](t *testing.T, f fault, run func(*testing.T, *report, []T), cases []T) {
	found := newReport()
	for some := range slices.Chunk(cases, 20) {
		run(t, found, some)
		for failure := range found.failures {
			if strings.HasPrefix(failure, f.caughtAs) {
				return
			}
		}
	}
	t.Errorf("a planted fault is not caught: %s", f.name)
}
