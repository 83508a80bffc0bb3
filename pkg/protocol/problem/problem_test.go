package problem

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Operators' queries and alerts name these codes and severities.
func TestEachCodeHasItsSeverity(t *testing.T) {
	want := map[Code]Severity{}
	for severity, codes := range map[Severity]string{
		"failing": `certificate_expired no_node_has_origin only_upstream_down leader_away requests_fail
			class_lost_everywhere`,
		"degraded": `node_alone region_down node_down node_foreign link_fails origin_down origin_foreign
			origin_rate_limited origin_without_data origin_without_catalogue upstream_down
			certificate_missing node_without_origin class_lost origin_lost_class entrance_closed
			entrance_foreign upstream_slow upstream_quota_low mirror_disk_fails site_denies
			clients_unlocated region_paused region_held node_paused node_held requests_failed origin_slow
			origin_has_sample origin_other_assembly origin_other_key pull_fails origin_behind replica_unused
			origins_differ regions_differ memcached_down disk_fails disk_full disk_drops_writes hostname_fails
			region_files_rejected revision_refused revision_untrusted region_removed reload_failed
			keys_unreadable state_unsaved admin_token_missing`,
		"note": `certificate_not_renewed certificate_damaged entrance_unproven origin_other_limits
			data_unpublished restart_needed setting_doubtful key_rotation_unfinished
			region_files_not_applied region_map_differs file_too_large geoip_missing geoip_outdated
			geoip_update_fails geoip_without_cities`,
	} {
		for code := range strings.FieldsSeq(codes) {
			want[Code(code)] = severity
		}
	}

	declared := declaredCodes(t)
	for _, code := range declared {
		if got := New(code, "", "").Severity; got == "" || got != want[code] {
			t.Errorf("%s has the severity %q, want %q", code, got, want[code])
		}
	}
	if len(declared) != len(want) || len(Codes()) != len(want) {
		t.Errorf("%d codes are declared and %d are ranked, want %d", len(declared), len(Codes()), len(want))
	}
}

// declaredCodes returns the constants of codes.go.
func declaredCodes(t *testing.T) (codes []Code) {
	file, err := parser.ParseFile(token.NewFileSet(), "codes.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}

	for node := range ast.Preorder(file) {
		if spec, isValue := node.(*ast.ValueSpec); isValue && fmt.Sprint(spec.Type) == "Code" {
			text, _ := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
			codes = append(codes, Code(text))
		}
	}
	return codes
}

func TestTheWorstComesFirst(t *testing.T) {
	want := []Problem{
		New(CertificateExpired, "", "a"),
		New(NoNodeHasOrigin, "", "b"),
		{Code: "of_a_later_version", Severity: Failing, Text: "c"},
		New(RegionDown, "", "d"),
		New(MemcachedDown, "", "e"),
		New(GeoIPMissing, "", "f"),
	}

	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, Compare)
	if !slices.EqualFunc(got, want, Problem.Is) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSentences(t *testing.T) {
	got := Sentences([]Problem{
		New(DiskFull, "", "it is %d%% full", 100).Advise("free space").Of("cache.disk"),
		New(NodeDown, "", "asia-1 is down.").Advise("Start it."),
		New(StateUnsaved, "", "cannot save"),
	})

	want := []string{"cache.disk: it is 100% full; free space", "asia-1 is down. Start it.", "cannot save"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWordsDoNotTellProblemsApart(t *testing.T) {
	p := New(NodeDown, "asia-1", "it is down")
	for other, want := range map[*Problem]bool{
		new(New(NodeDown, "asia-1", "it is silent")): true,
		new(New(NodeDown, "asia-2", "it is down")):   false,
		new(New(NodeHeld, "asia-1", "it is down")):   false,
	} {
		if got := p.Is(*other); got != want {
			t.Errorf("%#v: got %t, want %t", other, got, want)
		}
	}
}
