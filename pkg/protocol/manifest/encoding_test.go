package manifest

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// firstVersion is a manifest of version 1 without its last line. Every later program must read it.
const firstVersion = `{"version":1,
"serial":7,
"index":{"path":"ids.aaaaaaaaaaaaaaaa.index","size":1,"sha256":"` + hashA + `"},
"databases":[
{"name":"mouse_core","owner":"mouse","kind":"core","schema_version":115,"position":1,` +
	`"file":{"path":"databases/mouse_core.aaaaaaaaaaaaaaaa.sqlite","size":2,"sha256":"` + hashA + `"},` +
	`"fingerprint":"f1","assembly":"GRCm39","meta":{"species.alias":["a","b"],"species.url":["M"]},` +
	`"totals":{"assembly_level":"chromosome","bases":9,"has_alignments":true,"has_arrays":true},` +
	`"sequence_names":[["1","9"]]},
{"name":"mouse_variation","owner":"mouse","kind":"variation","schema_version":115,"position":2,` +
	`"file":{"path":"databases/mouse_variation.aaaaaaaaaaaaaaaa.sqlite","size":3,"sha256":"` + hashA + `"},` +
	`"fingerprint":"f2","vcf":"a.vcf.gz",` +
	`"linked":{"relative_path":"../a.vcf.gz","absolute_path":"/a.vcf.gz","size":4,"digest":"d","sha256":"s"}}
],
`

const hashA = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"

func withChecksum(text string) []byte {
	return fmt.Appendf(nil, "%s\"crc32\":%d}\n", text, crc32.ChecksumIEEE([]byte(text)))
}

func TestFirstVersion(t *testing.T) {
	want := withChecksum(firstVersion)
	m, err := Decode(want)
	if err != nil {
		t.Fatal(err)
	}

	got, err := Encode(m)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestInvalidManifests(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{`"version":1,`, `"version":99,"signature":"",`, "it has version 99, and this program reads version 5: upgrade"},
		{`"version":1,`, ``, "no valid version"},
		{`"serial":7`, `"serial":-7`, "serial -7 is negative"},
		{`"serial":7`, `"serial":7,"serial":8`, "duplicate"},
		{`"position":2`, `"place":2`, `"place"`},
		{`"size":3`, `"size":"3"`, "/databases/1/file/size"},
		{`"size":3`, `"size":-3`, `database "mouse_variation": size -3 is negative`},
		{`"databases/mouse_core.`, `"../mouse_core.`, `must be "databases/mouse_core.aaaaaaaaaaaaaaaa.sqlite"`},
		{`"ids.`, `"/ids.`, `index: path is "/ids.`},
		{`"name":"mouse_core"`, `"name":"a/../../b"`, "the name must not"},
		{`"name":"mouse_variation"`, `"name":"mouse_core"`, "listed twice"},
		{hashA, "abc", "not 64 hexadecimal digits"},
		{`"kind":"core"`, `"kind":""`, "required"},
		{`"digest":"d"`, `"digest":""`, "a linked file requires"},
	} {
		_, err := Decode(withChecksum(strings.Replace(firstVersion, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

func TestDamagedManifest(t *testing.T) {
	whole := bytes.TrimSpace(withChecksum(firstVersion))

	for i := range whole {
		if _, err := Decode(whole[:i]); err == nil {
			t.Errorf("the first %d bytes are accepted", i)
		}

		changed := slices.Clone(whole)
		changed[i] ^= 1
		if _, err := Decode(changed); err == nil {
			t.Errorf("a change of byte %d is accepted", i)
		}
	}
}

func FuzzManifest(f *testing.F) {
	f.Add(firstVersion)
	f.Add(`{"version":1,`)

	f.Fuzz(func(t *testing.T, text string) {
		m, err := Decode(withChecksum(text))
		if err != nil {
			return
		}
		for _, file := range m.Files() {
			if !filepath.IsLocal(file.Path) || !OwnPath.MatchString(file.Path) {
				t.Errorf("the path %q is accepted", file.Path)
			}
		}

		encoded, err := Encode(m)
		if err != nil {
			t.Fatal(err)
		}
		again, err := Decode(encoded)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(again.Files(), m.Files()) {
			t.Errorf("the files %v became %v", m.Files(), again.Files())
		}
	})
}
