package clients

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/editedsample"
	"mirrornet/pkg/test/kit/testproc"
)

const braf = "/lookup/id/ENSG00000157764?content-type=application/json"

// A lab has a network with release 116 of GRCh38, whose second dataset is release 105. Ensembl is a mock.
type lab struct {
	*e2e.Network
	mock *mock

	genome string // the file of release 116
	url    string // of one region
}

// TestRun runs unchanged programs under "origin run".
func TestRun(t *testing.T) {
	t.Parallel()

	if !isolate(t) {
		return
	}

	l := &lab{mock: startMock(t), genome: releaseFile(t, 116)}
	l.Network = e2e.Start(t, "-db", l.genome, "-pinned", releaseFile(t, 105))
	l.url = fmt.Sprint("http://127.0.0.1:", l.Port(asia))

	t.Run("recipes", l.testRecipes)
	t.Run("biomaRt", l.testBiomaRt)
	t.Run("own variables", l.testOwnVariables)
	t.Run("no password", l.testNoPassword)
	t.Run("names without their data", l.testNamesWithoutData)
	t.Run("third host", l.testThirdHost)
	t.Run("killed region", l.testKilledRegion) // last, because the region stays down
}

// releaseFile writes a genome that passes for a real release. Its genes' descriptions name the release.
func releaseFile(t *testing.T, release int) string {
	statements := []string{editedsample.SetRelease(release), editedsample.MarkGenes(fmt.Sprint(release))}

	for _, core := range []string{"homo_sapiens_core_%d_38", "mus_musculus_core_%d_39"} {
		statements = append(statements,
			fmt.Sprintf(`DELETE FROM "`+core+`.meta" WHERE meta_key = '%s'`, sample.Release, genomedb.DataKey))
	}
	return editedsample.File(t, statements...)
}

// serveGRCh37 starts an origin with one gene of GRCh37 in release 116, and returns its URL.
func (l *lab) serveGRCh37(t *testing.T) string {
	folder := t.TempDir()
	writeFile(t, filepath.Join(folder, "genome.fa"), ">7\n"+strings.Repeat("ACGT", 30)+"\n")
	writeFile(t, filepath.Join(folder, "genes.gff3"), "##gff-version 3\n"+
		"7\t.\tgene\t1\t90\t.\t+\t.\tID=ENSG00000157764;Name=BRAF;description=gene of GRCh37\n"+
		"7\t.\tlnc_RNA\t1\t90\t.\t+\t.\tID=ENST00000288602;Parent=ENSG00000157764\n"+
		"7\t.\texon\t1\t90\t.\t+\t.\tParent=ENST00000288602\n")

	load := exec.Command(l.program(), "load", "--annotation", "genes.gff3", "--fasta", "genome.fa",
		"--species", "homo_sapiens", "--assembly", "GRCh37", "--release", "116", "--db", "data/")
	load.Dir = folder
	run(t, load)

	const address = "127.0.0.1:8037"
	var group testproc.Group
	t.Cleanup(group.Stop)

	serve := testproc.Command{Dir: folder, Args: []string{l.program(), "serve", "--db", "data/", "--listen", address}}
	if _, err := group.Start(t.Context(), serve, testproc.Answers("http://"+address+"/info/ping")); err != nil {
		t.Fatal(err)
	}
	return "http://" + address
}

func (l *lab) program() string { return filepath.Join(l.Bin, "origin") }

// under returns a command that runs under "origin run". Its user trusts the mock's authority.
func (l *lab) under(t *testing.T, flags []string, command ...string) *exec.Cmd {
	args := slices.Concat([]string{"run"}, flags, []string{"--"}, command)
	cmd := exec.CommandContext(t.Context(), l.program(), args...)
	cmd.Env = append(os.Environ(), "SSL_CERT_FILE="+l.mock.roots, "CURL_CA_BUNDLE="+l.mock.roots)
	return cmd
}

// wantAtMock checks the requests that have reached the mock since the last check.
func (l *lab) wantAtMock(t *testing.T, want ...string) {
	t.Helper()
	if got := l.mock.take(); !slices.Equal(got, want) {
		t.Errorf("the mock got the requests %q, want %q", got, want)
	}
}

// need skips the test unless a command succeeds.
func need(t *testing.T, check ...string) {
	t.Helper()
	if out, err := exec.Command(check[0], check[1:]...).CombinedOutput(); err != nil {
		t.Skipf("%s: %v %s", strings.Join(check, " "), err, lastLine(out))
	}
}

// testRecipes runs the recipes as they are, which is by HTTP, and copies of them that use HTTPS.
func (l *lab) testRecipes(t *testing.T) {
	want := recipeOutput(t, l.Network)

	for _, r := range recipes {
		if !slices.Contains([]string{"curl.sh", "wget.sh", "python-urllib.py"}, r.file) {
			continue
		}

		t.Run(r.file, func(t *testing.T) {
			need(t, r.check...)

			plain, secure := filepath.Join("testdata", r.file), filepath.Join(t.TempDir(), "https-"+r.file)
			text, err := os.ReadFile(plain)
			if err != nil {
				t.Fatal(err)
			}
			writeFile(t, secure, strings.ReplaceAll(string(text), "http://", "https://"))

			for _, file := range []string{plain, secure} {
				if got := run(t, l.under(t, []string{"--server", l.url}, r.command[0], file)); got != want {
					t.Errorf("%s printed:\n%s\nwant:\n%s", file, got, want)
				}
			}
			l.wantAtMock(t)
		})
	}
}

// testOwnVariables runs the clients that ignore the usual variables. Each must still reach a third host.
func (l *lab) testOwnVariables(t *testing.T) {
	for name, command := range map[string][]string{
		"LWP": {"perl", "-MLWP", "-MLWP::Protocol::https", "-e", `print LWP::UserAgent->new->get($_)->content for @ARGV`},
		"httplib2": {"/usr/bin/python3", "-c", // only this Python has Debian's packages
			"import httplib2, sys\nfor url in sys.argv[1:]: print(httplib2.Http().request(url)[1])"},
	} {
		t.Run(name, func(t *testing.T) {
			need(t, command...)

			urls := []string{"http://" + published + braf, "https://" + published + braf, "https://" + thirdHost + "/"}
			got := run(t, l.under(t, []string{"--server", l.url}, append(command, urls...)...))
			if strings.Count(got, editedsample.Description("116")) != 2 {
				t.Errorf("%q gave:\n%s\nwant a gene of release 116 twice", urls, got)
			}
			l.wantAtMock(t, thirdHost+"/")
		})
	}
}

// testNoPassword takes only the proxy's host and port from the variable, as Ruby's biomart does.
func (l *lab) testNoPassword(t *testing.T) {
	need(t, "curl", "--version")

	const script = `curl -s -o /dev/null --proxy "${http_proxy#*@}" http://` + published
	said, err := l.under(t, []string{"--server", l.url}, "sh", "-c", script).CombinedOutput()
	if err != nil || !strings.Contains(string(said), "status 407") {
		t.Errorf("the run ended with %v, and said:\n%s\nwant a count of the responses with status 407", err, said)
	}
	l.wantAtMock(t)
}

// testBiomaRt opens a mart in each usual way. GRCh37 is the first server, so the order alone cannot give the results.
func (l *lab) testBiomaRt(t *testing.T) {
	if testing.Short() {
		t.Skip("size: R loads Bioconductor; the recipe of docs/recipes.md is the short test")
	}

	need(t, "Rscript", "--vanilla", "-e", `find.package("biomaRt")`)

	const want = "useMart: gene of 116\n" +
		"useEnsembl: gene of 116\n" +
		"mirror asia: gene of 116\n" +
		"version 116: gene of 116\n" +
		"version 105: gene of 105\n" +
		"GRCh 37: gene of GRCh37\n"

	servers := []string{"--server", l.serveGRCh37(t), "--server", l.url}
	if got := run(t, l.under(t, servers, "Rscript", filepath.Join("testdata", "unchanged.R"))); got != want {
		t.Errorf("unchanged.R printed:\n%s\nwant:\n%s", got, want)
	}
	l.wantAtMock(t)
}

// testNamesWithoutData has only release 116 of GRCh38. The names of other data must reach Ensembl, or be refused.
func (l *lab) testNamesWithoutData(t *testing.T) {
	need(t, "curl", "--version")

	const registry = "/biomart/martservice?type=registry"
	var urls, requests []string
	var answers string

	for _, name := range []struct{ host, target string }{
		{"grch37.rest.ensembl.org", braf},
		{"dec2021.rest.ensembl.org", braf},
		{"e105.rest.ensembl.org", braf},
		{"grch37.ensembl.org", registry},
		{"dec2021.archive.ensembl.org", registry},
		{"e105.ensembl.org", registry},
	} {
		for _, scheme := range []string{"http://", "https://"} {
			path, _, _ := strings.Cut(name.target, "?")
			urls, requests = append(urls, scheme+name.host+name.target), append(requests, name.host+path)
			answers += "mock of " + name.host + "\n"
		}
	}

	curl := slices.Concat([]string{"curl", "-sS", "-w", `\n`, "https://" + published + braf}, urls)
	mainOrigin := fmt.Sprint("http://127.0.0.1:", l.Port(origin)) // without the network's second dataset

	for _, source := range [][]string{{"--db", l.genome}, {"--server", mainOrigin}} {
		own, others, _ := strings.Cut(run(t, l.under(t, source, curl...)), "\n")
		if !strings.Contains(own, editedsample.Description("116")) || others != answers {
			t.Errorf("%q: curl printed:\n%s\n%s\nwant a gene of release 116, and:\n%s", source, own, others, answers)
		}
		l.wantAtMock(t, requests...)

		const tryEach = `for url; do curl -sf -o /dev/null "$url" && echo "$url"; done; true`
		command := slices.Concat([]string{"sh", "-c", tryEach, "sh", "https://" + published + braf}, urls)
		if got := run(t, l.under(t, append(source, "--strict"), command...)); got != "https://"+published+braf+"\n" {
			t.Errorf("%q with --strict answered these URLs, want only that of %s:\n%s", source, published, got)
		}
		l.wantAtMock(t)
	}
}

// testThirdHost checks that another host's own certificate arrives, and that the user's authority is still trusted.
func (l *lab) testThirdHost(t *testing.T) {
	need(t, "python3", "--version")

	const script = `import ssl, sys, urllib.request
answer = urllib.request.urlopen(sys.argv[1])
certificate = answer.fp.raw._sock.getpeercert(binary_form=True)
print(ssl.DER_cert_to_PEM_cert(certificate) + answer.read().decode())`

	got := run(t, l.under(t, []string{"--server", l.url}, "python3", "-c", script, "https://"+thirdHost+"/page"))
	if want := l.mock.certificate + "mock of " + thirdHost + "\n"; got != want {
		t.Errorf("%s gave:\n%s\nwant:\n%s", thirdHost, got, want)
	}
	l.wantAtMock(t, thirdHost+"/page")
}

// testKilledRegion kills the region that serves a loop of lookups. The loop gets its second half only afterwards, so
// it cannot end before the kill.
func (l *lab) testKilledRegion(t *testing.T) {
	need(t, "python3", "--version")

	lookups := 2000
	if testing.Short() {
		lookups = 200
	}
	half := strings.Repeat("ENSG00000157764\nENSG00000139618\n", lookups/4)

	var said strings.Builder
	cmd := l.under(t, []string{"--server", l.url}, "python3", filepath.Join("testdata", "lookups.py"))
	cmd.Stderr = &said

	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	var regions []string // of each answer
	io.WriteString(input, half)

	for lines := bufio.NewScanner(output); lines.Scan(); {
		regions = append(regions, lines.Text())

		if len(regions) == lookups/4 {
			l.Signal("edge "+lines.Text(), syscall.SIGKILL)
			io.WriteString(input, half)
			input.Close()
		}
	}

	if err := cmd.Wait(); err != nil || len(regions) != lookups {
		t.Fatalf("the loop ended with %v after %d lookups, want %d:\n%s", err, len(regions), lookups, &said)
	}
	if killed := regions[lookups/4-1]; regions[lookups-1] == killed {
		t.Errorf("the last answer came from the killed region %s, want another", killed)
	}
	l.wantAtMock(t)
}
