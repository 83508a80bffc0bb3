package status

import "mirrornet/pkg/protocol/provenance"

// Foreign describes the responses that another program sends in the place of an origin or a node, such as a proxy's
// maintenance page.
type Foreign struct {
	Status int    `json:"status"`
	Type   string `json:"type,omitempty"` // the media type
}

// String returns a clause about the origin or node, or "" if f is nil.
func (f *Foreign) String() string {
	if f == nil {
		return ""
	}
	return (*provenance.Foreign)(f).Error()
}
