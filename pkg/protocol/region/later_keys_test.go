package region

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// keyExamples gives each key of a region file another value than it has in africa.
var keyExamples = map[string]string{
	"title":    "Africa",
	"url":      "https://za.ensembl.org",
	"location": "{lat: 1, lon: 2}",
	"serves":   "{continents: [AF]}",
	"avoid":    "{countries: [JP]}",
	"capacity": "{soft_rps: 5}",
	"parent":   "europe",
	"state":    "draining",
	"share":    "5",
	"http_url": "http://africa.ensembl.org",
	"replicas": "[http://10.0.0.1:8000]",
}

// firstKeys are the keys that every release accepts in an announcement. The list must not grow.
var firstKeys = strings.Fields("title url location serves avoid capacity parent state share")

func TestEachKeyOnOneSideOnly(t *testing.T) {
	without := mustParse(t, "africa", africa)

	for _, key := range keys(regionFields()) {
		t.Run(key, func(t *testing.T) {
			if keyExamples[key] == "" {
				t.Fatal("the key needs a value in keyExamples")
			}
			others := strings.Replace(africa, key+":", "#", 1)
			with := mustParse(t, "africa", others+key+": "+keyExamples[key])

			for _, got := range [][]string{differingFields(with, without), differingFields(without, with)} {
				if !slices.Equal(got, []string{key}) {
					t.Errorf("the regions differ in %q, want only this key", got)
				}
			}
			if got := mustParse(t, "africa", with.Text()); !reflect.DeepEqual(got, with) {
				t.Errorf("its text gives %+v, want %+v", got, with)
			}

			var announced map[string]any
			if err := yaml.Load([]byte(with.WithoutReplicas().Text()), &announced); err != nil {
				t.Fatal(err)
			}
			for plain := range announced {
				if !slices.Contains(firstKeys, plain) {
					t.Errorf("a released node rejects an announcement with %s; write it with laterLine", plain)
				}
			}
		})
	}
}

func TestDrainOfALaterVersionApplies(t *testing.T) {
	m := shipped(t)
	asia, _ := m.Region("asia")
	asia.State = Draining

	m, outcomes := Overlay(m, []Announcement{{"asia-1", "asia", asia.Text() + laterLine("unheard_of", "[1]")}})
	if got, _ := m.Region("asia"); got.State != Draining {
		t.Errorf("asia is %s after %+v, want draining", got.State, outcomes)
	}
}

func TestMarkBeforeAFirstKeyIsAComment(t *testing.T) {
	if got := mustParse(t, "africa", africa+"#!state: retired\n"); got.State != Serving {
		t.Errorf("the state is %s, want serving", got.State)
	}
}
