package node

import "mirrornet/cmd/edge/internal/settings"

// A reloadStep prepares one part of the node for new settings. It does all work that can fail, and changes nothing.
type reloadStep func(next settings.Config) (change, error)

// A change is the result of a reloadStep. Exactly one of its functions is called. Either may be nil.
type change struct{ apply, abandon func() }

// reloadSteps lists the steps in the order in which their changes are applied.
func (n *node) reloadSteps() []reloadStep {
	return []reloadStep{}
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
