package apidoc

import (
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestData(t *testing.T) {
	const host = "rest.example.net"
	release := apispec.Catalogue{Release: "115"}

	for _, c := range []struct {
		catalogue apispec.Catalogue
		upstream  string
		localData bool
		want      string
	}{
		{release, "", false, "Release 115, held locally"},
		{apispec.Catalogue{Release: apispec.NoRelease}, "", false, "Held locally"},
		{release, host, false, "Release 115, mirrored from rest.example.net"},
		{release, host, true, "Release 115, held locally; the rest is mirrored from rest.example.net"},
		{apispec.Catalogue{Release: "115", Offline: true}, host, false, "Release 115, served from stored answers"},
	} {
		if got := DescribeData(&c.catalogue, c.upstream, c.localData); got != c.want {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}
