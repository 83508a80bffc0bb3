package display

import "mirrornet/pkg/apispec"

// Works reports whether the catalogue has an endpoint whose examples work on this server. Pages suggest only such
// endpoints, and take all their examples from them. e may be nil.
func Works(e *apispec.Endpoint) bool { return e != nil && e.Unavailable == "" && !e.NoData }
