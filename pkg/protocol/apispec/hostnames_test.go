package apispec_test

import (
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

func TestPromiseOf(t *testing.T) {
	for host, want := range map[string]apispec.Promise{
		"ensembl.org":                     {},
		"WWW.Ensembl.org.:443":            {},
		"asia.ensembl.org:80":             {},
		"rest.ensembl.org":                {REST: true},
		"grch37.ensembl.org":              {GRCh37: true},
		"GRCh37.rest.ensembl.org.":        {REST: true, GRCh37: true},
		"dec2021.archive.ensembl.org":     {Release: 105},
		"sep2015.archive.ensembl.org":     {Release: 82},
		"may2009.archive.ensembl.org":     {Release: 54},
		"Feb2014.rest.ensembl.org":        {REST: true, Release: 75},
		"e98.ensembl.org":                 {Release: 98},
		"e110.rest.ensembl.org":           {REST: true, Release: 110},
		"plants.ensembl.org":              {Division: "plants"},
		"eg63-fungi.archive.ensembl.org":  {Division: "fungi", Release: 116},
		"eg52-metazoa.ensembl.org:443":    {Division: "metazoa", Release: 105},
		"jun2026.archive.ensembl.org.:80": {Release: 116},
	} {
		if got, ok := apispec.PromiseOf(host); !ok || got != want {
			t.Errorf("PromiseOf(%q) = %+v, %t; want %+v", host, got, ok, want)
		}
	}

	for _, host := range []string{
		"", "ftp.ensembl.org", ".ensembl.org", "notensembl.org", "rest.ensembl.org.example", "rest.ensembl.org:8000",
		"dec2021.ensembl.org", "apr2012.archive.ensembl.org", "e0.ensembl.org", "x.rest.ensembl.org",
	} {
		if got, ok := apispec.PromiseOf(host); ok {
			t.Errorf("PromiseOf(%q) = %+v; want no promise", host, got)
		}
	}
}

func TestArchivesAreNewestFirstWithoutGaps(t *testing.T) {
	laterRelease, laterMonth := apispec.Archives()[0].Release+1, time.Date(3000, 1, 1, 0, 0, 0, 0, time.UTC)

	for _, a := range apispec.Archives() {
		month, err := time.Parse("Jan2006", a.Name)
		if err != nil || !month.Before(laterMonth) || a.Release != laterRelease-1 {
			t.Errorf("%+v (error %v) follows release %d of %s; want the one before", a, err, laterRelease, laterMonth)
		}
		laterRelease, laterMonth = a.Release, month
	}
}

func FuzzPromiseOf(f *testing.F) {
	f.Add("e110.REST.ensembl.org.:443")
	f.Add("[::1]:80")

	f.Fuzz(func(t *testing.T, host string) {
		if _, ok := apispec.PromiseOf(host); ok && !strings.Contains(strings.ToLower(host), "ensembl.org") {
			t.Errorf("%q has a promise; want none outside ensembl.org", host)
		}
	})
}
