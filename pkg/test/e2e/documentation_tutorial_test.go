package e2e

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/standin"
)

// The pages name these servers. Inside the test's namespaces, these names lead to stand-ins.
const (
	ensemblHost   = "rest.ensembl.org"
	downloadHost  = "ftp.ensembl.org"
	publisherHost = "data.example.org"
)

// TestTutorialsOnOneMachine runs the blocks that are marked "sh tutorial", as written and each once. Those of a page
// share a folder. A block that is marked "sh tutorial server" runs until another one starts the same program.
// Ensembl is down while a block that is marked "sh tutorial outage" runs. Only a block that is marked
// "sh tutorial eventually" is repeated, until its output matches.
func TestTutorialsOnOneMachine(t *testing.T) {
	bin := isolate(t)
	if bin == "" {
		return
	}

	root := Root(t)
	texts := pages(t, root)
	public := startPublicServers(folder{t, t.TempDir(), bin}, root)

	// The tutorials only link to replicas, and no other page pulls one over HTTPS.
	t.Run("replica", func(t *testing.T) {
		f := folder{t, t.TempDir(), bin}
		f.run(`cp "$1" .`, public.keyFile)

		f.run("origin pull https://" + publisherHost + "/ensembl/ --public-key publisher.pub --db replica/")
		f.serve("origin serve --db replica/ --listen 127.0.0.1:8001")
		f.expect("curl -s http://127.0.0.1:8001/info/species", "homo_sapiens")
	})

	t.Run("mirror", func(t *testing.T) {
		f := folder{t, t.TempDir(), bin}
		servers := f.follow("docs/tutorial-mirror.md", texts, public)

		// The page ends by returning to the mirror's command that has the edge's key.
		servers["origin"].interrupt()
		for _, b := range blocks("", texts["docs/tutorial-mirror.md"]) {
			if strings.Contains(b.text, "--edge-key-file") {
				f.serve(b.text)
			}
		}
		f.expect("curl -sf http://127.0.0.1:8000/lookup/id/ENST00000288602", "ENST00000288602")
		f.expect("curl -s -H 'Accept: text/html' http://127.0.0.1:8080/", "Look up genes")

		// The page asks the reader to open these in the outage.
		public.ensembl.SetState(standin.Down)
		defer public.ensembl.SetState(standin.Up)
		f.expect("curl -s -H 'Accept: text/html' 'http://localhost:8080/?gene=BRCA2'", "Gene")
		f.expect("curl -s 'http://localhost:8080/lookup/id/ENSG00000139618.json?expand=1&mane=1&species=homo_sapiens'",
			`"Transcript":`)
	})

	t.Run("reference of the mirror", func(t *testing.T) {
		f := folder{t, t.TempDir(), bin}
		f.run(`origin load --from "$1/pkg/origin/testdata/dump" --db data/`, root)
		f.follow("docs/mirror.md", texts, public)
	})

	t.Run("download site", func(t *testing.T) {
		if _, err := exec.LookPath("wget"); err != nil {
			t.Skip("the page needs wget: sudo apt-get install wget")
		}

		f := folder{t, t.TempDir(), bin}
		f.follow("docs/files.md", texts, public)
		f.expect("edge files", "/saccharomyces_cerevisiae/Saccharomyces_cerevisiae.R64-1-1.115.gtf.gz")
	})

	t.Run("genome", func(t *testing.T) {
		f := folder{t, t.TempDir(), bin}
		f.follow("docs/tutorial-genome.md", texts, public)
		f.expect("curl -s -H 'Accept: text/html' http://127.0.0.1:8080/", "Look up genes")
		f.expect("curl -s http://127.0.0.1:8080/lookup/id/g1", "abcA")
	})

	t.Run("recipes", func(t *testing.T) {
		const page = "docs/recipes.md"
		f := folder{t, t.TempDir(), bin}
		t.Setenv("BIOMART_CACHE", t.TempDir())

		lacksBiomaRt := f.command(`Rscript -e 'find.package("biomaRt")'`).Run() != nil
		if lacksBiomaRt {
			withoutR, _, _ := strings.Cut(texts[page], "## Run a biomaRt script")
			f.follow(page, map[string]string{page: withoutR}, public)
			t.Skip("the last recipe needs biomaRt: sudo apt-get install r-bioc-biomart")
		}

		f.follow(page, texts, public)
	})

	// This page comes last, because nothing waits until its background servers have freed their ports.
	t.Run("network", func(t *testing.T) {
		f := folder{t, t.TempDir(), bin}
		t.Cleanup(func() { f.run("kill -9 $(cat *.pid)") })

		f.follow("docs/tutorial-local.md", texts, public)
	})
}

// listening holds what each program prints once its port is open. Earlier lines may also have the word "serving".
var listening = map[string]string{"origin": "serving http://", "edge": `"msg":"serving"`}

// follow runs the tutorial blocks of a page. It returns the servers that still run, by the name of their program.
func (f folder) follow(page string, texts map[string]string, public publicServers) map[string]*terminal {
	servers := map[string]*terminal{}
	steps := 0

	list := blocks(page, texts[page])
	for i, b := range list {
		where := fmt.Sprintf("%s:%d", page, b.line)
		want := expectedOutput(list, i)

		switch b.language {
		case "sh tutorial", "sh tutorial outage":
			if b.language == "sh tutorial outage" {
				public.ensembl.SetState(standin.Down)
			}
			out, err := f.command(b.text).CombinedOutput()
			public.ensembl.SetState(standin.Up)

			if err != nil {
				f.Fatalf("%s: %v\n%s", where, err, out)
			}
			if err := hasLines(string(out), want); err != nil {
				f.Fatalf("%s: %v", where, err)
			}

		case "sh tutorial eventually":
			f.expect(b.text, want)

		case "sh tutorial server":
			program := filepath.Base(strings.Fields(b.text)[0])
			if previous := servers[program]; previous != nil {
				previous.interrupt()
			}

			server := f.serve(b.text)
			want = listening[program] + "\n" + want
			Within(f.T, time.Minute, where, func() error { return hasLines(server.output.String(), want) })
			servers[program] = server

		default:
			continue
		}
		steps++
	}

	if steps < 3 {
		f.Fatalf("%s has %d steps, want at least 3", page, steps)
	}
	return servers
}

// publicServers stand in for the servers on the internet.
type publicServers struct {
	ensembl *standin.Server // serves the sample genome
	keyFile string          // holds the public key of the folder at publisherHost
}

func startPublicServers(f folder, root string) publicServers {
	f.serve("origin serve --sample --listen 127.0.0.1:7000")
	f.run(`origin load --from "$1/pkg/origin/testdata/dump" --db ensembl/
		origin publish --db ensembl/ --key-file publisher.key | tail -n 1 >publisher.pub`, root)
	f.expect("curl -s http://127.0.0.1:7000/info/ping", "ping")

	f.run(`mkdir -p pub/release-115/gtf/saccharomyces_cerevisiae
		echo 'The current release is 115.' >pub/current_README
		cd pub/release-115/gtf/saccharomyces_cerevisiae
		echo '#!genome-build R64-1-1' | gzip >"$1"
		echo "$(sum <"$1") $1" >CHECKSUMS`, "Saccharomyces_cerevisiae.R64-1-1.115.gtf.gz")

	ensembl := standin.New(standin.Config{Origin: standin.Proxy("http://127.0.0.1:7000")})
	sites := http.NewServeMux()
	sites.Handle(ensemblHost+"/", ensembl)
	sites.Handle(downloadHost+"/", http.FileServer(http.Dir(f.dir)))
	sites.Handle(publisherHost+"/", http.FileServer(http.Dir(f.dir)))

	listener, err := net.Listen("tcp", "127.0.0.1:443")
	if err != nil {
		f.Fatal(err)
	}
	certificate := f.trustedCertificate(ensemblHost, downloadHost, publisherHost)
	server := &http.Server{Handler: sites, TLSConfig: &tls.Config{Certificates: []tls.Certificate{certificate}}}
	go server.ServeTLS(listener, "", "")
	f.Cleanup(func() { server.Close() })

	f.run(`echo 127.0.0.1 localhost "$(hostname)" "$@" >hosts
		mount --bind hosts /etc/hosts`, ensemblHost, downloadHost, publisherHost)

	return publicServers{ensembl, filepath.Join(f.dir, "publisher.pub")}
}

// trustedCertificate returns a certificate for some hosts, and makes the programs that start later trust it.
func (f folder) trustedCertificate(hosts ...string) tls.Certificate {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		f.Fatal(err)
	}

	template := &x509.Certificate{DNSNames: hosts, NotAfter: time.Now().Add(time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		f.Fatal(err)
	}

	file := filepath.Join(f.dir, "authority.pem")
	err = os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), 0o644)
	if err != nil {
		f.Fatal(err)
	}
	f.Setenv("SSL_CERT_FILE", file)

	return tls.Certificate{Certificate: [][]byte{certificate}, PrivateKey: private}
}
