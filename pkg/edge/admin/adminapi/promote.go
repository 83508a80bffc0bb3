package adminapi

// PromotionPreview is the response to GET /promote/preview?origin=N&dataset=NAME.
type PromotionPreview struct {
	Origin    int      `json:"origin"`    // the one that would lead
	Vanishing []string `json:"vanishing"` // the served species that it lacks
}
