package manifest

import "regexp"

const (
	// ArchivesDir holds a data folder for each archive, which is a release that stays reachable under a name.
	ArchivesDir = "archives"

	// AllArchives selects every archive, where a flag takes their names.
	AllArchives = "all"

	// ArchiveNames describes the names that [IsArchiveName] accepts.
	ArchiveNames = "a-z, 0-9 and - (a letter first, at most 24), such as e115, but neither all nor default"
)

// datasetName is the form of a dataset's name in network.yaml.
var datasetName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,23}$`)

// IsArchiveName reports whether an archive can have a name. Such a name is safe in a path and in a command.
func IsArchiveName(name string) bool {
	return datasetName.MatchString(name) && name != AllArchives && name != "default"
}

// ArchivePath returns the path of an archive in a folder, and in its publication.
func ArchivePath(name string) string { return ArchivesDir + "/" + name + "/" }
