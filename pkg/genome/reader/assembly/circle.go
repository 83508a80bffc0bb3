package assembly

// Wraps reports whether the slice crosses the origin of a circular sequence. Such a slice runs from Start to the
// sequence's end, and on from 1 to End.
func (s Slice) Wraps() bool { return s.Start > s.End+1 && s.On != nil && s.On.circular }

// Parts splits a slice that wraps at the origin. It returns any other slice whole. The parts are in reading direction.
func (s Slice) Parts() []Slice {
	if !s.Wraps() {
		return []Slice{s}
	}

	before, after := s, s
	before.End, after.Start = s.On.Length, 1
	if s.Forward() {
		return []Slice{before, after}
	}
	return []Slice{after, before}
}

// unrolled returns a slice that wraps with its End counted past the end of the sequence.
func (s Slice) unrolled() Slice {
	s.End += s.On.Length
	return s
}

// rolled is the inverse of unrolled. It brings positions past the end of the sequence back onto it.
func (s Slice) rolled() Slice {
	if s.Start > s.On.Length {
		s.Start -= s.On.Length
	}
	if s.End > s.On.Length {
		s.End -= s.On.Length
	}
	return s
}
