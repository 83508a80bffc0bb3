package load

import (
	"os"
	"strings"
)

// isFolder reports whether a load's target is a data folder, and not a single file.
func isFolder(target string) bool {
	info, err := os.Stat(target)
	return strings.HasSuffix(target, "/") || (err == nil && info.IsDir())
}
