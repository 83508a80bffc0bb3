package loadcmd

import (
	"testing"

	"mirrornet/pkg/genome/load"
)

func FuzzGeneticCode(f *testing.F) {
	f.Add("MT = 2")
	f.Add("a=b=11")

	f.Fuzz(func(t *testing.T, text string) {
		config, err := (&genomeFlags{geneticCodes: []string{text}}).complete(load.Config{})
		if err == nil && config.GeneticCode < 1 && len(config.GeneticCodes) != 1 {
			t.Error("the genetic code is ignored")
		}
	})
}
