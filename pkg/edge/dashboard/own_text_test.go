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
const {mayBeLogged} = await import('./assets/shared/own-text.js');

for (const text of process.argv.slice(1)) {
  console.log([...text].map((_, i) => text.slice(0, i + 1)).findLast(mayBeLogged) ?? '');
}`

// The script prints what each text counts as after Enter.
const enteredScript = `
globalThis.document = {addEventListener() {}, getElementById() {}};
const {isVariant, mayBeVariant, mayBeLogged} = await import('./assets/shared/own-text.js');

for (const text of process.argv.slice(1)) {
  console.log(!mayBeVariant(text) || mayBeLogged(text) ? 'name' : isVariant(text) ? 'variant' : 'either');
}`

func TestWhatEnteredTextMayBeLogged(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
	}

	for want, texts := range map[string][]string{
		"name": {
			"YAL001C", "TMEM106B", "TMEM132D", "FAM118A", "Y48G1C.4", "Y105E8A.7a", "Os01t0100100-01", "B2M",
			"Zm00001eb000010_T001", "Solyc01g005000.3.1", "GLYMA_01G000100", "LOC_Os01g01010", "BRAF-201", "P15056-2",
			"673", "NKX2-1", "H2-K1", "unc-54", "Su(H)", "mt:ND1", "PIP2;1", "RS1", "CR40182", "histone H2A",
			"ribosomal protein L13a", "cyclin D1", "interleukin 6", "cytochrome P450", "22:50625988",
			"chr22:50,625,988", "22:100-100", "22:100-200:-1", "C. elegans",
		},
		"either": {
			"BRAFV600E", "KRASG12D", "V600E", "Asn352Ser", "A3243G", "BRAF-V600E", "BRAF V600", "F508del",
			"chr7:43810 C", "chr7_43810_C", "22-50625988-T-Z", "S100P",
		},
		"variant": {
			"rs699", "rs699_A", "rs334T", "COSV56056643", "7-43810-C-A", "7 43810 . C A", "7 43810 var1 C A",
			"NC_000007.14:43809:C:A", "7:43810-43810/A", "BRAF:c.1799del", "BRAF p.Arg", "BRAF R600H", "braf v600e",
			"SOD1 A4V", "m.3243A>G",
		},
	} {
		args := append([]string{"--input-type=module", "-e", enteredScript}, texts...)
		out, err := exec.Command(program, args...).CombinedOutput()
		got := strings.Fields(string(out))
		if err != nil || len(got) != len(texts) {
			t.Fatalf("%v: %s", err, out)
		}

		for i, text := range texts {
			if got[i] != want {
				t.Errorf("%q counts as %s, want %s", text, got[i], want)
			}
		}
	}
}

func TestWhatTypedTextMayBeLogged(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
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
