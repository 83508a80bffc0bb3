package explorer

import (
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/snippet"
)

// scriptData is the JSON that the page embeds for explorer.js.
type scriptData struct {
	Opening   string             `json:"opening"`   // permalink of the example that the page sends by itself, or ""
	Here      string             `json:"here"`      // name of this region
	Base      string             `json:"base"`      // URL of this region
	Canonical string             `json:"canonical"` // canonical URL; "" if it is used as Base
	Prefix    string             `json:"prefix"`    // selects the dataset on this host
	Regions   []regionData       `json:"regions"`
	Endpoint  endpointData       `json:"endpoint"`
	Languages []snippet.Language `json:"languages"`
}

type regionData struct {
	Name  string `json:"name"`
	Title string `json:"title"`
	URL   string `json:"url"`
	State string `json:"state"`
}

// endpointData is the part of an endpoint that request.js needs to build a request.
type endpointData struct {
	ID       string      `json:"id"`
	Method   string      `json:"method"`
	Paths    []string    `json:"paths"` // path patterns, the main one first
	Suffixes []string    `json:"suffixes"`
	Fields   []fieldData `json:"fields"`
	ListOf   string      `json:"list_of,omitempty"`
	MaxItems int         `json:"max_items,omitempty"`
	Versions bool        `json:"versions,omitempty"` // the endpoint accepts old versions of an ID
	Variants bool        `json:"variants,omitempty"` // the batch is a list of variants
	Streams  []string    `json:"streams,omitempty"`  // formats for which the batch is sent as lines
}

type fieldData struct {
	Key       string       `json:"key"`
	Name      string       `json:"name"`
	In        string       `json:"in"` // path, query or body
	Type      apispec.Type `json:"type"`
	Required  bool         `json:"required,omitempty"`
	Repeated  bool         `json:"repeated,omitempty"`
	Lenient   bool         `json:"lenient,omitempty"`
	Examples  []string     `json:"examples,omitempty"`
	Allowed   []string     `json:"allowed,omitempty"`
	CaseBlind bool         `json:"case_blind,omitempty"`
	Private   bool         `json:"private,omitempty"` // see isPrivate
}
