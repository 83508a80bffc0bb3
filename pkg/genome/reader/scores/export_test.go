package scores

// Values returns the first of the target's [Source.Records].
func (s *Source) Values(rows []Row, t Target, param string) []Value {
	records := s.Records(rows, t, param)
	if len(records) == 0 {
		return nil
	}
	return records[0]
}
