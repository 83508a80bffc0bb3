package revision

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/region"
)

// An OldNode is a member that is not known to read the kind of a dataset.
type OldNode struct {
	Name          string `json:"name"`
	Absent        bool   `json:"absent,omitempty"`
	ReadsReplicas bool   `json:"reads_replicas,omitempty"`
}

// withoutReplicas returns the nodes that may also reject replicas in a region's file.
func withoutReplicas(old []OldNode) []OldNode {
	return slices.DeleteFunc(slices.Clone(old), func(n OldNode) bool { return n.ReadsReplicas })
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

	if region.HasKindKey([]byte(files["network.yaml"])) {
		return refuseFor(old, "kind", "network.yaml", "leave out kind and the datasets of files")
	}
	old = withoutReplicas(old)

	var unreadable []string
	for _, name := range files.Regions() {
		if region.HasReplicasKey([]byte(files[FileName(name)])) {
			unreadable = append(unreadable, FileName(name))
		}
	}
	if len(unreadable) == 0 || len(old) == 0 {
		return nil
	}

	return refuseFor(old, "replicas", "a region's file",
		fmt.Sprintf("move replicas from %s to origins in edge.yaml", strings.Join(unreadable, ", ")))
}

// refuseFor names each node that may reject a key of a file.
func refuseFor(old []OldNode, key, file, meanwhile string) error {
	var problems []error
	for _, n := range old {
		problems = append(problems, n.problem(key, file))
	}

	advice := fmt.Errorf("nothing was applied; until then, %s", meanwhile)
	return errors.Join(append(problems, advice)...)
}

func (n OldNode) problem(key, file string) error {
	if n.Absent {
		return fmt.Errorf("node %s is absent, and is not known to run a version that reads %s; "+
			"upgrade and start it, or run: edge members forget %[1]s", n.Name, key)
	}
	return fmt.Errorf("node %s runs a version that rejects %s in %s; upgrade it", n.Name, key, file)
}
