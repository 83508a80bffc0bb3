package site

import (
	"fmt"
	"path"
	"regexp"
	"strings"

	"mirrornet/pkg/textfile"
)

var md5Line = regexp.MustCompile(`^([[:xdigit:]]{32})\s+\*?(.+)$`)

// ParseMD5Sums reads the output of md5sum into a map by file name.
func ParseMD5Sums(data []byte) (map[string]string, error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}

	sums := map[string]string{}
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		fields := md5Line.FindStringSubmatch(line)
		if fields == nil {
			return nil, fmt.Errorf("line %d: expected a checksum and a name as md5sum prints them, found %.60q", i+1, line)
		}

		// A line may give a whole path. It must not override the line of the folder's own file.
		folder, name := path.Split(path.Clean(fields[2]))
		if folder == "" || sums[name] == "" {
			sums[name] = strings.ToLower(fields[1])
		}
	}
	return sums, nil
}
