package node

import (
	"errors"

	"mirrornet/pkg/edge/settings"
)

// A reloadStep prepares one part of the node for new settings. It does all work that can fail, and changes nothing.
type reloadStep func(next settings.Config) (change, error)

// A change is the result of a reloadStep. Exactly one of its functions is called. Either may be nil.
type change struct{ apply, abandon func() }

// reloadSteps lists the steps in the order in which their changes are applied.
func (r *reloader) reloadSteps() []reloadStep {
	return []reloadStep{r.access.prepare, r.reloadMemory, r.reloadDNS, r.geo.prepareReload, r.reloadEdge}
}

// applySettings applies the changes of all steps. If one step fails, it applies no change.
func applySettings(next settings.Config, steps []reloadStep) (err error) {
	var changes []change
	for _, step := range steps {
		var c change
		if c, err = step(next); err != nil {
			break
		}
		changes = append(changes, c)
	}
	for _, c := range changes {
		finish := c.apply
		if err != nil {
			finish = c.abandon
		}
		if finish != nil {
			finish()
		}
	}
	return err
}

func (r *reloader) reloadMemory(next settings.Config) (change, error) {
	if next.Memory == r.current().Memory {
		return change{}, nil
	}
	return change{apply: func() {
		r.cache.resize(next.Memory)
		r.memory.setCache(next.Memory)
	}}, nil
}

func (r *reloader) reloadDNS(next settings.Config) (change, error) {
	server := r.nameServer.Load()
	if server == nil || next.DNS.Limit == r.current().DNS.Limit {
		return change{}, nil
	}
	return change{apply: func() { server.SetLimit(next.DNS.Limit) }}, nil
}

// reloadEdge is the last step, because it invalidates the fast path's aliases.
func (r *reloader) reloadEdge(next settings.Config) (change, error) {
	if next.Files.Default != r.started.Files.Default {
		return change{}, errors.New("files: a reload cannot exchange an API and a download site; restart the node")
	}
	if changed, _ := r.current().Changes(next); len(changed) == 0 {
		return change{}, nil
	}
	return change{apply: func() {
		r.transport.SetConnectTimeout(next.Timeouts.Connect)
		r.stuckClients.SetTimeout(next.Timeouts.Send)
		_ = r.edge.Reconfigure(edgeSettings(next)) // cannot fail: valid settings have an origin
	}}, nil
}
