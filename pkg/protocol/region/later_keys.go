package region

import "bytes"

// laterMark precedes a later key in a canonical text. A node that does not know the key would reject the whole
// announcement, but it skips a comment.
const laterMark = "#!"

// laterLine returns the line of a later key in a canonical text.
func laterLine(key, value string) string { return laterMark + key + ": " + value + "\n" }

// uncommentLaterKeys turns the later keys that this version knows into ordinary ones. All others stay comments.
func uncommentLaterKeys(text []byte) []byte {
	for _, f := range regionFields() {
		if f.later {
			text = bytes.ReplaceAll(text, []byte("\n"+laterMark+f.key+":"), []byte("\n"+f.key+":"))
		}
	}
	return text
}
