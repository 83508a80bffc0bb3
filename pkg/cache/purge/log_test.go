package purge_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/purge"
)

func tags(list ...string) purge.Request     { return purge.Request{Tags: list} }
func urls(list ...string) purge.Request     { return purge.Request{URLs: list} }
func prefixes(list ...string) purge.Request { return purge.Request{Prefixes: list} }

func manyTags(n int) (r purge.Request) {
	for i := range n {
		r.Tags = append(r.Tags, fmt.Sprint("id:", i))
	}
	return r
}

func expect(t *testing.T, n *purge.Network, stamp purge.Stamp, tag string, want purge.Verdict) {
	t.Helper()
	if got := n.Log().Check(stamp, purge.Subject{Tags: []string{tag}}); got != want {
		t.Errorf("tag %s with stamp %q: verdict %d, want %d", tag, stamp, got, want)
	}
}

func TestValidate(t *testing.T) {
	for want, r := range map[string]purge.Request{
		"<nil>":                     urls("/a?b#c", "HTTPS://example.org"),
		"nothing to purge":          {Soft: true},
		"all: cannot be combined":   {All: true, Tags: []string{"a"}},
		"tags[1]: the tag is empty": tags("a", " "),
		"a comma or a space":        tags("a,b"),
		"control character":         tags("a\nb"),
		"the limit is 1024":         tags(strings.Repeat("a", 1025)),
		"limit of 50000":            tags(make([]string, purge.MaxItems+1)...),
		"limit of 2097152":          tags(slices.Repeat([]string{strings.Repeat("a", 1000)}, 3000)...),
		`"ftp://a/b" is not a URL`:  urls("ftp://a/b"),
		`"a.org/b" is not a URL`:    urls("a.org/b"),
		"not the start of a path":   prefixes("/lookup/*"),
	} {
		if got := fmt.Sprint(r.Validate()); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWhatAPurgeMatches(t *testing.T) {
	get := purge.Subject{Target: "/lookup/id/G%31?b=x+y&a=1", Header: http.Header{
		"Cache-Tag": {"lookup,id:G1.5, species:mouse"}, "Surrogate-Key": {"one\ttwo", "three"}}}
	batch := purge.Subject{Target: "/lookup/id", Body: []byte(`{"expand":1e999,"ids":["G1","g2"]}`)}
	for _, c := range []struct {
		request    purge.Request
		get, batch bool
	}{
		{purge.Request{All: true}, true, true},
		{tags("two"), true, false},
		{tags("three"), true, false},
		{tags("look", "LOOKUP", "id:G"), false, false},
		{tags("id:G1"), true, true},
		{tags("id:G2"), false, true},
		{tags("species:rat"), false, true},
		{urls("/lookup/id/G1?a=1;b=x%20y"), true, true},
		{urls("/lookup/id/G1"), false, true},
		{urls("/lookup/id/G3"), false, false},
		{prefixes("/lookup/id/G"), true, true},
		{prefixes("/lookup/id/%47"), true, true},
		{prefixes("/lookup/id/G12", "/id"), false, false},
	} {
		n := purge.New(purge.Config{})
		n.Purge(t.Context(), c.request)
		if a, b := n.Log().Check("", get), n.Log().Check("", batch); (a == purge.Hard) != c.get ||
			(b == purge.Hard) != c.batch {
			t.Errorf("%+v: GET has verdict %d, the batch %d", c.request, a, b)
		}
	}
}

func TestEachSelectorOfAResponseCounts(t *testing.T) {
	all := []string{"first", "middle", "last"}

	for _, tag := range all {
		for soft, want := range map[bool]purge.Verdict{false: purge.Hard, true: purge.Soft} {
			n := purge.New(purge.Config{})
			n.Purge(t.Context(), purge.Request{Tags: []string{tag}, Soft: soft})

			if got := n.Log().Check("", purge.Subject{Tags: all}); got != want {
				t.Errorf("%s: verdict %d, want %d", tag, got, want)
			}
		}
	}
}

func TestLogIsBounded(t *testing.T) {
	n := purge.New(purge.Config{Log: purge.NewLog(purge.LogConfig{Bytes: 2000})})
	var stamps []purge.Stamp
	for i := range 100 {
		n.Purge(t.Context(), purge.Request{Tags: []string{fmt.Sprint(i % 7)}, Soft: i == 99})
		stamps = append(stamps, n.Log().Position().Stamp())
	}
	if size := n.Log().Stats().Bytes; size > 2000 {
		t.Errorf("the log has %d bytes", size)
	}
	expect(t, n, stamps[50], "other", purge.Hard)
	expect(t, n, "unknown", "other", purge.Hard)
	expect(t, n, stamps[90], "other", purge.Valid)
	expect(t, n, stamps[90], "1", purge.Hard) // a later soft purge does not weaken a hard one
	expect(t, n, stamps[98], "1", purge.Soft)
	expect(t, n, stamps[99], "1", purge.Valid)
}

func FuzzPurgeMatchesItsOwnText(f *testing.F) {
	f.Add("/a%2Fb?c=d;e")
	f.Add("id:a.1")
	f.Fuzz(func(t *testing.T, text string) {
		subject := purge.Subject{Target: text, Body: []byte(text), Header: http.Header{"Cache-Tag": {"x, " + text}}}
		for _, r := range []purge.Request{tags(text), urls(text), prefixes(text)} {
			if n := purge.New(purge.Config{}); r.Validate() == nil {
				if n.Purge(t.Context(), r); n.Log().Check("", subject) != purge.Hard {
					t.Errorf("%+v does not match", r)
				}
			}
		}
	})
}

func BenchmarkCheckOlderResponse(b *testing.B) {
	n := purge.New(purge.Config{})
	n.Purge(b.Context(), manyTags(purge.MaxItems))
	subject := purge.Subject{Target: "/lookup/id/ENSG00000157764", Tags: []string{"lookup", "id:ENSG00000157764"},
		Header: http.Header{"Cache-Tag": {"species:homo_sapiens, release:115, lookup, id:ENSG00000157764"}}}
	for b.Loop() {
		n.Log().Check("", subject)
	}
}
