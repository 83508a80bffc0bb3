package browser

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// testNamedSources compares the page of an rsID with the API's frequencies of two named sources and ClinVar's verdict.
func testNamedSources(t *testing.T, network *chromium) {
	const originPort = 8093
	const header, site = "##fileformat=VCFv4.2\n", vcfColumns + "\n22 50625988 "

	c, base := serveKnownVariants(t, network, originPort,
		knownFile{"Cases", header + site + "rs1 T C . . AF=0.2;AF_eas=0.33\n"},
		knownFile{"my_controls", header + site + "rs1 T C . . AF=0.05\n"},
		knownFile{"", header + "##fileDate=2027-01-03\n##source=ClinVar\n" +
			site + "3049 T C . . CLNSIG=Likely_pathogenic;RS=1\n"})

	ask := func(target string, answer any) {
		reply := c.n.Get(originPort, target+"content-type=application/json")
		if err := json.Unmarshal([]byte(reply.Text), answer); err != nil {
			t.Fatal(err)
		}
	}

	var results []struct {
		Known []struct {
			Frequencies map[string]map[string]float64
			Verdicts    []string `json:"clin_sig"`
		} `json:"colocated_variants"`
	}
	ask("/vep/human/id/rs1?", &results)
	known := results[0].Known[0]

	of := known.Frequencies["C"]
	if len(of) != 3 || of["cases"] != 0.2 || of["my_controls"] != 0.05 || len(known.Verdicts) != 1 {
		t.Fatalf("/vep gives %+v, want the frequencies of both sources and one verdict", known)
	}

	p := c.open(t, desk, "")
	p.visit(base + "/?variant=rs1" + ofHuman)
	p.panels()

	p.shows("h1", "rs1")
	p.hasFacts("Frequency", fmt.Sprintf("%v in cases %v in my_controls highest %v in cases (EAS)",
		of["cases"], of["my_controls"], of["cases_eas"]))
	p.hasFacts("Clinical significance", strings.ReplaceAll(known.Verdicts[0], "_", " "))
	p.shows("#known", fmt.Sprint("rs1 my_controls C ", of["my_controls"]))
	p.review("variant-named-sources")

	var variant struct {
		Populations []struct {
			Population, Allele string
			Frequency          float64
		}
	}
	ask("/variation/human/rs1?pops=1&", &variant)

	p.unfold("frequencies", "ready", "Cases:ALL")
	p.shows("#frequencies", "my_controls:ALL")
	for _, row := range variant.Populations {
		p.shows("#frequencies", fmt.Sprintf("%s %s %.4g", row.Population, row.Allele, row.Frequency))
	}
}
