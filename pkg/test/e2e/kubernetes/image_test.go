//go:build linux

package kubernetes

import (
	"bytes"
	"encoding/json"
	"net"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/test/e2e"
)

// An image holds what a container gets besides the pod's settings.
type image struct {
	dir             string // the root file system
	entrypoint, cmd []string
	env             map[string]string
}

// buildImages returns the images by the last part of their names.
func buildImages(t *testing.T) map[string]image {
	return map[string]image{
		"edge":      imageOfDockerfile(t, "edge"),
		"origin":    imageOfDockerfile(t, "origin"),
		"memcached": memcachedImage(t),
	}
}

// imageName returns "edge" for "registry.example.org/mirrornet/edge:dev".
func imageName(reference string) string {
	name, _, _ := strings.Cut(path.Base(reference), ":")
	return name
}

// imageOfDockerfile takes the paths, variables and command from the last stage of a Dockerfile in deploy/compose.
func imageOfDockerfile(t *testing.T, name string) image {
	text := readFile(t, filepath.Join(e2e.Root(t), "deploy/compose", name+".Dockerfile"))
	_, stage, _ := strings.Cut(string(text), "\nFROM scratch\n")
	img := image{dir: home("images", name), env: map[string]string{}}

	for line := range strings.Lines(strings.ReplaceAll(stage, "\\\n", "")) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")

		switch instruction {
		case "ENTRYPOINT":
			check(t, json.Unmarshal([]byte(rest), &img.entrypoint))
		case "CMD":
			check(t, json.Unmarshal([]byte(rest), &img.cmd))
		case "ENV":
			variable, value, _ := strings.Cut(rest, "=")
			img.env[variable] = value
		case "COPY":
			words := strings.Fields(rest)
			source, target := words[len(words)-2], filepath.Join(img.dir, words[len(words)-1])

			if source == "/out/"+name {
				writeFile(t, target, readFile(t, home("bin", name)), 0o755)
			} else if path.Ext(source) == ".mmdb" {
				writeFile(t, target, countryDatabase(t), 0o644)
			}
		}
	}

	return img
}

// memcachedImage holds this machine's memcached and its libraries.
func memcachedImage(t *testing.T) image {
	program, err := exec.LookPath("memcached")
	check(t, err)

	img := image{dir: home("images/memcached")}
	writeFile(t, filepath.Join(img.dir, programFolder, "memcached"), readFile(t, program), 0o755)

	for _, library := range regexp.MustCompile(`/\S+`).FindAllString(run(t, exec.Command("ldd", program)), -1) {
		writeFile(t, filepath.Join(img.dir, library), readFile(t, library), 0o755)
	}
	return img
}

// japaneseClient is the one address that countryDatabase locates.
const japaneseClient = "133.39.1.1"

// countryDatabase replaces the database that the Dockerfile downloads.
func countryDatabase(t *testing.T) []byte {
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "GeoLite2-Country", RecordSize: 24})
	check(t, err)

	_, network, err := net.ParseCIDR(japaneseClient + "/24")
	check(t, err)
	check(t, tree.Insert(network, mmdbtype.Map{"country": mmdbtype.Map{"iso_code": mmdbtype.String("JP")}}))

	var file bytes.Buffer
	_, err = tree.WriteTo(&file)
	check(t, err)
	return file.Bytes()
}
