package status

import (
	"fmt"

	"mirrornet/pkg/protocol/region"
)

// Denial is what a mirrored download site sends a node in place of all of its files. The site is still asked.
type Denial struct {
	Dataset region.DatasetName `json:"dataset"`
	Origin  int                `json:"origin"` // Origin.Order
	Status  int                `json:"status"`
	Type    string             `json:"type,omitempty"` // the media type
	// MovedTo is the origin's new URL, if the site redirects its files there for good.
	MovedTo string `json:"moved_to,omitempty"`
}

// String says what the site does, as in "answers 404 (text/html) in place of its files".
func (d Denial) String() string {
	switch {
	case d.MovedTo != "":
		return fmt.Sprintf("redirects its files to %s with %d", d.MovedTo, d.Status)
	case d.Type != "":
		return fmt.Sprintf("answers %d (%s) in place of its files", d.Status, d.Type)
	}
	return fmt.Sprintf("answers %d in place of its files", d.Status)
}

// DenialsAt returns the denials that one of the report's nodes gets, as far as they are known.
func (r Report) DenialsAt(n Node) []Denial {
	switch {
	case n.Self:
		return r.Denials
	case n.Figures == nil:
		return nil
	}
	return n.Figures.Denials
}
