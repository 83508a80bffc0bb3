package vep_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

func postForTable(h http.Handler, query, text string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodPost, "/vep/homo_sapiens/region?"+query, strings.NewReader(text))
	r.Header.Set("Content-Type", "text/plain")
	r.Header.Set("Accept", apispec.TSV)

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func reportOn(t *testing.T, h http.Handler, query, text string) (report input.Report) {
	t.Helper()

	w := postForTable(h, query, asOneList+text)
	if err := json.Unmarshal([]byte(w.Header().Get(header.Verdict)), &report); err != nil {
		t.Fatalf("%v: %d %s", err, w.Code, w.Body)
	}
	return report
}

func TestReportOnAlleles(t *testing.T) {
	type part = input.PartReport
	const otherLength = "##contig=<ID=7,length=70>\n"
	h := handlerOf(t, vep.Module(), smallChained)
	n := strings.Repeat

	for _, c := range []struct {
		name, query, text string
		want              input.Report
	}{
		{name: "only an ID", text: "rs1\n"},
		{name: "a slip", text: n(fitsLine, 1999) + swappedLine,
			want: input.Report{Chromosomes: part{Compared: 2000, Misfits: 1, Swapped: 1}}},
		{name: "another assembly", text: n(foreignLine, 2) + swappedLine + fitsLine, want: input.Report{
			Chromosomes: part{Compared: 4, Misfits: 3, Swapped: 1, Doubt: "strong", OtherAssembly: true}}},
		{name: "a GWAS list", text: n(swappedLine, 30) + n(fitsLine, 9), want: input.Report{
			Chromosomes: part{Compared: 39, Misfits: 30, Swapped: 30, Doubt: "weak", Cause: "swapped"}}},
		{name: "in either order", query: "either_order=1", text: n(swappedLine, 30),
			want: input.Report{Chromosomes: part{Compared: 30}}},
		{name: "counted from 0", text: n("7 14 . C A\n", 5), want: input.Report{
			Chromosomes: part{Compared: 5, Misfits: 5, Doubt: "strong", Cause: "from_zero"}}},
		{name: "a header", text: staleHeader + fitsLine, want: input.Report{
			Chromosomes: part{Compared: 1, Doubt: "strong", Cause: "header", OtherAssembly: true}}},
		{name: "a header above an ID", text: staleHeader + "rs1\n"},
		{name: "a header above the mitochondrion", text: staleHeader + "MT 1 . G A\n",
			want: input.Report{Mitochondrion: part{Compared: 1}, WithoutKnown: []string{"MT"}}},
		{name: "a length without alleles", text: otherLength + "7 14 . N <DEL> . . END=20\n", want: input.Report{
			Chromosomes: part{Doubt: "weak", Cause: "header", OtherAssembly: true}}},
		{name: "a length that alleles outweigh", text: otherLength + fitsLine,
			want: input.Report{Chromosomes: part{Compared: 1}}},

		// The genome has known variants only on chromosome 7.
		{name: "the mitochondrion", text: n(fitsLine, 50) + n("MT 1 . T A\n", 2), want: input.Report{
			Chromosomes:   part{Compared: 50},
			Mitochondrion: part{Compared: 2, Misfits: 2, Doubt: "strong", OtherAssembly: true},
			WithoutKnown:  []string{"MT"}}},
	} {
		if got := reportOn(t, h, c.query, c.text); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestReportOnCounting(t *testing.T) {
	type vote = input.VoteReport
	const fromOne, fromZero, twice = "7:15:C:A\n", "7:15:T:A\n", "7:13:G:A\n"
	h := handlerOf(t, vep.Module(), smallChained)
	n := strings.Repeat

	for _, c := range []struct {
		name, text string
		want       *vote
	}{
		{"no colons", fitsLine, nil},
		{"a stated counting", "##counts-from=1\n" + twice, nil},
		{"as written", fromOne + twice, &vote{From: "1", Votes: 1, Voters: 1}},
		{"a long list from 0", n(fromZero, 20), &vote{From: "0", Votes: 20, Voters: 20}},
		{"a short list from 0", n(fromZero, 19), &vote{From: "0", Votes: 19, Voters: 19, Unclear: "few"}},
		{"two lists", n(fromZero+fromOne, 20), &vote{From: "unknown", Votes: 20, Voters: 40, Unclear: "split"}},
		{"no vote", twice, &vote{From: "unknown", Unclear: "open"}},
		{"chr has a convention", "chr" + twice, &vote{From: "unknown"}},
		{"chr does not place others", "chr" + fromOne + twice, &vote{From: "1", Votes: 1, Voters: 1, Unclear: "open"}},
	} {
		if got := reportOn(t, h, "", c.text).Plain; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestOnlyTheWholeListGetsAReport(t *testing.T) {
	h := handlerOf(t, vep.Module(), smallChained)

	for _, head := range []string{"", "##assembly-verdict=none\n"} {
		if got := postForTable(h, "", head+fitsLine).Header().Get(header.Verdict); got != "" {
			t.Errorf("below %q, the verdict is %s", head, got)
		}
	}
}

// A visitor of the page cannot add or drop a parameter.
func TestRemediesOnThePageNameNoParameter(t *testing.T) {
	const ofPage, insertion = "##assembly-verdict=none\n", "7 14 . G GC\n"
	h := handlerOf(t, vep.Module(), smallChained)

	for query, line := range map[string]string{"": swappedLine, "either_order=1": insertion} {
		for head, want := range map[string]bool{"": true, ofPage: false} {
			got := postForTable(h, query, head+line).Body.String()
			if strings.Contains(got, "either_order") != want {
				t.Errorf("%q with %q names the parameter: %t, in %s", head+line, query, !want, got)
			}
		}
	}
}
