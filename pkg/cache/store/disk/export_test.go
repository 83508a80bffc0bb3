package disk

import "time"

// A busy machine must not look like a hung disk.
func init() { diskPatience = time.Minute }
