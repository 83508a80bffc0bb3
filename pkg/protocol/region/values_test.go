package region

import (
	"fmt"
	"strings"
	"testing"
)

func TestBaseURLs(t *testing.T) {
	label := strings.Repeat("x", 63)
	longest := "http://" + label + "." + label + "." + label + "." + label[:61]

	for text, want := range map[string]string{
		longest: longest, "HTTP://A.test:80/": "http://a.test", "http://a:443": "http://a:443",
		"https://a:80": "https://a:80", "https://[::1]:65535": "https://[::1]:65535",
		longest + "x": "", "http://" + label + "x": "", "http://a-.test": "", "http://a:": "", "http://a:0": "",
		"http://a?": "", "http://a?b": "", "http://a#": "", "a.test:80": "", "http:a": "", "ftp://": "",
	} {
		if base, _, what, _ := parseBase(text); base != want || (what == "") != (want != "") {
			t.Errorf("%s: %q, %s", text, base, what)
		}
	}
}

func TestOriginOptionsAtTheirLimits(t *testing.T) {
	for text, valid := range map[string]bool{
		"http://a#timeout=100ms": true, "http://a#timeout=99ms": false, "http://": false,
		"http://a#health_path=/b?c": true, "http://a#path_prefix=/b?c": false, "http://a#health_path=http://b/c": false,
	} {
		if _, err := ParseOrigin(text); (err == nil) != valid {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// An empty advice means that the line is valid.
func TestAdviceOnValues(t *testing.T) {
	const required = "url: https://[2001:db8::1]\nlocation: {lat: 1, lon: 1}\n"

	for line, want := range map[string]string{
		"title: " + strings.Repeat("x", 200):    "",
		"title: " + strings.Repeat("x", 201):    "write one short line",
		"share: 0":                              "",
		"share: 100":                            "",
		"share: -1":                             "write a whole number",
		"capacity: {soft_rps: 5, hard_rps: 5}":  "",
		"capacity: {soft_rps: '1,5'}":           "write a decimal number: 1.5",
		"capacity: {soft_rps: '1,5e3'}":         "write a decimal number: 2000",
		"serves: {networks: ['::ffff:0:0/96']}": "write 0.0.0.0/0",
		"serves: {networks: ['::ffff:0:0/95']}": "write address/bits",
		"serves: {networks: ['fe80::1%eth0']}":  "write address/bits",
		"serves:\n\u00a0\u00a0countries: [JP]":  "",
		"http_url: http://other.test":           "write http://[2001:db8::1]",
		"[a]: b":                                "valid keys",
		"---\n[":                                "check the indentation",
	} {
		_, err := ParseRegion("asia", "asia.yaml", []byte(required+line))
		problems, _ := err.(Problems)
		if (err == nil) != (want == "") || (err != nil && !strings.HasPrefix(problems[0].Advice, want)) {
			t.Errorf("%q: %v, want the advice %q", line, err, want)
		}
	}
}

func TestAdviceOnNames(t *testing.T) {
	for wrong, want := range map[string]string{"0": "write e0", "9.1": "write e9-1", "GRCh_37": "write grch-37",
		"Default": "write a-z", "": "write a-z"} {
		if got := adviseDatasetName(wrong); !strings.HasPrefix(got, want) {
			t.Errorf("dataset %q: %s", wrong, got)
		}
	}

	for wrong, want := range map[string]string{
		"titel": "title", "ti": "", "UR": "url", "u": "url", "xy": "", "tïtle": "title", "名前l": "",
	} {
		if got := nearest(wrong, []string{"title", "url", "ab"}); got != want {
			t.Errorf("key %q: %q, want %q", wrong, got, want)
		}
	}
}

func TestMisnamedFilesAreRecognisedByTheirKeys(t *testing.T) {
	for _, test := range []struct {
		name, text string
		want       bool
	}{
		{"network.txt", "canonical: a\nhome: b", true},
		{"network.txt", "url: a\nlocation: b", false},
		{"asia.txt", "url: a\nlocation: b", true},
		{"asia.txt", "url: a\nurl: b", false},
		{"README", "url: a\nlocation: b", false},
	} {
		dir := t.TempDir()
		replace(t, dir, test.name, test.text)
		if got := len(readOnce(dir)) == 1; got != test.want {
			t.Errorf("%+v: %v", test, got)
		}
	}
}

func TestLimitsOfAnAnnouncement(t *testing.T) {
	for count, refused := range map[int]bool{124: false, 125: true} {
		if got := claimsAll(Rules{Countries: make([]string, count)}); (got != "") != refused {
			t.Errorf("%d countries: %q", count, got)
		}
	}

	for count, last := range map[int]string{8: "h", 9: "and 1 more"} {
		notes := shorten(strings.Split("abcdefghi"[:count], ""))
		if notes[len(notes)-1] != last {
			t.Errorf("%d notes: %q", count, notes)
		}
	}

	for size, want := range map[int]Use{16 << 10: ByFile, 16<<10 + 1: Refused} {
		m := shipped(t)
		r := m.Regions()[0]
		text := fmt.Sprintf("%-*s", size, r.Text()+"#")
		if _, outcomes := Overlay(m, []Announcement{{"node", r.Name, text}}); outcomes[0].Use != want {
			t.Errorf("%d bytes: %+v", size, outcomes[0])
		}
	}
}
