package research

import (
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

func TestPageCarriesOneSpecies(t *testing.T) {
	human := apispec.Species{Name: "homo_sapiens", Aliases: []string{"human", "9606"}}
	mouse := apispec.Species{Name: "mus_musculus", Aliases: []string{"mouse", "house mouse"}}
	strain := apispec.Species{Name: "mus_musculus_aj", Aliases: []string{"mouse", "mus musculus"}}
	all := []apispec.Species{strain, mouse, human}

	for _, c := range []struct {
		listed      []apispec.Species
		query, want string
	}{
		{all, "", "homo_sapiens"},
		{all, "species=Human", "homo_sapiens"},
		{all, "species=house_mouse", "mus_musculus"},
		{all, "species=Mus+musculus", "mus_musculus"},
		{all, "species=mouse", ""},
		{all, "species=yeast", ""},
		{all[:2], "", ""},
		{all[:1], "", "mus_musculus_aj"},
		{nil, "", ""},
	} {
		visit := &status.Visit{Catalogue: &apispec.Catalogue{Species: c.listed}}

		got := ""
		for _, species := range NewView(visit, apispec.ParseQuery(c.query)).ScriptData().Species {
			got += species.Name
		}
		if got != c.want {
			t.Errorf("%q among %d species: the page has %q, want %q", c.query, len(c.listed), got, c.want)
		}
	}
}
