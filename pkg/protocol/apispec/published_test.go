package apispec

import "testing"

func TestParsePull(t *testing.T) {
	for field, want := range map[string]Pull{
		"serial=7, done=10, total=30, failing=?0":         {Serial: 7, Done: 10, Total: 30},
		"serial=0, done=0, total=0, failing=?1, later=12": {Failing: true},
		"serial=7, done=-1, total=30, failing=?0":         {},
		"serial=7": {},
		"":         {},
	} {
		got, ok := ParsePull(field)
		if got != want || ok != (want != Pull{}) {
			t.Errorf("%q: %+v, %v", field, got, ok)
		}
	}
}

func FuzzParsePull(f *testing.F) {
	f.Add(Pull{Serial: 3, Done: 1 << 40, Total: 1 << 41, Failing: true}.Field())

	f.Fuzz(func(t *testing.T, field string) {
		p, _ := ParsePull(field)

		again, ok := ParsePull(p.Field())
		if !ok || again != p {
			t.Errorf("%q is %+v, and then %+v", field, p, again)
		}
	})
}
