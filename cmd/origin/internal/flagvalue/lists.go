package flagvalue

import (
	"errors"
	"strings"
)

// AppendTo returns the setter of a repeatable flag. Unlike those of pflag, it keeps no state that outlasts a --host.
func AppendTo(list *[]string) func(string) error {
	return func(value string) error {
		*list = append(*list, value)
		return nil
	}
}

// SplitInto is like AppendTo for comma-separated names.
func SplitInto(list *[]string) func(string) error {
	return func(names string) error {
		for name := range strings.SplitSeq(names, ",") {
			name = strings.TrimSpace(name)
			if name == "" {
				return errors.New("a name is empty; omit the flag to pull all")
			}
			*list = append(*list, name)
		}
		return nil
	}
}
