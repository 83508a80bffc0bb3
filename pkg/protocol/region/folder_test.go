package region

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	networkText = "canonical: [https://rest.example.org]\nhome: europe\n"
	europeText  = "url: https://europe.example.org\nlocation: {lat: 52.0797, lon: 0.1863}\n"
	asiaText    = "url: https://asia.example.org\nlocation: {lat: 1.35, lon: 103.8}\ntitle: Zürich\n"
)

func folder(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Every YAML extension is read, misnamed files are reported, and backups are ignored.
func TestFileNames(t *testing.T) {
	for name, want := range map[string]string{
		"asia.yaml": "read", "asia.yml": "read", "asia.YAML": "read", "asia.Yml": "read",
		"asia.yaml.txt": "named", "asia.txt": "named", "asia": "named", "asia.yaml.1": "named", "asia.conf": "named",
		"asia.yaml~": "silent", ".asia.yaml.swp": "silent", "#asia.yaml#": "silent", "asia.yaml.bak": "silent",
		"asia.yaml.disabled": "silent", "README.md": "silent",
	} {
		m, err := Load(folder(t, map[string]string{"network.YML": networkText, "europe.yml": europeText, name: asiaText}))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		got := "silent"
		if _, ok := m.Region("asia"); ok {
			got = "read"
		} else if unread := m.Unread(); len(unread) == 1 && strings.HasSuffix(unread[0].File, "/"+name) &&
			strings.Contains(unread[0].Advice, "name it asia.yaml") {
			got = "named"
		}
		if got != want {
			t.Errorf("%s is %s, want %s; unread %v", name, got, want, m.Unread())
		}
	}
}

// Two files for one region, or for the network, are an error that names both.
func TestFileTwice(t *testing.T) {
	dir := folder(t, map[string]string{"network.yaml": networkText, "network.yml": networkText,
		"europe.yaml": europeText, "europe.yml": europeText})
	_, err := Load(dir)
	for _, want := range []string{
		"europe.yml:1:1: region europe is given twice, in " + dir + "/europe.yaml too; keep one",
		"network.yml:1:1: the network's settings are in " + dir + "/network.yaml too; keep one of the two files",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	dir = folder(t, map[string]string{"network.yaml": networkText, "europe.yml": europeText})
	if _, err := Add(dir, "europe", []byte(europeText)); !errors.Is(err, fs.ErrExist) ||
		!strings.Contains(err.Error(), "europe.yml") {
		t.Errorf("a second file for europe: %v", err)
	}
}

// A file in another encoding is read, or refused with the encoding's name.
func TestFileEncodings(t *testing.T) {
	latin := strings.ReplaceAll(asiaText, "ü", "\xfc")
	utf16 := "\xff\xfe"
	for _, r := range asiaText {
		utf16 += string([]byte{byte(r), 0}) // all of it is Latin-1
	}
	for name, text := range map[string]string{"byte-order mark": "\ufeff" + asiaText, "UTF-16": utf16,
		"CRLF": strings.ReplaceAll(asiaText, "\n", "\r\n")} {
		m, err := Load(folder(t, map[string]string{"network.yaml": networkText, "europe.yaml": europeText,
			"asia.yaml": text}))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if r, _ := m.Region("asia"); r.Title != "Zürich" {
			t.Errorf("%s: %+v", name, r)
		}
	}
	_, err := Load(folder(t, map[string]string{"network.yaml": networkText, "europe.yaml": europeText,
		"asia.yaml": latin}))
	if err == nil || !strings.Contains(err.Error(),
		"asia.yaml:3:9: the text is not UTF-8: byte 0xFC, which is 'ü' in Windows-1252 and Latin-1; save the file as UTF-8") {
		t.Error(err)
	}
}
