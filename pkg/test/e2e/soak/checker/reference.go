package checker

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

const (
	// maxRemembered limits the bytes of the references' responses that a Checker keeps.
	maxRemembered = 128 << 20
	// attempts allows for a reference that closes an unused connection just as a request is sent on it.
	attempts = 3
)

// A Response is that of a reference origin.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
}

type version struct {
	dataset Dataset
	release string
}

type question struct {
	Request
	release string
}

// SetReference names the origin that has one release of a dataset. With an empty URL, that release is no longer
// allowed.
func (c *Checker) SetReference(dataset Dataset, release int, url string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.references[version{dataset, strconv.Itoa(release)}] = url
}

// Reference returns the right response, or nil if the release has no reference.
func (c *Checker) Reference(r Request, release string) (*Response, error) {
	c.mu.Lock()
	url, response := c.references[version{r.Dataset, release}], c.responses[question{r, release}]
	c.mu.Unlock()

	if url == "" {
		return nil, nil
	}
	if response != nil {
		return response, nil
	}

	response, err := c.ask(url, r)
	for attempt := 1; err != nil && attempt < attempts; attempt++ {
		response, err = c.ask(url, r)
	}
	if err != nil {
		return nil, fmt.Errorf("the reference of %s, release %s: %w", r.Dataset, release, err)
	}
	if r.Dataset == Mirror {
		response.Body = bytes.ReplaceAll(response.Body, []byte(PinnedMark), []byte(EditionMark(0)))
	}

	c.remember(question{r, release}, response)
	return response, nil
}

func (c *Checker) ask(url string, r Request) (*Response, error) {
	request, err := http.NewRequest(r.Method(), url+r.Target, strings.NewReader(r.Body))
	if err != nil {
		return nil, err
	}

	request.Header.Set("Accept", r.Accept)
	request.Header.Set("Accept-Encoding", "identity")
	if r.Body != "" {
		request.Header.Set("Content-Type", "application/json")
	}

	response, err := c.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if response.StatusCode >= http.StatusInternalServerError {
		return nil, fmt.Errorf("%s: %s: %.200s", r.Target, response.Status, body)
	}
	return &Response{response.StatusCode, response.Header, body}, nil
}

func (c *Checker) remember(q question, response *Response) {
	const overhead = 2 << 10 // of the header and the map entries
	digest := sha256.Sum256(response.Body)

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.size > maxRemembered {
		clear(c.responses)
		clear(c.owners)
		c.size = 0
	}

	c.responses[q] = response
	c.owners[digest] = fmt.Sprintf("%s as %s", q.Target, q.Accept)
	c.size += len(response.Body) + overhead
}

// number returns 0 for a text that is no number.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}
