package region

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAdviceForSlips(t *testing.T) {
	const location = "location: {lat: 1, lon: 2}\n"

	for _, test := range []struct {
		text, want string
		valid      bool
	}{
		{"location: {lat: 1, lng: 2}", `write "lon"`, false},
		{"location: {lat: 1, Long: 2}", `write "lon"`, false},
		{"location: {lat: 1, longitude: 2}", `write "lon"`, false},
		{"location: {latitude: 1, lon: 2}", `write "lat"`, false},
		{"location:\n  lat: 1,352\n  lon: 2", "write a decimal number: 1.352", false},
		{"location: {lat: 1,352, lon: 2}", "with a point", false},
		{location + "capacity:\n  soft_rps: 2,000", "write 2000,", false},
		{location + "capacity:\n  soft_rps: 2,5", "write a decimal number: 2.5", false},
		{location + "capacity: {soft_rps: 900, hard_rps: 1,000,000}", "write 1000000,", false},
		{location + "capacity: {hard_rps: 2 000}", "write 2000,", false},
		{location + "capacity: {soft_rps: 2.000}", "write 2000 if you meant thousands, or else 2", true},
		{location + "capacity: {soft_rps: 2.5, hard_rps: 2000}", "", true},
		{location + "serves: {asns: [64.500]}", "write 64500,", false},
		{location + "serves: {asns: [64,500]}", "write 64500 if you meant one", true},
		{location + "serves: {asns: [174, 701]}", "", true},
		{location + "replicas: [{url: 'http://a.test', timeout: 1,500ms}]", "write 1500ms,", false},
	} {
		m, err := Load(folder(t, map[string]string{"network.yaml": networkText,
			"europe.yaml": "url: https://europe.example.org\n" + test.text + "\n"}))

		got := fmt.Sprint(err)
		if err == nil {
			got = m.Notes().Error()
		}
		if (err == nil) != test.valid || !strings.Contains(got, test.want) || (test.want == "" && got != "") {
			t.Errorf("%q gives %q, want %q and valid = %v", test.text, got, test.want, test.valid)
		}
	}
}

// A region file in a subfolder gets a note. It is not among the unread files, which stop an apply.
func TestFilesInSubfolders(t *testing.T) {
	for path, want := range map[string]string{
		"africa/region.yaml": "africa.yaml", "africa/africa.YML": "africa.yaml", "prod/east/asia.yaml": "asia.yaml",
		"old/asia.yaml": "", "..data/asia.yaml": "", "notes/asia.txt": "",
	} {
		dir := folder(t, map[string]string{"network.yaml": networkText, "europe.yaml": europeText})
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, path)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, path), []byte(asiaText), 0o644); err != nil {
			t.Fatal(err)
		}

		m, err := Load(dir)
		if err != nil || len(m.Regions()) != 1 || len(m.Unread()) > 0 {
			t.Fatalf("%s gives %v, %v; want europe alone", path, m, err)
		}

		got := m.Notes().Error()
		if strings.Contains(got, "move it to "+filepath.Join(dir, want)) != (want != "") {
			t.Errorf("%s gives the notes %q, want the name %q", path, got, want)
		}
	}
}
