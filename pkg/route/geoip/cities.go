package geoip

// CountriesOnly reports whether the database in use places no client more exactly than by country. It judges the
// leading records, because publishers name their types freely. It is false without a database.
func (l *Locator) CountriesOnly() bool {
	db := l.places.current.Load()
	if db == nil {
		return false
	}

	read := 0
	for result := range db.reader.Networks() {
		place := db.record(result).place
		if place.Point.Valid() && place.AccuracyKm < countryKm {
			return false
		}

		read++
		if read == sample {
			break
		}
	}
	return true
}
