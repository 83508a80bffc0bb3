package route

import "net/http"

// regional handles a regional hostname. The user chose that region, so it serves whenever it can. named is -1 if
// it stands for this node's region and that region has no file.
func (c *chooser) regional(named int) (Action, int, why) {
	r, q := c.r, &c.q
	self := r.plan.self
	able := r.canServe(named)
	switch {
	case q.Forwarded:
		return Serve, self, becauseForwarded
	case named == self && able:
		return Serve, self, becauseNamed
	case r.world.Isolated:
		return Serve, self, becauseIsolated
	case named == self:
		return c.proxyToSubstitute()
	case able && !r.states[named].lacks(q.Class):
		return Proxy, named, becauseNamedOther
	}
	return Serve, self, becauseNamedUnable
}

// canServe reports whether region i can serve. -1 means this node's region when it has no file.
func (r *Router) canServe(i int) bool {
	if i < 0 {
		s := r.world.status(r.world.Self)
		return s.Serving && s.Draining == ""
	}
	return r.states[i].able
}

// canonical handles the canonical hostname, following routing.navigation and routing.api.
func (c *chooser) canonical(chosen int) (Action, int, why) {
	r, q := c.r, &c.q
	self := r.plan.self
	able := r.canServe(self)
	readOnly := q.Method == http.MethodGet || q.Method == http.MethodHead
	stay := q.Stay && !q.Force

	switch {
	case q.Forwarded:
		return Serve, self, becauseForwarded
	case r.world.Isolated:
		return Serve, self, becauseIsolated
	case chosen < 0 && !able && c.substitute() >= 0: // this node reaches a region that the client does not
		return c.proxyToSubstitute()
	case chosen < 0:
		return Serve, self, becauseNoCandidate
	case chosen == self:
		return Serve, self, becauseNearest
	case able && stay:
		return Serve, self, becauseStay
	}

	if q.Navigation && readOnly && !q.NoRedirect {
		if !stay && r.plan.network.Navigation != "serve" {
			return Redirect, chosen, becauseNavigation
		}
		if able {
			return Serve, self, becauseNavigationServe
		}
	} else if able {
		switch r.plan.network.API {
		case "proxy":
			return Proxy, chosen, becauseAPIProxy
		case "redirect":
			if !readOnly {
				return Serve, self, becauseMethod
			}
			if q.NoRedirect {
				return Serve, self, becauseNoRedirect
			}
			return Redirect, chosen, becauseAPIRedirect
		}
		return Serve, self, becauseAPIServe
	}

	// This region cannot serve, and the request must not be redirected.
	return c.proxyToSubstitute()
}

// keepsHostname reports whether the request has a dataset's hostname, and does not ask for a redirect.
func (c *chooser) keepsHostname() bool {
	_, ofDataset := c.r.world.Map.DatasetByHost(hostname(c.q.Host))
	return ofDataset && !c.q.Force
}

// datasetHostname replaces a redirect. A dataset's hostname has no regional form, and its clients rely on their paths.
func (c *chooser) datasetHostname() (Action, int, why) {
	if self := c.r.plan.self; c.r.canServe(self) {
		return Serve, self, becauseDatasetHostname
	}
	return c.proxyToSubstitute()
}

// proxyToSubstitute proxies a request that this region cannot serve. If no other region can, it is served here anyway.
func (c *chooser) proxyToSubstitute() (Action, int, why) {
	if to := c.substitute(); to >= 0 {
		return Proxy, to, becauseSubstitute
	}
	return Serve, c.r.plan.self, becauseNoOther
}
