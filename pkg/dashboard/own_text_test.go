package dashboard

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// The script prints, for each text, its longest start that may enter a URL.
const loggedStartScript = `
globalThis.document = {addEventListener() {}, getElementById() {}};
const {mayBeLogged} = await import('./assets/own-text.js');

for (const text of process.argv.slice(1)) {
  console.log([...text].map((_, i) => text.slice(0, i + 1)).findLast(mayBeLogged) ?? '');
}`

func TestWhatTypedTextMayBeLogged(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js (Debian, Ubuntu: apt-get install nodejs): %v", err)
	}

	// What follows | is withheld.
	texts := []string{
		"TP53", "HLA-DRB1", "C9orf72", "CD274", "CA12", "SS18", "YFL039C", "Y_RNA", "HGNC:1097", "TP53 binding protein",
		"|22-50625988-T-C", "|7 43810 . C A", "X-|5062-T-C", "chr22|:50625988", "chr7_|43810_C_A", "X,|5062,T,C",
		"NC_|000007.14:43809:C:A", "ENST00000288602.11|:c.10del", "NM_000484.4|(APP):c.2149G>A", "m|.3243A>G",
		"ARSA p|.Asn352Ser", "APP V|717I", "BRAF-V|600E", "rs|699", "RS |699", "COSV|56056643", "VCV|000013961.5",
	}

	args := []string{"--input-type=module", "-e", loggedStartScript}
	var want []string
	for _, text := range texts {
		start, rest, _ := strings.Cut(text, "|")
		args, want = append(args, start+rest), append(want, start)
	}

	out, err := exec.Command(program, args...).CombinedOutput()
	if got := strings.Split(strings.TrimSpace(string(out)), "\n"); err != nil || !slices.Equal(got, want) {
		t.Errorf("got  %q (error: %v)\nwant %q", got, err, want)
	}
}
