package main

import (
	"fmt"
	"testing"
)

// A signed revision is all that a network needs to mirror a site.
func TestApplyFiles(t *testing.T) {
	parallel(t)
	f, o := newFleet(t), newOperator(t)
	files := map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile, "asia.yaml": asiaFile}
	europe, asia := f.prepare(t, "europe", files), f.prepare(t, "asia", files)

	europe.config.Disk = t.TempDir()
	europe.config.DiskSize, europe.config.Files.Size = 16<<20, 32<<20
	o.equip(europe)
	o.equip(asia)
	europe.await(asia.config.Node, func() string { return europe.command("members") })

	site := namedOrigin(t, "site")
	apply := func(kind string) string {
		o.write("network.yaml", networkFile+fmt.Sprintf("datasets: {ftp: {kind: %s, origins: [%s]}}\n", kind, site))
		return o.revise(europe, "apply", o.at)
	}
	o.write("europe.yaml", europeFile)
	o.write("asia.yaml", asiaFile)
	o.expect(apply("files"), "Confirmed by 2 of 2")

	europe.awaitBody("", "/datasets/ftp/a", "site /a")
	europe.shows("/metrics", `mirrornet_store_entries{tier="files"} 1`)
	asia.awaitBody("", "/datasets/ftp/", "site /")
	asia.shows("/status.json", "pass through")

	europe.awaitBody("", "/-/network", "of "+site)
	europe.awaitBody("", "/datasets/ftp/-/network", `/datasets/ftp/">Files`)
	europe.expectOutput("Go-http-client", "top")

	o.expect(apply("api"), "datasets.ftp.kind cannot change")
}

func TestSingleEdgeMirrorsFiles(t *testing.T) {
	parallel(t)
	site := namedOrigin(t, "site")

	for prefix, api := range map[string]string{
		"": "", "/datasets/ftp": fmt.Sprintf("catalogue: none\norigins: [%s]\n", namedOrigin(t, "api")),
	} {
		e := newConfiguredEdge(t, "--regions=", "--listen-http="+freeAddress(t))
		e.serve(fmt.Sprintf("%sfiles: [%s]\ncache: {disk: %s}\n", api, site, t.TempDir()))

		e.awaitBody("", prefix+"//a", "site /a")
		e.expect(e.command("top"), "Go-http-client")
		e.awaitBody("", "/-/status.json", fmt.Sprintf(`"path": %q`, prefix))
		e.expect(e.command("check", "--live"), "then a cache hit", "MiB for files")

		e.command("block", "--agent", "Go-http-client", "--for", "1h", "--why", "too many files")
		e.expect(e.send("GET", prefix+"/b"), "429", "too many files")
	}
}
