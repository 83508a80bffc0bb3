package bytesize

import (
	"regexp"
	"strconv"
)

// Max is the largest size that a setting may have.
const Max = 1 << 50

var (
	// sizeText admits only what has one meaning, so not 1,5GB, 2.000 or 100Mb.
	sizeText = regexp.MustCompile(`^([0-9]+) ?(B|kB|[KMGT]i?B)?$`)
	unitSize = map[string]int64{"": 1, "B": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40,
		"kB": 1e3, "KB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12}
)

// Parse reads a whole number with an optional unit, such as 256MiB or 2GB. It returns Max+1 for any size above [Max].
func Parse(text string) (bytes int64, ok bool) {
	parts := sizeText.FindStringSubmatch(text)
	if parts == nil {
		return 0, false
	}

	unit := unitSize[parts[2]]
	number, err := strconv.ParseInt(parts[1], 10, 64)
	if err != nil || number > Max/unit {
		return Max + 1, true
	}
	return number * unit, true
}
