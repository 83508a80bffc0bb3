package settings

import (
	"fmt"
	"slices"
	"strings"
)

// A Naming is how a message names settings.
type Naming int

const (
	Keys  Naming = iota // as in edge.yaml
	Flags               // for a user who has no settings file
)

// A wording is a message, or a part of one, in each naming.
type wording [2]string

func (w wording) String() string { return w[Keys] }

// wordf is fmt.Sprintf for arguments that may be wordings.
func wordf(format string, args ...any) wording {
	asFlags := slices.Clone(args)
	for i, arg := range args {
		if w, isWording := arg.(wording); isWording {
			asFlags[i] = w[Flags]
		}
	}
	return wording{fmt.Sprintf(format, args...), fmt.Sprintf(format, asFlags...)}
}

// named names a setting, or a section such as --geo-*. Any other field has no flag.
func named(path string) wording {
	for _, s := range new(document).all() {
		if s.path == path {
			return wording{path, "--" + s.flag()}
		}
		if strings.HasPrefix(s.path, path+".") {
			return wording{path, "--" + Flag(path) + "-*"}
		}
	}
	return wording{path, path}
}

// setTo names a setting with a value. The flag of a switch takes none.
func setTo(path, value string) wording {
	return wording{path + ": " + value, strings.TrimSuffix("--"+Flag(path)+" "+value, " true")}
}

// listOf shows a list of one item.
func listOf(item string) wording { return wording{"[" + item + "]", item} }
