package drain

import "slices"

// Adopt shares the drains of an earlier process, unless they have expired or their subject is drained already.
func (d *Drains) Adopt(earlier []Drain) {
	d.mu.Lock()
	defer d.mu.Unlock()
	active := d.List()
	for _, k := range earlier {
		left := k.Until.Sub(d.cfg.Now())
		if left <= 0 || slices.ContainsFunc(active, func(o Drain) bool { return o.Subject() == k.Subject() }) {
			continue
		}
		if err := d.share(k, left); err != nil {
			d.cfg.Logger.Error("cannot restore a drain", "subject", k.Subject(), "error", err)
		}
	}
	d.cfg.OnChange()
}
