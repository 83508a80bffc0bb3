package revision

import (
	"errors"
	"fmt"
	"maps"
	"strings"

	"mirrornet/pkg/region"
)

// An OldNode is a member that is not known to read replicas in region files.
type OldNode struct {
	Name   string `json:"name"`
	Absent bool   `json:"absent,omitempty"`
}

// CheckReadable returns an error if the files would make a revision that one of the old nodes rejects.
func (b *Base) CheckReadable(files Files, old []OldNode) error {
	return checkReadable(b.Current, files, old)
}

// checkReadable accepts the files of the current revision, because no node can lose anything by them.
func checkReadable(current Record, files Files, old []OldNode) error {
	unchanged := current.ID != "" && maps.Equal(current.Revision.Files, files)
	if unchanged || len(old) == 0 {
		return nil
	}

	var unreadable []string
	for _, name := range files.Regions() {
		if region.HasReplicasKey([]byte(files[FileName(name)])) {
			unreadable = append(unreadable, FileName(name))
		}
	}
	if len(unreadable) == 0 {
		return nil
	}

	var problems []error
	for _, n := range old {
		problems = append(problems, n.problem())
	}

	advice := fmt.Errorf("nothing was applied; until then, move replicas from %s to origins in edge.yaml",
		strings.Join(unreadable, ", "))
	return errors.Join(append(problems, advice)...)
}

func (n OldNode) problem() error {
	if n.Absent {
		return fmt.Errorf("node %s is absent, and is not known to run a version that reads replicas; "+
			"upgrade and start it, or run: edge members forget %[1]s", n.Name)
	}
	return fmt.Errorf("node %s runs a version that rejects replicas in a region's file; upgrade it", n.Name)
}
