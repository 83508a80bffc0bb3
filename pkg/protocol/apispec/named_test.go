package apispec

import "testing"

func TestNamesOfDatasets(t *testing.T) {
	human := func(assembly string) []Species { return []Species{{Name: Human, Assembly: assembly}} }

	for _, c := range []struct {
		name           string
		data           Catalogue
		isContradicted bool
	}{
		{"e115", Catalogue{Release: "115"}, false},
		{"e115", Catalogue{Release: "116"}, true},
		{"e115.rest.example.org", Catalogue{Release: "116"}, true},
		{"e115", Catalogue{Release: "3", OtherReleases: []string{"115"}}, false},
		{"e115", Catalogue{Release: NoRelease}, false},
		{"e115", Catalogue{Release: NoRelease, OtherReleases: []string{"116"}}, true},
		{"e115", Catalogue{Release: "116", Data: SampleData}, false},
		{"e115-mouse", Catalogue{Release: "116"}, false},
		{"grch37", Catalogue{Release: "116", Species: human("GRCh37.p13")}, false},
		{"grch37", Catalogue{Release: "116", Species: human("hg38")}, true},
		{"grch37", Catalogue{Release: "116", Species: human("ours")}, false},
		{"grch37", Catalogue{Release: "116"}, false},
		{"grch37", Catalogue{Release: "116", Upstream: &Upstream{Host: "rest.ensembl.org"}}, true},
	} {
		if got := PinsOf(c.name).Contradiction(&c.data); (got != "") != c.isContradicted {
			t.Errorf("%s with %+v: the contradiction is %q", c.name, c.data, got)
		}
	}
}
