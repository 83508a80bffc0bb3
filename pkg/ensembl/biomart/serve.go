package biomart

import (
	"context"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/martquery"
)

func metadata(_ context.Context, _ ensembl.Call, r martquery.Metadata) (ensembl.Answer, error) {
	return ensembl.Answer{}, ensembl.BadRequest("%s%.40s", martquery.MetadataError, r.Type)
}

func answer(_ context.Context, _ ensembl.Call, q *martquery.Query) (ensembl.Answer, error) {
	return ensembl.Answer{}, ensembl.BadRequest("Dataset %.100s NOT FOUND", q.Datasets[0].Name)
}
