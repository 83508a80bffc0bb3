package advice

// ServeRelease tells how to serve a species of another release than the loaded one.
func ServeRelease(species string, release int) string {
	return serveApart("that release", species, Data{Release: release}.dumpSource())
}

// ServeGRCh37 tells how to serve the older human assembly.
func ServeGRCh37() string {
	return serveApart("GRCh37", "homo_sapiens", command{"--from", grch37Site})
}

// serveApart recommends a folder of its own, because the scripts of others may rely on the loaded data.
func serveApart(what, species string, source command) string {
	db := placeholder("DIR/")

	load := append(command{"load"}, source...)
	load = append(load, "--species", species, "--kinds", "core", "--skip-tracks", "--db", db)

	return recommend("The operator can load "+what+" and serve it at another address", load, command{"serve", "--db", db})
}
