package disk

import (
	"testing"
	"time"
)

// A busy machine must not look like a hung disk.
func init() { diskPatience = time.Minute }

// LimitIndex lowers the number of packed records until the test ends.
func LimitIndex(t *testing.T, records int) {
	before := maxPackedRecords
	maxPackedRecords = records
	t.Cleanup(func() { maxPackedRecords = before })
}
