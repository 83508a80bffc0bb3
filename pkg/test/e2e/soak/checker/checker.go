// Package checker judges the answers that clients of a soak get. It compares each one with a reference origin, and
// with the purges and releases that came before it. It imports only the standard library, so it cannot share a fault
// with the edge.
//
// The data carries marks that tell where a body comes from. See [ReleaseMark], [PinnedMark] and [EditionMark].
package checker

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
)

// Dataset names one of the soak's datasets.
type Dataset string

// The datasets have the same genes and sequences. Their marks tell them apart.
const (
	Default Dataset = "default" // switches releases
	Pinned  Dataset = "pinned"  // never changes
	Mirror  Dataset = "mirror"  // an upstream server's; its edition changes before each purge, and its release never
	Relayed Dataset = "relayed" // has the data and the mark of Pinned, from origins that stall on demand
)

// PinnedMark is in the genes of [Pinned].
const PinnedMark = "_soakP00000"

// ReleaseMark is in the genes of one release of [Default].
func ReleaseMark(release int) string { return fmt.Sprintf("_soakR%05d", release) }

// EditionMark is in the genes of [Mirror]. Its reference has PinnedMark in that place.
func EditionMark(edition int) string { return fmt.Sprintf("_soakE%05d", edition) }

var (
	anyMark     = regexp.MustCompile(`_soak[PRE]\d{5}`)
	editionMark = regexp.MustCompile(`_soakE(\d{5})`)
)

// A Request is all that determines a response.
type Request struct {
	Dataset Dataset
	Target  string // the path and the query, without a dataset's prefix
	Accept  string
	Body    string // JSON; empty for a GET
}

// Method returns GET or POST.
func (r Request) Method() string {
	if r.Body == "" {
		return http.MethodGet
	}
	return http.MethodPost
}

// An Answer is a complete response.
type Answer struct {
	Request
	Sent http.Header // of the request
	Held []byte      // the body whose ETag was sent in If-None-Match
	// Chunked means that the request has not stated the length of its body.
	Chunked bool
	// Direct means that the client has asked an origin. That names no dataset, and no purge binds it.
	Direct bool

	Node, Region string
	Begin, End   time.Time

	Status  int
	Header  http.Header
	Payload []byte // as received
}

// Content returns the bytes that the client has in the end.
func (a Answer) Content() ([]byte, error) {
	if a.Status == http.StatusNotModified {
		return a.Held, nil
	}

	coding := a.Header.Get("Content-Encoding")
	if coding == "" {
		return a.Payload, nil
	}
	if coding != "gzip" || a.Sent.Get("Accept-Encoding") != "gzip" {
		return nil, fmt.Errorf("the client did not accept the coding %q", coding)
	}

	reader, err := gzip.NewReader(bytes.NewReader(a.Payload))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(reader)
}

// Kind is a kind of violation.
type Kind string

// The kinds of violation.
const (
	WrongByte    Kind = "wrong byte"
	Purged       Kind = "purged response"
	Foreign      Kind = "foreign response"
	MixedRelease Kind = "mixed release"
	Uncached     Kind = "batch that bypassed the cache"
	Stuck        Kind = "client stuck behind a stall"
)

// A Verdict is the judgement of one answer.
type Verdict struct {
	Violation Kind      // empty if the answer is right
	Reason    string    // what is wrong with the answer, or old about an exempt one
	Reference *Response // nil if there is none for the answer's release

	AfterPurge bool // a purge covered the request and bound its node
	// Exempt names the exception of the manual that allows an old response.
	Exempt string
}

// A Checker is safe for concurrent use.
type Checker struct {
	client *http.Client

	mu         sync.Mutex // guards the fields below
	references map[version]string
	responses  map[question]*Response
	size       int                          // of responses, in bytes
	owners     map[[sha256.Size]byte]string // a target that has this body
	purges     []Purge
	outages    []*outage
	sightings  []sighting
}

// New returns a Checker that asks its references through client.
func New(client *http.Client) *Checker {
	return &Checker{
		client:     client,
		references: map[version]string{},
		responses:  map[question]*Response{},
		owners:     map[[sha256.Size]byte]string{},
	}
}

// Check judges an answer. An error means that the reference did not respond.
func (c *Checker) Check(a Answer) (Verdict, error) {
	named := cmp.Or(a.Header.Get("Mirror-Dataset"), string(Default))
	if named != string(a.Dataset) && !a.Direct {
		return Verdict{Violation: Foreign, Reason: "Mirror-Dataset names " + named}, nil
	}

	release := a.Header.Get("Ensembl-Release")
	want, err := c.Reference(a.Request, release)
	if err != nil {
		return Verdict{}, err
	}
	if want == nil {
		kind := MixedRelease
		if a.Status >= http.StatusBadRequest && release == "" {
			kind = WrongByte
		}
		reason := fmt.Sprintf("status %d, and no origin has the release %q", a.Status, release)
		return Verdict{Violation: kind, Reason: reason}, nil
	}

	verdict := Verdict{Reference: want}
	content, err := a.Content()
	if err != nil {
		verdict.Violation, verdict.Reason = WrongByte, err.Error()
		return verdict, nil
	}

	verdict.Violation, verdict.Reason = c.compare(a, content, want)
	if verdict.Violation == "" && !a.Direct {
		c.checkPurges(a, content, &verdict)
	}
	if verdict.Violation == "" && a.Dataset == Default {
		c.checkOrder(a, &verdict)
	}
	if verdict.Violation == "" && a.Chunked {
		c.checkFraming(a, &verdict)
	}
	return verdict, nil
}

// compare returns no kind if the answer equals the reference's.
func (c *Checker) compare(a Answer, content []byte, want *Response) (Kind, string) {
	status, body := want.Status, want.Body
	offset := 0

	switch {
	case status != http.StatusOK:
	case a.Status == http.StatusNotModified && a.Sent.Get("If-None-Match") != "":
		status = a.Status
	case a.Status == http.StatusPartialContent:
		first, last, ok := selected(a.Sent.Get("Range"), len(body))
		if !ok {
			return WrongByte, fmt.Sprintf("status 206, but Range %q selects nothing", a.Sent.Get("Range"))
		}

		contentRange := fmt.Sprintf("bytes %d-%d/%d", first, last, len(body))
		if got := a.Header.Get("Content-Range"); got != contentRange {
			return WrongByte, fmt.Sprintf("Content-Range is %q, and should be %q", got, contentRange)
		}
		status, body = a.Status, body[first:last+1]
		offset = first
	}

	if a.Dataset == Mirror {
		content = withoutEditions(content, want.Body, offset)
	}
	if !bytes.Equal(content, body) {
		return c.classify(a, content, body)
	}
	if a.Status != status {
		return WrongByte, fmt.Sprintf("the status is %d, and should be %d", a.Status, status)
	}

	gotType, wantType := a.Header.Get("Content-Type"), want.Header.Get("Content-Type")
	if a.Status != http.StatusNotModified && gotType != wantType {
		return WrongByte, fmt.Sprintf("Content-Type is %q, and should be %q", gotType, wantType)
	}
	return "", ""
}

// selected returns the first and the last byte that "bytes=2-5", "bytes=2-" or "bytes=-5" selects from a body.
func selected(header string, length int) (first, last int, ok bool) {
	from, to, isRange := strings.Cut(strings.TrimPrefix(header, "bytes="), "-")

	first, last = number(from), length-1
	switch {
	case from == "":
		first = max(0, length-number(to))
	case to != "":
		last = min(last, number(to))
	}
	return first, last, isRange && first <= last
}

// withoutEditions returns content with the edition 0 in each mark, also in one that a range has cut. content should
// equal the reference from offset on.
func withoutEditions(content, reference []byte, offset int) []byte {
	content = editionMark.ReplaceAllLiteral(content, []byte(EditionMark(0)))

	// Only a mark at one of the two ends can be cut.
	mark := []byte(EditionMark(0))
	for _, cut := range []int{offset, offset + len(content)} {
		for begin := max(0, cut-len(mark)+1); begin < min(cut, len(reference)); begin++ {
			if !bytes.HasPrefix(reference[begin:], mark) {
				continue
			}

			from, to := begin+len("_soakE")-offset, begin+len(mark)-offset
			for i := max(0, from); i < min(to, len(content)); i++ {
				if unicode.IsDigit(rune(content[i])) {
					content[i] = '0'
				}
			}
		}
	}
	return content
}

// classify names the violation of a body that differs from the reference's.
func (c *Checker) classify(a Answer, got, want []byte) (Kind, string) {
	own := map[Dataset]string{
		Default: ReleaseMark(number(a.Header.Get("Ensembl-Release"))),
		Pinned:  PinnedMark,
		Relayed: PinnedMark,
		Mirror:  EditionMark(0),
	}[a.Dataset]

	marks := anyMark.FindAllString(string(got), -1)
	if i := slices.IndexFunc(marks, func(mark string) bool { return mark != own }); i >= 0 {
		reason := fmt.Sprintf("the body has the mark %s, and should have only %s", marks[i], own)
		if a.Dataset == Default && marks[i] == ReleaseMark(number(marks[i][len("_soakR"):])) {
			return MixedRelease, reason
		}
		return Foreign, reason
	}

	c.mu.Lock()
	owner, known := c.owners[sha256.Sum256(got)]
	c.mu.Unlock()
	if known {
		return Foreign, "the body belongs to " + owner
	}

	at := 0
	for at < min(len(got), len(want)) && got[at] == want[at] {
		at++
	}
	return WrongByte, fmt.Sprintf("status %d; byte %d of %d begins %.80q, and should begin %.80q",
		a.Status, at, len(got), got[at:], want[at:])
}
