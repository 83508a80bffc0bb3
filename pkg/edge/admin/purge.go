package admin

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/textfile"
)

// maxPurgeBody leaves room for the quotes, escapes and indentation of the largest valid purge.
const maxPurgeBody = 4 * purge.MaxBytes

// Purge adds POST /purge. execute gets only valid requests. An incomplete receipt also has status 200, because the
// purge is in force.
func (rs *Routes) Purge(execute func(*http.Request, purge.Request) (rollout.Receipt, error)) {
	rs.router.Post("/purge", func(w http.ResponseWriter, r *http.Request) {
		var receipt rollout.Receipt
		request, err := readPurge(r.Body)
		if err == nil {
			receipt, err = execute(r, request)
		}
		if invalid, ok := errors.AsType[*purge.RequestError](err); ok && invalid.Field != "" {
			writeJSON(w, purge.Status(err),
				map[string]string{"error": err.Error(), "field": invalid.Field, "problem": invalid.Problem})
			return
		}
		if err != nil {
			writeError(w, purge.Status(err), err)
			return
		}
		writeJSON(w, http.StatusOK, receipt)
	})
}

func readPurge(body io.Reader) (request purge.Request, err error) {
	text, err := io.ReadAll(io.LimitReader(body, maxPurgeBody+1))
	if len(text) > maxPurgeBody {
		// Many clients read the response only after they have sent the whole body.
		_, _ = io.CopyN(io.Discard, body, 8*maxPurgeBody)
		return request, &purge.RequestError{TooLarge: true, Problem: fmt.Sprintf(
			"the body exceeds the limit of %d URLs, tags and prefixes or %d bytes; split the purge, or purge all",
			purge.MaxItems, purge.MaxBytes)}
	}
	if err == nil {
		text, err = textfile.Decode(text)
	}
	if err == nil {
		err = decodePurge(text, &request)
	}
	if err != nil {
		return request, &purge.RequestError{Problem: fmt.Sprintf(`invalid body: %.200v; write JSON like `+
			`{"tags": ["lookup"], "soft": true}, with the lists urls, tags and prefixes, or {"all": true}`, err)}
	}
	return request, request.Validate()
}

func decodePurge(text []byte, request *purge.Request) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()

	err := decoder.Decode(request)
	if err == io.EOF {
		return errors.New("it is empty")
	}
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && mismatch.Field != "" {
		return fmt.Errorf("unexpected %s in %s", mismatch.Value, mismatch.Field)
	}
	if err != nil {
		return err
	}

	if _, err := decoder.Token(); err != io.EOF {
		return errors.New("text follows the JSON object")
	}
	return nil
}
