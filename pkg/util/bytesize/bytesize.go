// Package bytesize reads and writes sizes for people.
package bytesize

import "fmt"

// Text writes a number of bytes in decimal units, such as 1.2 GB or 340 MB.
func Text(n int64) string {
	size, units := float64(n)/1000, []string{"kB", "MB", "GB", "TB", "PB"}
	for size >= 999.5 && len(units) > 1 {
		size, units = size/1000, units[1:]
	}

	if size < 9.95 {
		return fmt.Sprintf("%.1f %s", size, units[0])
	}
	return fmt.Sprintf("%.0f %s", size, units[0])
}
