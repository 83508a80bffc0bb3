package e2e

import (
	"slices"
	"strings"
)

// A backupPage runs the blocks of docs/operate.md. Its folder stands for the root of a machine.
type backupPage struct {
	folder
	waiting []string // the blocks that have not run yet
}

// checkBackups saves, destroys and restores everything that docs/operate.md has commands for.
func (f folder) checkBackups(root, text string) {
	p := &backupPage{folder: f}
	here := strings.NewReplacer("-C / ", "-C . ", "-C /\n", "-C .\n", " /etc/", " etc/", " /var/", " var/")

	for _, b := range blocks("docs/operate.md", text) {
		if b.language == "sh backup" {
			p.waiting = append(p.waiting, here.Replace(b.text))
		}
	}

	p.run("mkdir -p backup etc/systemd/system/edge.socket.d var/lib/mirrornet/origin")
	p.run(`origin load --from "$1/pkg/origin/testdata/dump" --db var/lib/mirrornet/origin/ensembl/`, root)
	p.start("origin", "origin serve --db var/lib/mirrornet/origin/ensembl/")

	p.restoreNode()
	p.restoreData()
	p.restoreMirror()

	if len(p.waiting) > 0 {
		p.Errorf("these blocks of docs/operate.md did not run: %q", p.waiting)
	}
}

// follow runs the block that has the given words. It repeats a block that fails, as the page advises for tar.
func (p *backupPage) follow(words string) {
	p.Helper()

	i := slices.IndexFunc(p.waiting, func(block string) bool { return strings.Contains(block, words) })
	if i < 0 {
		p.Fatalf("docs/operate.md has no block with %q", words)
	}

	p.expect(p.waiting[i], "")
	p.waiting = slices.Delete(p.waiting, i, i+1)
}

// start runs a server that kill can end.
func (p *backupPage) start(name, command string) {
	p.serve(command + " $(echo $$ >" + name + ".pid)")
}

// kill ends a server as a power failure would, and waits until its port is closed.
func (p *backupPage) kill(name, port string) {
	p.Helper()
	p.run("kill -KILL $(cat " + name + ".pid)")
	p.expect("! curl -s http://127.0.0.1:"+port, "")
}

// restoreNode loses the first of two nodes, with the operator's key. The network changes after the backup.
func (p *backupPage) restoreNode() {
	const (
		serveEurope = "edge serve --config etc/mirrornet/edge.yaml"
		atEurope    = " --config etc/mirrornet/edge.yaml"
		atAsia      = " --config asia/edge.yaml"
	)

	p.run(`edge init --dir etc/mirrornet --state var/lib/mirrornet/edge --origins http://127.0.0.1:8000 \
		--node europe-1 --region europe --country GB --url http://europe.localhost:8080 --gossip-listen 127.0.0.1:7946`)
	p.start("europe", serveEurope+" --cache-disk var/lib/mirrornet/edge/cache")
	p.expect("curl -sf http://127.0.0.1:9080/readyz", "ok")

	p.run(`edge invite --region asia` + atEurope + ` | grep -o 'mnjoin[^ ]*' >token
		edge join --token-file token --dir asia --node asia-1 --url http://asia.localhost:8082 --country SG \
			--listen-http :8082 --admin-listen 127.0.0.1:9082 --gossip-listen 127.0.0.1:7948 --cache-memcached none`)
	p.start("asia", "edge serve"+atAsia)
	p.expect("edge regions"+atEurope, "All 2 nodes run revision")
	p.expect("grep asia-1 var/lib/mirrornet/edge/members.json", "")

	p.expect("edge drain asia --for 2h"+atEurope, "drained")
	p.expect("edge drain"+atAsia, "region asia")
	p.follow("-czf backup/node.tar.gz")
	p.follow("install -m 600")
	p.run(`tar -tf backup/node.tar.gz >names; test -z "$(grep -E 'operator\.key|/cache|/invitations' names)"`)

	p.run("edge resume asia" + atEurope)
	p.expect("! edge drain"+atAsia+" | grep 'region asia'", "")
	p.run("edge regions export later" + atAsia + "; echo 'serves: {countries: [SA]}' >>later/asia.yaml")
	p.expect("edge regions apply later --yes --message 'After the backup'"+atEurope, "Confirmed by 2 of 2")

	p.kill("europe", "9080")
	p.run("rm -r etc var/lib/mirrornet/edge")

	p.follow("-xzf backup/node.tar.gz")
	p.start("europe", serveEurope)
	p.expect("edge regions history"+atEurope, "After the backup")
	p.expect("edge purge --all"+atAsia, "Confirmed by 2 of 2")
	p.run("edge drain" + atEurope + " >drains; ! grep 'region asia' drains")

	// The page applies unchanged files. A change shows that the nodes accept the copy's signature.
	p.follow("--operator-key-file backup/operator.key")
	p.run("sed -i s/SA/AE/ network/asia.yaml")
	p.expect("edge regions apply network --yes --operator-key-file backup/operator.key", "Confirmed by 2 of 2")

	p.kill("asia", "9082")
}

// restoreData requires the same bytes from the restored folder, also through the edge.
func (p *backupPage) restoreData() {
	const path = "/info/species?content-type=application/json"

	p.expect("curl -sf 'http://127.0.0.1:8000"+path+"' | tee before", "homo_sapiens")
	p.follow("-cf backup/data.tar")

	p.kill("origin", "8000")
	p.run("rm -r var/lib/mirrornet/origin/ensembl")

	p.follow("-xf backup/data.tar")
	p.start("origin", "origin serve --db var/lib/mirrornet/origin/ensembl/")
	p.expect("curl -sf 'http://127.0.0.1:8000"+path+"' | cmp - before", "")
	p.expect("curl -sf 'http://europe.localhost:8080"+path+"' | cmp - before", "")

	p.kill("europe", "9080")
}

// restoreMirror requires the stored response from the restored folder, while the mirrored server is down.
func (p *backupPage) restoreMirror() {
	const (
		serve = "origin serve --listen 127.0.0.1:8001 --upstream http://127.0.0.1:8000 " +
			"--cache-dir var/lib/mirrornet/origin/cache"
		ask = "curl -sf 'http://127.0.0.1:8001/info/species?content-type=application/json' | cmp - before"
	)

	p.start("mirror", serve)
	p.expect(ask+" && grep -rq info/species var/lib/mirrornet/origin/cache", "")
	p.follow("-cf backup/mirror.tar")

	p.kill("mirror", "8001")
	p.kill("origin", "8000")
	p.run("rm -r var/lib/mirrornet/origin/cache")

	p.follow("-xf backup/mirror.tar")
	p.start("mirror", serve)
	p.expect(ask, "")
}
