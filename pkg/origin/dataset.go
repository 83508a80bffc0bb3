package origin

import (
	"bytes"
	"net/http"
	"regexp"
	"sync"

	"mirrornet/pkg/protocol/header"
)

var datasetName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[a-z][a-z0-9-]{0,62}$`)
})

// linkRoot returns the path that the links of a page begin with. It keeps them inside an edge's dataset, and is empty
// for any other client.
func linkRoot(r *http.Request) string {
	name := r.Header.Get(header.Dataset)
	if !datasetName().MatchString(name) {
		return ""
	}

	return "/datasets/" + name
}

// rootedOpenAPI returns an OpenAPI document whose server is root.
func rootedOpenAPI(document []byte, root string) []byte {
	if root == "" {
		return document
	}
	return bytes.Replace(document, []byte(`"servers":[{"url":"/"}]`), []byte(`"servers":[{"url":"`+root+`"}]`), 1)
}

// varyByRoot keeps a shared cache from giving a dataset's page to other clients.
func varyByRoot(h http.Header, root string) {
	if root != "" {
		h.Add("Vary", header.Dataset)
	}
}
