package load

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/advice"
)

var serialForm = regexp.MustCompile(`^[0-9]+$`)

func isSerial(name string) bool { return serialForm.MatchString(name) }

// removeReleases deletes the kept releases whose serials are the names of cfg.
func (c *change) removeReleases(ctx context.Context, cfg RemoveConfig) (RemoveReport, error) {
	if len(cfg.Kinds) > 0 {
		return RemoveReport{}, errors.New("a serial names a whole release, so leave out --kinds")
	}

	report := RemoveReport{Databases: []string{}, Unfinished: []string{}}
	var releases []*folder.Release
	for _, name := range cfg.Names {
		r, err := c.findUnserved(name)
		if err != nil {
			return RemoveReport{}, err
		}
		releases, report.Releases = append(releases, r), append(report.Releases, r.Serial)
	}

	if !cfg.KeepArchives {
		if err := c.checkReleasesNotArchived(releases); err != nil {
			return RemoveReport{}, err
		}
	}
	if err := c.writer.Forget(releases...); err != nil {
		return RemoveReport{}, err
	}

	// The removal has taken effect, so nothing after this point makes it fail.
	inUse, err := c.writer.Clean(ctx, readerWait)
	if err != nil {
		c.note("the change is complete, but old files are left: %v", err)
	}
	if inUse > 0 {
		c.noteInUse(inUse)
	}
	return report, nil
}

// findUnserved returns the release whose serial is name, if the folder can do without it.
func (c *change) findUnserved(name string) (*folder.Release, error) {
	if !isSerial(name) {
		return nil, fmt.Errorf("%s is no serial; remove species and releases by separate commands", name)
	}
	serial, _ := strconv.ParseInt(name, 10, 64) // a number that is too long matches no release

	history := c.writer.History()
	r := history.Find(serial)
	switch {
	case r != nil && r == history.Published:
		return nil, fmt.Errorf("%d is the publication that is served; first publish other data, or roll back", serial)

	case history.Published != nil && serial == c.next.Serial:
		return nil, fmt.Errorf("%d is the folder's unpublished state; first roll back to %d, which sets it aside", serial,
			history.Published.Serial)

	case r == nil:
		return nil, fmt.Errorf("it keeps no release with the serial %s; %s", name, advice.History(c.dir))
	}
	return r, nil
}

// SpareRoomAdvice returns a clause for an error about a full disk, if the folder dir keeps a release that nobody
// serves. Otherwise it returns "".
func SpareRoomAdvice(dir string) string {
	snapshot, err := folder.Open(dir)
	if err != nil {
		return ""
	}
	defer snapshot.Close()

	history, err := snapshot.History()
	if err != nil || len(history.Releases()) < 2 {
		return ""
	}
	return "; origin data remove SERIAL frees a release that origin data history lists as previous, withdrawn or kept"
}
