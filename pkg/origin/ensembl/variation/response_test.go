package variation

import (
	"testing"

	model "mirrornet/pkg/genome/reader/variation"
)

func TestClassOfASomaticVariant(t *testing.T) {
	for somatic, want := range map[bool]string{false: "SNP", true: "somatic SNV"} {
		k := new(model.Known)
		k.Class, k.Somatic = "SNV", somatic

		if got := describe(k).Class; got == nil || *got != want {
			t.Errorf("somatic %v: the class is not %s", somatic, want)
		}
	}
}
