package ctl

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
)

const keyFile, tokenFile = "gossip.key", "admin.token"

// files returns the files to create. edge.yaml comes last, so it exists only if the others do.
func (s *setup) files() ([]newFile, error) {
	if err := s.makePathsAbsolute(); err != nil {
		return nil, err
	}

	own, defaults, err := s.divide()
	if err != nil {
		return nil, err
	}

	files, err := s.regionFiles(defaults)
	if err != nil {
		return nil, err
	}

	files = append(files, s.operatorFiles()...)

	key, err := s.gossipKey()
	if err != nil {
		return nil, err
	}
	if key != nil {
		files = append(files, newFile{name: keyFile, data: key, mode: serviceMode})
	}

	originKey, err := s.originKey()
	if err != nil {
		return nil, err
	}

	forOrigin, err := s.originFiles(originKey)
	if err != nil {
		return nil, err
	}
	files = append(files, forOrigin...)

	host, port, _ := net.SplitHostPort(s.values["admin-listen"])
	token := port != "" && host != "localhost" && !net.ParseIP(host).IsLoopback()
	if token && s.existingFile(tokenFile) == "" {
		files = append(files, newFile{name: tokenFile, data: newSecret(), mode: serviceMode})
	}

	mode := publicMode
	if strings.ContainsAny(s.values["geo-update"], "@?") { // the URL may hold a password or a licence key
		mode = serviceMode
	}

	text := []byte(s.settingsText(own, key != nil, originKey != nil, token))
	files = append(files, s.installation.files(s.values["listen-http"])...)
	return append(files, newFile{settings.DefaultFile, text, mode, s.installation.packaged}), nil
}

// makePathsAbsolute changes the values that name files. In edge.yaml, a relative path would start at its folder.
func (s *setup) makePathsAbsolute() (err error) {
	for _, flag := range []string{"state", "geo-database", "listen-https-cert-file", "listen-https-key-file",
		"advertise-ca-file", "listen-https-acme-ca-file", "listen-https-acme-eab-key-file"} {
		if s.values[flag] == "" {
			continue
		}

		s.values[flag], err = filepath.Abs(s.values[flag])
		if err != nil {
			return err
		}
	}
	return nil
}

// gossipKey returns the content of gossip.key, or nil if the node needs none.
func (s *setup) gossipKey() ([]byte, error) {
	switch v := s.values; {
	case s.invitation != nil:
		return s.invitation.standInKey, nil
	case v["gossip-key-file"] != "":
		return os.ReadFile(v["gossip-key-file"])
	case v["gossip-listen"] != "" && v["gossip-join"] == "":
		return newSecret(), nil
	}
	return nil, nil
}

func newSecret() []byte {
	secret := make([]byte, 32)
	rand.Read(secret)
	return keyLine(secret)
}

// keyLine returns a line of a key file.
func keyLine(key []byte) []byte { return append(base64.StdEncoding.AppendEncode(nil, key), '\n') }

// operatorFiles returns the operator's key pair for a new network, and the public keys for an invited node.
func (s *setup) operatorFiles() []newFile {
	if s.invitation != nil && len(s.invitation.OperatorKeys) > 0 {
		return []newFile{{name: revision.PublicKeyFile, data: s.invitation.OperatorKeys, mode: publicMode}}
	}

	hasKeys := s.existingFile(revision.PrivateKeyFile) != "" || s.existingFile(revision.PublicKeyFile) != ""
	if s.network != nil || hasKeys {
		return nil
	}

	private, public := revision.NewKeyFiles()
	return []newFile{
		{name: revision.PrivateKeyFile, data: private, mode: ownerMode},
		{name: revision.PublicKeyFile, data: public, mode: publicMode},
	}
}

const networkText = `# URLs that every region serves. A browser that opens one is sent to its nearest region.
canonical: [%q]
# The region for clients whose location is unknown.
home: %s
`

const announcedText = `# A node with the gossip key may announce a region whose URL matches. "*" is one label.
announced:
  urls: [%q]
`

const defaultsText = "# Settings of edge.yaml for all nodes. A node's own value wins. Change them with edge regions apply.\n"

// regionFiles returns the file of a new region, and either a new network.yaml with the defaults, or copies of the
// network's files.
func (s *setup) regionFiles(defaults region.Defaults) (files []newFile, err error) {
	add := func(name string, data []byte) {
		files = append(files, newFile{name: "regions/" + name, data: data, mode: publicMode})
	}
	if !s.knownRegion() {
		add(s.values["region"]+".yaml", []byte(s.regionText()))
	}

	if s.network == nil {
		text := fmt.Appendf(nil, networkText, s.values["canonical"], scalar(s.values["region"]))
		pattern := announcedFor(s.values["url"])
		if pattern != "" {
			text = fmt.Appendf(text, announcedText, pattern)
		}
		if len(defaults) > 0 {
			text = append(text, defaultsText+defaults.Text()...)
		}

		add("network.yaml", text)
		return files, nil
	}

	copies, err := s.networkFiles()
	for _, name := range slices.Sorted(maps.Keys(copies)) {
		add(name, []byte(copies[name]))
	}
	return files, err
}

// networkFiles returns the region files of the network to join, by name.
func (s *setup) networkFiles() (map[string]string, error) {
	if s.invitation != nil {
		return s.invitation.Files, nil
	}

	paths, err := revision.Paths(s.values["regions"])
	if err != nil {
		return nil, err
	}

	files := map[string]string{}
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		files[filepath.Base(path)] = string(data)
	}
	return files, nil
}

// listItems splits the value of a flag that takes a list.
func listItems(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

// settingsText returns edge.yaml with the values v. key, originKey and token tell whether the node has these files.
func (s *setup) settingsText(v map[string]string, key, originKey, token bool) string {
	line := func(name, value string) string { return textIf(value != "", name+": "+scalar(value)+"\n") }
	list := func(name, value string) string {
		items := listItems(value)
		for i := range items {
			items[i] = strconv.Quote(items[i])
		}
		return textIf(len(items) > 0, name+": ["+strings.Join(items, ", ")+"]\n")
	}
	section := func(name string, lines ...string) string {
		body := ""
		for text := range strings.Lines(strings.Join(lines, "")) {
			body += "  " + text
		}
		return textIf(body != "", name+":\n"+body)
	}

	kept := s.installation.kept
	state := cmp.Or(v["state"], "state")

	disk, diskSize := filepath.Join(state, "cache"), packagedDiskSize
	if s.installation.packaged != nil {
		disk, diskSize = kept["disk"], kept["disk_size"]
	}

	acme := section("acme", line("email", v["listen-https-acme-email"]),
		line("directory", v["listen-https-acme-directory"]), line("ca_file", v["listen-https-acme-ca-file"]),
		line("eab_key_id", v["listen-https-acme-eab-key-id"]), line("eab_key_file", v["listen-https-acme-eab-key-file"]),
		line("profile", v["listen-https-acme-profile"]))
	https := section("https", line("listen", v["listen-https-listen"]), line("cert_file", v["listen-https-cert-file"]),
		line("key_file", v["listen-https-key-file"]), acme)
	dns := section("dns", line("listen", v["listen-dns-listen"]), list("names", v["listen-dns-names"]))

	return "# edge serve --help-all lists the settings. Paths are relative to this file.\n" +
		line("node", v["node"]) + line("region", v["region"]) + line("regions", "regions") +
		line("state", state) +
		list("origins", v["origins"]) + list("replicas", v["replicas"]) + line("catalogue", v["catalogue"]) +
		line(originKeySetting, textIf(originKey, originKeyFile)) +
		section("listen", line("http", v["listen-http"]), https, dns) +
		list("addresses", v["addresses"]) + list("trusted_proxies", v["trusted-proxies"]) +
		section("admin", line("listen", v["admin-listen"]), line("token_file", textIf(token, tokenFile)),
			textIf(token, "guard_reads: true\n")) +
		section("cache", line("memory", kept["memory"]), list("memcached", v["cache-memcached"]),
			line("disk", disk), line("disk_size", diskSize), list("ignore_query", v["cache-ignore-query"])) +
		section("timeouts", line("answer", v["timeouts-answer"]), line("unsafe_answer", v["timeouts-unsafe-answer"])) +
		section("geo", line("database", v["geo-database"]), line("update", v["geo-update"])) +
		line("advertise", v["advertise"]) + line("advertise_ca_file", v["advertise-ca-file"]) +
		section("gossip", line("listen", v["gossip-listen"]), line("advertise", v["gossip-advertise"]),
			list("join", v["gossip-join"]), line("label", v["gossip-label"]), line("key_file", textIf(key, keyFile)))
}
