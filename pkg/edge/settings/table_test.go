package settings

import (
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
)

// A schema is a part of the JSON Schema of network.yaml.
type schema struct {
	Properties map[string]schema `json:"properties"`
}

func (s schema) paths(prefix string) (paths []string) {
	for key, child := range s.Properties {
		if len(child.Properties) == 0 {
			paths = append(paths, prefix+key)
		}
		paths = append(paths, child.paths(prefix+key+".")...)
	}
	return paths
}

// Package region may not import this one, so it has its own list of the shared settings.
func TestNetworkListsTheSharedSettings(t *testing.T) {
	var network schema
	if err := json.Unmarshal(region.NetworkSchema(), &network); err != nil {
		t.Fatal(err)
	}
	listed := network.Properties["defaults"].paths("")

	for _, path := range listed {
		if !declared(path).is(shared) {
			t.Errorf("region/defaults.go lists %s, which is no shared setting of table.go", path)
		}
	}
	for _, s := range new(document).all() {
		if s.is(shared) && !slices.Contains(listed, s.path) {
			t.Errorf("table.go shares %s; add it to region/defaults.go", s.path)
		}
		if s.is(shared) && (s.kind.isPath() || strings.HasSuffix(s.path, "listen")) {
			t.Errorf("table.go shares %s, but the network may name no file and open no port", s.path)
		}
	}
}

// CheckDefaults has only a model of a node. It must not refuse a value that a node with every setting takes.
func TestNetworkMayShareWhatANodeTakes(t *testing.T) {
	extremes := map[kind][]string{
		aSwitch: {"true", "false"}, aNumber: {"0", "1", "1000000"}, aSize: {"0", "1KiB", "1GiB", "1TiB"},
		aDuration: {"0", "1s", "24h"}, aChoice: {"dbip"},
	}
	const file = "../../test/compat/testdata/edge.yaml"
	own, err := readOwn(file, noEnv, nil)
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range own.doc.all() {
		if !s.is(shared) {
			continue
		}

		values := slices.Clone(extremes[s.kind])
		switch example := s.value.(type) {
		case *string:
			values = append(values, *example)
		case *[]string:
			values = append(values, *example...)
		}

		taken := 0
		for _, value := range values {
			_, err := Read(file, noEnv, map[string]string{s.flag(): value})
			faults, _ := errors.AsType[Errors](err)
			if value == "" || slices.ContainsFunc(faults, func(e Error) bool { return e.Path == s.path }) {
				continue
			}

			taken++
			defaults := region.Defaults{"listen.https.acme.email": {"ops@example.org"}}
			defaults[s.path] = []string{value}
			if err := CheckDefaults(defaults); err != nil {
				t.Errorf("a node takes %s: %s, but CheckDefaults says: %v; extend its model", s.path, value, err)
			}
		}
		if taken == 0 {
			t.Errorf("%s has no valid example in %s", s.path, file)
		}
	}
}

// A row without a parser would accept any text, and do nothing with it.
func TestEachSettingRefusesNonsense(t *testing.T) {
	for _, s := range new(document).all() {
		if !slices.Contains([]kind{aNumber, aSize, aDuration, aChoice, someNetworks}, s.kind) {
			continue
		}

		_, err := Read("", noEnv, map[string]string{"origins": "http://127.0.0.1:1", s.flag(): "banana"})
		faults, _ := errors.AsType[Errors](err)
		if len(faults) != 1 || faults[0].Path != s.path {
			t.Errorf("%s: banana gives %v, want one error of that setting", s.path, err)
		}
	}
}

func TestRowsAreComplete(t *testing.T) {
	for _, s := range new(document).all() {
		if s.is(reloads) == s.is(restarts) {
			t.Errorf("%s needs either the trait reloads or restarts", s.path)
		}
		if showsPreset := strings.Contains(s.help, "{}"); s.kind != aSwitch && showsPreset != (s.preset != "") {
			t.Errorf("%s has the default %q and the help %q, want {} where the default stands", s.path, s.preset, s.help)
		}
	}
}

// Each text that a message gives to named or setTo must be a setting or a section, or users of flags get a wrong name.
func TestMessagesNameSettings(t *testing.T) {
	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}

	mention := regexp.MustCompile(`\b(?:named|setTo|report|warning)\("([^"]+)"`)
	for _, entry := range entries {
		text, _ := os.ReadFile(entry.Name()) // a folder has none
		for _, match := range mention.FindAllStringSubmatch(string(text), -1) {
			if path := match[1]; named(path)[Flags] == path {
				t.Errorf("%s names %s, which is no setting", entry.Name(), path)
			}
		}
	}
}
