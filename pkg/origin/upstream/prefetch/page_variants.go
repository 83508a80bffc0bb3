package prefetch

import (
	"context"
	"errors"
	"net/url"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/genevariants"
)

// fetchVariants stores the table of a gene's variants. If the server lacks that endpoint, it stores the responses from
// which a mirror builds the table.
func (f *fetcher) fetchVariants(ctx context.Context, gene feature) error {
	r, err := f.get(ctx, call{target: "/variation/" + url.PathEscape(gene.Species) + "/gene/" + url.PathEscape(gene.ID)})
	if err != nil || !r.isRejection() {
		return err
	}

	var request ensembl.Call
	request.Path = map[string]string{"species": gene.Species, "gene": gene.ID}
	_, err = genevariants.Module().Endpoints[0].Substitute(ctx, request, f.read)

	if _, isRefusal := errors.AsType[*ensembl.Error](err); isRefusal { // the page then shows the plain list
		return nil
	}
	return err
}
