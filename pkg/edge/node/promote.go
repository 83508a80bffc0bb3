package node

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/edge/admin"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// promotionLasts is how long gossip keeps a promotion for nodes that are down or cut off. Its effect does not expire.
const promotionLasts = time.Hour

// promote makes this node follow a standby's data, and tells the other nodes.
func (n *node) promote(r *http.Request, request admin.PromoteRequest) (status.Promotion, error) {
	name := cmp.Or(region.DatasetName(request.Dataset), region.DefaultDataset)
	dataset, err := n.edge.Dataset(name)
	if err != nil {
		return status.Promotion{}, err
	}

	p, err := dataset.Promote(r.Context(), request.Origin)
	if err != nil {
		return p, err
	}

	n.logger.Warn("origin promoted", "dataset", string(name), "origin", p.Origin, "release", p.To.Release,
		"client", r.RemoteAddr)
	n.refresh()
	if n.cluster.gossip == nil {
		return p, nil
	}

	value, err := json.Marshal(p)
	if err == nil {
		topic, subject := dataset.PromotionStatement()
		err = n.cluster.gossip.Share(topic, subject, value, promotionLasts)
	}
	if err != nil {
		return p, fmt.Errorf("this node follows origin %d, but cannot tell the others; use another node too: %w",
			p.Origin, err)
	}
	return p, nil
}

// previewPromotion tells what promote would do.
func (n *node) previewPromotion(r *http.Request) (preview adminapi.PromotionPreview, err error) {
	query := r.URL.Query()

	origin, err := strconv.Atoi(cmp.Or(query.Get("origin"), "0"))
	if err != nil {
		return preview, fmt.Errorf("origin %.40q is not a position; write a number such as 2", query.Get("origin"))
	}

	dataset, err := n.edge.Dataset(cmp.Or(region.DatasetName(query.Get("dataset")), region.DefaultDataset))
	if err != nil {
		return preview, err
	}

	preview.Origin, preview.Vanishing, err = dataset.PreviewPromotion(origin)
	return preview, err
}

// differingOrigins counts the responding origins that have other data than this node serves for their dataset.
func differingOrigins(report status.Report) (count float64) {
	origins := slices.Clip(report.Origins)
	for _, d := range report.Datasets {
		if d.Name != region.DefaultDataset {
			origins = append(origins, d.Origins...)
		}
	}

	for _, o := range origins {
		if o.Role.Differs() {
			count++
		}
	}
	return count
}
