package fetch

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// DatasetField is the response header in which an edge names the dataset of a response. The default dataset has none.
// A [Client] refuses an edge's response unless the header matches [Source.Dataset], because an edge that does not know
// a dataset may answer from its default one. The Client removes the header from every response.
const DatasetField = "Mirror-Dataset"

var errOtherDataset = errors.New("fetch: the edge has answered from another dataset")

// takeDataset checks and removes the DatasetField of a response from s.
func (s Source) takeDataset(h http.Header) error {
	named := strings.Join(h[DatasetField], ", ")
	delete(h, DatasetField)

	if s.Kind.Edge() && named != s.Dataset {
		return fmt.Errorf("%w: %s is %.40q, want %q", errOtherDataset, DatasetField, named, s.Dataset)
	}
	return nil
}
