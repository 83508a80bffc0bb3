package geoupdate

import (
	"encoding/json"
	"os"
	"time"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/writefile"
)

// progressVersion is the version of the progress file's format.
const progressVersion = 1

// Status describes the updates of a database. It holds no credentials.
type Status struct {
	Source    string    `json:"source"`
	Tried     time.Time `json:"attempted,omitzero"`
	Succeeded time.Time `json:"succeeded,omitzero"` // the database was downloaded, or found to be current
	Next      time.Time `json:"next,omitzero"`
	Failures  int       `json:"failures"` // tries in a row
	Error     string    `json:"error,omitempty"`
}

// Problems describes the last try if it failed. setting is the name of geo.update for the reader.
func (s Status) Problems(setting string) []problem.Problem {
	if s.Failures == 0 {
		return nil
	}

	failed := problem.New(problem.GeoIPUpdateFails, "", "the download from %s failed: %s", s.Source, s.Error).
		Advise("the node tries again at %s, or on a reload", s.Next.UTC().Format(time.RFC3339))
	return []problem.Problem{failed.Of(setting)}
}

// progress is kept beside the database, so that the schedule outlives a process.
type progress struct {
	Version int `json:"version"`
	Status
	Setting   string     `json:"setting"`           // hash of the source that Status is about
	Running   bool       `json:"running,omitempty"` // a try has begun and not ended
	Installed downloaded `json:"installed,omitzero"`
}

// downloaded describes one downloaded database.
type downloaded struct {
	URL          string    `json:"url"` // hashed
	ETag         string    `json:"etag,omitempty"`
	LastModified string    `json:"last_modified,omitempty"`
	SHA256       string    `json:"sha256"` // of the unpacked file
	Built        time.Time `json:"built"`
}

// ReadStatus returns the status that a node has stored beside the database.
func ReadStatus(source Source, database string) Status { return readProgress(source, database).Status }

func progressFile(database string) string { return database + ".update.json" }

// readProgress reads the progress file. Without a usable one, an update is due at once.
func readProgress(source Source, database string) progress {
	data, _ := os.ReadFile(progressFile(database)) // a missing file reads as an empty one
	return parseProgress(source, data)
}

func parseProgress(source Source, data []byte) progress {
	var p progress
	err := json.Unmarshal(data, &p)
	if err != nil || p.Version != progressVersion || p.Failures < 0 {
		p = progress{Version: progressVersion}
	}

	setting := hashURL(source.template)
	if p.Setting != setting { // a corrected URL does not inherit the delay of the wrong one
		p = progress{Version: progressVersion, Setting: setting, Installed: p.Installed}
	}

	p.Source = source.String()
	return p
}

func (p progress) write(database string) error {
	data, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}

	return writefile.Replace(progressFile(database), append(data, '\n'), 0o600)
}
