package flagvalue

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestSizes(t *testing.T) {
	for text, want := range map[string]Size{
		"4194304": 4 << 20, "4194304B": 4 << 20, "4096 KiB": 4 << 20, "5MiB": 5 << 20, "3GiB": 3 << 30,
		"1024TiB": 1 << 50, "5000KB": 5e6, "5MB": 5e6, "3GB": 3e9, "2TB": 2e12,
		"4194303": 0, "1025TiB": 0, "1.5GiB": 0, "5G": 0,
	} {
		var got Size
		if err := got.Set(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("%s: %d, %v", text, got, err)
		}
	}
}

func TestRepeatedValues(t *testing.T) {
	var files, more, names []string
	var first string
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	Files(flags, &files, "f", "")
	SplitFiles(flags, &first, &more, "s", "")
	flags.Func("n", "", SplitInto(&names))

	err := flags.Parse(strings.Fields("--f=b --f= --f=a --f=b --s=b --s=c --s= --s=b --s=c --s=a --n=x,y --n=z --n=,"))
	if got := fmt.Sprint(files, first, more, names); got != "[b a]b[c a] [x y z]" || err == nil {
		t.Errorf("%s, %v", got, err)
	}
}

func TestParentMustBeAFolder(t *testing.T) {
	if CheckParent("flagvalue.go/data") == nil || CheckParent("data/") != nil {
		t.Error("want an error only below a file")
	}
}
