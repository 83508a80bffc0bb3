package cachekeys

import (
	"bytes"
	"context"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/biomart"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
)

const (
	martService = martquery.ServicePath
	plainText   = "text/plain; charset=utf-8"
)

// longResult does not fit in an edge's memory tier.
var longResult = sync.OnceValue(func() []byte { return bytes.Repeat([]byte("ENSG00000157764\n"), store.MaxBody/15) })

// martWithFaults is the real module, with three further datasets: long, broken and unreachable.
func martWithFaults() ensembl.Module {
	m := biomart.Module()

	for i, e := range m.Endpoints {
		m.Endpoints[i].Handle = func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
			names := func(dataset string) bool { return bytes.Contains(c.Body["query"], []byte(`\"`+dataset+`\"`)) }
			write := func(_ context.Context, w io.Writer) error {
				if names("broken") {
					w.Write(longResult()[:2<<20])
					return errors.New("the database has failed")
				}
				_, err := w.Write(longResult())
				return err
			}

			switch {
			case names("unreachable"):
				return ensembl.Answer{}, genomedb.ErrUnavailable
			case names("long"), names("broken"):
				return ensembl.Answer{Stream: &ensembl.Stream{Length: -1, Write: write}}, nil
			}
			return e.Handle(ctx, c)
		}
	}
	return m
}

// addMart makes h the origin of the datasets default and e1. Every client is nearest to asia, and scripts are
// redirected.
func addMart(t *testing.T, n *rig.Network, h *origin.Handler) {
	addDataset(n, "e1", "e1.rest.test", addOrigin(t, n, h))
	n.ChangeNetwork(func(network *region.Network) { network.Home, network.API = "asia", "redirect" })
}

func martOrigin(t *testing.T, cfg origin.Config) *origin.Handler {
	cfg.Modules = []ensembl.Module{martWithFaults()}
	return newOrigin(t, cfg)
}

// isText reports whether a response is whole, has status 200 and the service's type, and begins with prefix.
func isText(r *rig.Response, prefix string) bool {
	return isWhole(r) && r.Header.Get("Content-Type") == plainText && strings.HasPrefix(r.Body, prefix)
}

// wantText checks isText, and further parts of the body.
func wantText(t *testing.T, input string, got *rig.Response, prefix string, parts ...string) {
	t.Helper()

	isMissing := func(part string) bool { return !strings.Contains(got.Body, part) }
	if !isText(got, prefix) || slices.ContainsFunc(parts, isMissing) {
		t.Errorf("%s: got %v, want text that begins with %q and has %q", input, got, prefix, parts)
	}
}

const formType = "application/x-www-form-urlencoded"

func formOf(query string) string { return "query=" + url.QueryEscape(query) }

func postForm(c rig.Caller, query string, fields ...string) *rig.Response {
	return c.Do(http.MethodPost, martService, formOf(query), append(fields, "Content-Type", formType)...)
}

func postChunked(c rig.Caller, query string) *rig.Response {
	withoutLength := io.MultiReader(strings.NewReader(formOf(query)))
	return c.Send(c.NewRequest(http.MethodPost, martService, withoutLength, "Content-Type", formType))
}

func postMultipart(c rig.Caller, query string) *rig.Response {
	var body strings.Builder
	form := multipart.NewWriter(&body)
	form.WriteField("query", query)
	form.Close()

	return c.Do(http.MethodPost, martService+"?", body.String(), "Content-Type", form.FormDataContentType())
}

// geneNames returns a query for the names of some genes.
func geneNames(dataset string, ids ...string) string {
	return `<Query><Dataset name="` + dataset + `"><Filter name="ensembl_gene_id" value="` + strings.Join(ids, ",") +
		`"/><Attribute name="external_gene_name"/></Dataset></Query>`
}
