package replica

import (
	"testing"
)

func FuzzSourceArgument(f *testing.F) {
	f.Add("file:///data")
	f.Add("data/")

	f.Fuzz(func(t *testing.T, text string) {
		source, err := ParseSource(text)
		if (source == nil) == (err == nil) {
			t.Errorf("the source is %v, %v", source, err)
		}
	})
}
