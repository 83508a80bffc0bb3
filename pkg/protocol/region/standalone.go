package region

// Standalone returns the Map of a single edge that has no region files. Its only region has no URL and no location,
// and there is no canonical URL. Links and redirects are therefore relative, and work under every hostname.
func Standalone(name Name) *Map { return StandaloneWith(name, nil) }

// StandaloneWith is [Standalone] with datasets, which are sorted by name and have no hostnames.
func StandaloneWith(name Name, datasets []Dataset) *Map {
	return &Map{
		regions:  []Region{{Name: name, Title: string(name), State: Serving}},
		network:  Network{Canonical: []string{}, Home: name, Navigation: "serve", API: "serve", Datasets: datasets},
		revision: digest("standalone " + string(name) + datasetsText(datasets)),
	}
}

// Fixed returns a Watcher that reads no folder and always holds m.
func Fixed(m *Map) *Watcher {
	w := &Watcher{}
	w.current.Store(m)
	return w
}
