package genomes

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	clinVarName = regexp.MustCompile(`^(NM_\d+)\.\d+\(\w+\):(c\.\S+)(?: \((p\.\S+)\))?$`)

	// ClinVar's export is old. These match what today's names leave out or add.
	spelledBases   = regexp.MustCompile(`(del|dup|inv)[ACGT\d]+`)
	frameshiftTail = regexp.MustCompile(`fsTer.*`)
	lostStart      = regexp.MustCompile(`^p\.Met1[A-Z].*`)
)

// TestClinVarNames asks for each of ClinVar's names, and counts the c. and p. parts that do not come back. The set's
// README names the kinds in which ClinVar departs from HGVS.
func TestClinVarNames(t *testing.T) {
	for _, c := range []struct {
		gene                     string
		names, otherCDS, otherAA int
	}{
		{"brca2", 3117, 11, 13},
		{"tp53", 181, 1, 0},
	} {
		t.Run(c.gene, func(t *testing.T) {
			s := serveRelease(t, realFile(t, "clinvar-names/"+c.gene+".gff3.gz"),
				realFile(t, "clinvar-names/"+c.gene+".fa.gz"), 116)

			var names int
			var otherCDS, otherAA []string
			for line := range strings.Lines(readReal(t, "clinvar-names/"+c.gene+".names.txt.gz")) {
				m := clinVarName.FindStringSubmatch(strings.TrimSpace(line))
				if m == nil || strings.ContainsAny(m[2], "?()[") { // an uncertain range, or several changes
					continue
				}
				names++

				onCDS, onProtein := namesOn(t, s, m[1], m[0])
				if onCDS != spelledBases.ReplaceAllString(m[2], "$1") {
					otherCDS = append(otherCDS, m[0]+" gives "+onCDS)
				}

				want := lostStart.ReplaceAllString(strings.Replace(m[3], "Terfs", "Ter", 1), "p.Met1?")
				if want != "" && frameshiftTail.ReplaceAllString(onProtein, "fs") != want {
					otherAA = append(otherAA, m[0]+" gives "+onProtein)
				}
			}

			if names != c.names || len(otherCDS) != c.otherCDS || len(otherAA) != c.otherAA {
				t.Errorf("of %d names, %d have another c. part and %d another p. part, want %+v:\n%s", names,
					len(otherCDS), len(otherAA), c, strings.Join(slices.Concat(otherCDS, otherAA), "\n"))
			}
		})
	}
}

// namesOn returns the c. and p. names that /vep gives an HGVS name on a transcript. They are empty if it is refused.
func namesOn(t *testing.T, s server, transcript, name string) (onCDS, onProtein string) {
	t.Helper()

	const valid = ":c.1A>G" // a batch without a valid name is an error
	results := post[[]prediction](t, s, vep+"/hgvs?hgvs=1", "hgvs_notations", []string{name, transcript + valid})
	if len(results) < 2 {
		return "", ""
	}

	for _, c := range results[0].Transcripts {
		if strings.HasPrefix(c.HGVSc, transcript+".") {
			_, onCDS, _ = strings.Cut(c.HGVSc, ":")
			_, onProtein, _ = strings.Cut(c.HGVSp, ":")
		}
	}
	return onCDS, onProtein
}
