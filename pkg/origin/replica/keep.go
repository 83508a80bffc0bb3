package replica

import (
	"errors"
	"fmt"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/advice"
)

// Keep spares releases of a folder's history until they are removed. If a serial names none, it changes nothing.
func Keep(dir string, serials ...int64) (err error) {
	w, err := lockPublisher(PublishConfig{Dir: dir})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlockPublisher(w)) }()

	var releases []*folder.Release
	for _, serial := range serials {
		r, err := findRelease(w.History(), w.Manifest().Serial, dir, serial)
		if err != nil {
			return err
		}
		releases = append(releases, r)
	}
	return w.Spare(releases...)
}

// findRelease returns the release with a serial. current is the serial of the folder's manifest.
func findRelease(h folder.History, current int64, dir string, serial int64) (*folder.Release, error) {
	found := h.Find(serial)
	switch {
	case found != nil:
		return found, nil
	case h.Published == nil:
		return nil, noHistoryError(dir)
	case serial == current:
		return nil, fmt.Errorf("%d is the unpublished state of %s; origin publish publishes it", serial, dir)
	}
	return nil, fmt.Errorf("%s keeps no release with the serial %d; %s", dir, serial, advice.History(dir))
}

func noHistoryError(dir string) error {
	return fmt.Errorf("%s keeps no history; that begins when origin publish runs without --no-history", dir)
}
