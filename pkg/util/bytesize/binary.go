package bytesize

import (
	"fmt"
	"strings"
)

// Binary writes a number of bytes in the units of settings, such as 1.5 GiB or 340 MiB.
func Binary(n int64) string {
	if n < 1<<10 {
		return fmt.Sprintf("%d B", n)
	}

	size, units := float64(n)/(1<<10), []string{"KiB", "MiB", "GiB", "TiB"}
	for size >= 1<<10 && len(units) > 1 {
		size, units = size/(1<<10), units[1:]
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", size), ".0") + " " + units[0]
}

// Setting writes the value of a setting that allows at least n bytes, such as 55GiB. n is positive.
func Setting(n int64) string {
	if n > 1<<30 {
		return fmt.Sprintf("%dGiB", (n-1)>>30+1)
	}
	return fmt.Sprintf("%dMiB", (n-1)>>20+1)
}
