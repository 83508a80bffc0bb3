package fetch

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"mirrornet/pkg/protocol/header"
)

var errOtherDataset = errors.New("fetch: the edge has answered from another dataset")

// takeDataset checks and removes [header.Dataset] in a response from s. An edge that does not know a dataset may answer
// from its default one, so its response is refused unless the header matches [Source.Dataset].
func (s Source) takeDataset(h http.Header) error {
	named := strings.Join(h[header.Dataset], ", ")
	delete(h, header.Dataset)

	if s.Kind.Edge() && named != s.Dataset {
		return fmt.Errorf("%w: %s is %.40q, want %q", errOtherDataset, header.Dataset, named, s.Dataset)
	}
	return nil
}
