package ctl

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/shellquote"
)

const (
	originKeyFile    = "origin.key"
	originKeySetting = "origin_key_file"
	originKeyFlag    = "origin-key-file"
	noOriginKey      = "none"

	// origin.service reads this file. The package's own settings stay unchanged, or dpkg would ask about them in an
	// upgrade.
	originFlagsFile     = "origin-edges.env"
	originFlagsVariable = "ORIGIN_EDGE_FLAGS"
	originUser          = "mirrornet-origin"
)

const originFlagsText = `# Written by edge init or edge join. origin.service adds these flags to those of origin.env.
# Apply changes with: systemctl restart origin
` + originFlagsVariable + `="%s"
`

func originKeyQuestion() question {
	check := func(file string) error {
		if file == noOriginKey {
			return nil
		}

		_, err := settings.ReadKeys(file)
		return err
	}

	return question{flag: originKeyFlag, check: check,
		help: "copy the origins' --edge-key-file from this `file`, or none for no key; a new network gets a new key"}
}

// originKey returns the content of origin.key, or nil if the node gets none.
func (s *setup) originKey() ([]byte, error) {
	chosen := s.values[originKeyFlag]
	existing := s.existingFile(originKeyFile)
	foreignAPI := s.given["catalogue"] == string(edge.None)

	switch {
	case chosen == noOriginKey:
		return nil, nil
	case chosen != "":
		return os.ReadFile(chosen)
	case foreignAPI: // it has no use for the clients' addresses
		return nil, nil
	case existing != "":
		return os.ReadFile(existing)
	case s.invitation != nil && s.invitation.HasOriginKey:
		s.invitation.standInOriginKey = newSecret()
		return s.invitation.standInOriginKey, nil
	case s.network != nil: // its origins would not know a new key
		return nil, nil
	}

	return newSecret(), nil
}

// originFiles returns origin.key, and the flags for the installed origin if this node uses that.
func (s *setup) originFiles(key []byte) (files []newFile, err error) {
	var flags []string
	if key != nil {
		path, err := filepath.Abs(filepath.Join(s.dir, originKeyFile))
		if err != nil {
			return nil, err
		}

		files = append(files, newFile{name: originKeyFile, data: key, mode: serviceMode})
		flags = append(flags, "--edge-key-file", path)
	}

	needed := key != nil && s.hasLocalOrigin() && s.existingFile(originFlagsFile) == ""
	if s.replica != nil {
		needed = true
		flags = append(flags, s.replica.followFlags(s.values["listen-http"], replicaFolder))
	}
	if !needed || !s.installation.hasOrigin() {
		return files, nil
	}

	text := fmt.Appendf(nil, originFlagsText, strings.Join(flags, " "))
	return append(files, newFile{name: originFlagsFile, data: text, mode: publicMode}), nil
}

// originHosts returns the hosts of the node's origins.
func (s *setup) originHosts() (hosts []string) {
	for _, text := range listItems(s.inEffect("origins")) {
		origin, err := url.Parse(text)
		if err == nil {
			hosts = append(hosts, origin.Hostname())
		}
	}
	return hosts
}

// ownAddress returns the address at which other machines know this one, or "".
func (s *setup) ownAddress() string {
	gossip, err := netip.ParseAddrPort(cmp.Or(s.values["gossip-advertise"], s.values["gossip-listen"]))
	if err != nil || isLoopbackHost(gossip.Addr().String()) {
		return ""
	}
	return gossip.Addr().Unmap().WithZone("").String()
}

func (s *setup) hasLocalOrigin() bool {
	return slices.ContainsFunc(s.originHosts(), func(host string) bool {
		return isLoopbackHost(host) || host == s.ownAddress() || host == s.addressBehindNAT()
	})
}

// addressBehindNAT returns the address of this machine's interface if other machines know it by another one, or "".
func (s *setup) addressBehindNAT() string {
	listen, err := netip.ParseAddrPort(s.values["gossip-listen"])
	if err != nil || isLoopbackHost(listen.Addr().String()) {
		return ""
	}

	address := listen.Addr().Unmap().String()
	return textIf(address != s.ownAddress(), address)
}

// printOriginFlags tells the operator how the origins come to trust this node.
func (s *setup) printOriginFlags(out io.Writer, cfg settings.Config) {
	if cfg.OriginKeyFile == "" {
		return
	}

	if s.network == nil {
		fmt.Fprintf(out, "So that the origins can tell the edges' clients apart, give each of them this key file:\n"+
			"  --edge-key-file %s\n", shellquote.Word(cfg.OriginKeyFile))
	} else {
		fmt.Fprintf(out, "The origins need no change. Only if one has the flag --edges, add %s there.\n",
			cmp.Or(s.ownAddress(), "this machine's address"))
	}

	flags := s.existingFile(originFlagsFile)
	if flags != "" && s.replica == nil {
		fmt.Fprintf(out, "This machine's origin reads its flags for edges from %s. Run: systemctl try-restart origin\n", flags)
	}
}

// takeOriginKey writes the network's origin key in the place of the stand-in. It keeps a key that the operator gave.
func (s *setup) takeOriginKey(w *writer, key []byte) error {
	i := s.invitation
	if i.standInOriginKey != nil && key != nil {
		return w.add(newFile{originKeyFile, keyLine(key), serviceMode, i.standInOriginKey})
	}

	path := filepath.Join(s.dir, originKeyFile)
	own, _ := settings.ReadKeys(path) // a node without the file has no key to compare
	if i.HasOriginKey && len(own) > 0 && !bytes.Equal(own[0], key) {
		i.warnings = append(i.warnings, fmt.Sprintf("%s differs from the origin key of %s; "+
			"replace it, unless the origins accept it too", path, i.Inviter))
	}
	return nil
}
