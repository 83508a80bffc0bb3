package status

// Held is the condition of a region or node that answers again, but gets no clients yet in case it fails again. Its
// State stays what routing uses: unreachable or draining, and serving in its own report.
const Held = "held"

// Condition returns what people are told about the region: [Held], or else its State.
func (r Region) Condition() string {
	if !r.HeldUntil.IsZero() {
		return Held
	}
	return r.State
}

// Condition is like [Region.Condition].
func (n Node) Condition() string {
	if !n.HeldUntil.IsZero() {
		return Held
	}
	return n.State
}

// Reason returns why the region is not serving, or when its drain ends.
func (r Region) Reason() string {
	switch {
	case r.Drained != "":
		return "drained " + r.Drained
	case r.Condition() == "serving":
		return ""
	}
	return r.Why
}
