package textfile

import "testing"

func TestErrorValuesAreNoComments(t *testing.T) {
	for line, want := range map[string]string{
		"#N/A": "#N/A", "#N/A\t100\tA\tC": "#N/A", "#n/a V600E": "#n/a", "#NV;100;A;C": "#NV", "#N/A-100-A-C": "#N/A",
		`#REF!","100"`: "#REF!", "#DIV/0! 100 A C": "#DIV/0!", "#¿NOMBRE?,1": "#¿NOMBRE?", "#ЗНАЧ!": "#ЗНАЧ!",
		"#Н/Д\t1": "#Н/Д", "#####\t100": "#####",

		"#": "", "# N/A": "", "#CHROM\tPOS": "", "##reference=#N/A": "", "#7\t100\tA\tC": "", "#NA12878\tx": "",
		"#NOTE! sorted by hand": "", "########": "", "### 3 samples": "", "#REF\tALT": "", "#NAME\tscore": "",
	} {
		if got := ErrorValue(line); got != want || IsComment(line) != (want == "") {
			t.Errorf("%q starts with the error value %q, want %q", line, got, want)
		}
	}
}
