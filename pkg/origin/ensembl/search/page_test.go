package search

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"mirrornet/pkg/test/kit/nodetest"
)

// readByPage returns what a JavaScript function makes of each text.
func readByPage(t *testing.T, function string, texts []string) (readings []string) {
	t.Helper()
	const dashboard = "../../../edge/dashboard"

	encoded, _ := json.Marshal(texts) // strings always encode
	script := nodetest.Command(t, dashboard, "--input-type=module", "-e", `import {json} from 'node:stream/consumers';
		import {listedPlaces, readPlace, writePlace} from './assets/shared/place.js';
		console.log(JSON.stringify((await json(process.stdin)).map(`+function+`)));`)
	script.Dir, script.Stdin = dashboard, bytes.NewReader(encoded)

	out, err := script.CombinedOutput()
	if err != nil || json.Unmarshal(out, &readings) != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return readings
}

// Each place that /search reads is the same place on the pages.
func TestPagesReadTheSamePlaces(t *testing.T) {
	positions := []string{"1", "45", "140", "1500", "1,500", "45.100.000", "45'100", "45 100", "1.5kb", "45.1M", "2 Mb"}

	var texts, want []string
	for _, name := range []string{"7:", "chrX : ", "NC_000007.14:g.", "7-", "2L ", "HLA-A-"} {
		for _, first := range positions {
			for _, separator := range []string{"-", " - ", "..", ":", "_", " "} {
				for _, second := range append(positions, "") {
					for _, strand := range []string{"", ":1", ":-1", ":+"} {
						text := string(bytes.TrimSpace([]byte(name + first + separator + second + strand)))

						l, isRead := parseLocus(text)
						if isRead && !l.whole {
							texts, want = append(texts, text), append(want, fmt.Sprint(l.sequence, " ", l.start, l.end))
						}
					}
				}
			}
		}
	}

	got := readByPage(t, `readPlace).map((p) => p ? [p.sequence, p.start, p.end].join(' ') : 'none'`, texts)
	for i, text := range texts {
		if got[i] != want[i] {
			t.Fatalf("%q is %s on the pages, and %s for the server", text, got[i], want[i])
		}
	}
}

func checkPageReads(t *testing.T, function string, want map[string]string) {
	t.Helper()

	var texts []string
	for text := range want {
		texts = append(texts, text)
	}

	for i, got := range readByPage(t, function, texts) {
		if got != want[texts[i]] {
			t.Errorf("%q is read as %q, want %q", texts[i], got, want[texts[i]])
		}
	}
}

func TestPagesReadStrandsAndAlleles(t *testing.T) {
	checkPageReads(t, `readPlace).map((p) => p ? [writePlace(p), p.ref, p.alt].join(' ').trim() : 'none'`,
		map[string]string{
			"7:100-200:-1": "7:100-200:-1",
			"7:100:1":      "7:100-100:1",
			"Chromosome 7: 1,000–2,000 reverse strand": "7:1000-2000:-1",

			"22:47363710:C:G":          "22:47363710-47363710 C G",
			"chr22:47,363,710 c>g":     "chr22:47363710-47363710 C G",
			"22-47363710-CA-":          "22:47363710-47363710 CA",
			"chr1_KI270706v1_100_C_GT": "chr1_KI270706v1:100-100 C GT",
			"22\t47363710\tC\tG":       "22:47363710-47363710 C G",

			"22": "none", "BRAF": "none", "": "none", "7:100-200 8:100-200": "none", "NM_004333.6:c.1799T>A": "none",
		})
}

func TestPagesReadListsOfPlaces(t *testing.T) {
	checkPageReads(t, `(list) => listedPlaces(list).join('|')`, map[string]string{
		"22:45.1M-45.5M":                     "22:45100000-45500000",
		"22 45000000 46000000":               "22:45000000-46000000",
		"22 45,000,000 46,000,000; X":        "22:45000000-46000000|X",
		"7:1,000-2,000, 8:5k-6k\nX":          "7:1000-2000|8:5000-6000|X",
		"7:1,000-2,000 8:5k-6k":              "7:1000-2000|8:5000-6000",
		"7:100-200,211:5-6":                  "7:100-200|211:5-6",
		"7:1,000-2,000:-1":                   "7:1000-2000:-1",
		"Chromosome 7: 1,000-2,000; chrX:15": "7:1000-2000|chrX:15-15",

		"1 2 3": "1|2|3", "21 22": "21|22", "1,2,X": "1|2|X", "scaffold-1234": "scaffold-1234", "7:abc": "7:abc", " ": "",
	})
}
