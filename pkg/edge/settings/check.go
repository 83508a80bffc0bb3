package settings

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/keyfile"
)

// Check calls read and validates the files and addresses that the configuration names. It opens no listeners, because a
// running node may hold their ports.
func Check(read func() (Config, error)) (Config, *region.Map, error) {
	c, err := read()
	var problems Errors
	if err != nil && !errors.As(err, &problems) {
		return c, nil, err
	}
	m, more := c.checkFiles()
	problems = append(problems, more...)
	if len(problems) > 0 {
		return c, nil, c.NameFlagsIn(problems)
	}
	return c, m, nil
}

// checkFiles validates the files, folders and server addresses in c. It skips empty values, which are either unset or
// already reported.
func (c Config) checkFiles() (m *region.Map, problems Errors) {
	report := func(field string, err error) {
		if err != nil {
			problems = append(problems, c.withSource(Errorf(field, "%v", err), ""))
		}
	}

	m, err := c.LoadRegions()
	if err != nil {
		problems = append(problems, Errorf("", "%v", err))
	} else if _, ok := m.Region(c.Region); !ok && c.Region.Valid() {
		problems = append(problems, MissingRegion(c, m)...)
	}

	_, err = geoip.Open(c.GeoIP())
	report("geo", err)

	keys, err := ReadKeys(c.GossipKeyFile)
	if err == nil {
		_, err = fetch.NewHopKeys(keys)
	}
	report("gossip.key_file", err)

	_, err = ReadKeys(c.OriginKeyFile)
	report("origin_key_file", err)
	_, err = revision.ReadPublicKeys(c.OperatorPublicKeyFile)
	if !revision.RemembersKeys(c.State) { // otherwise the node starts, and warns
		report("operator.public_key_file", err)
	}

	if len(c.Memcached) > 0 {
		_, err := memcached.New(memcached.Config{Servers: c.Memcached})
		report("cache.memcached", err)
	}
	report("cache.disk", checkDisk(c.Disk))
	report("access_log_file", c.checkAccessLog())
	report("state", checkState(c.Node, c.State))

	named := c.Node != "" && c.Region.Valid()
	protected := len(keys) > 0 || c.Gossip.Addr().IsLoopback()
	if c.Gossip.IsValid() && named && protected {
		err := gossip.Check(gossip.Config{Node: c.Node, Region: c.Region, Advertise: c.Advertise, Listen: c.Gossip,
			Join: c.Join, Keys: keys, Label: c.Label, AdvertiseAddr: c.GossipAdvertise, Allowed: c.Allow})
		for _, e := range gossipErrors(err) {
			problems = append(problems, c.withSource(e, ""))
		}
	}

	return m, problems
}

// gossipErrors attributes the result of [gossip.Check] to the settings.
func gossipErrors(err error) (list Errors) {
	switch err := err.(type) {
	case nil:
		return nil
	case interface{ Unwrap() []error }:
		for _, one := range err.Unwrap() {
			list = append(list, gossipErrors(one)...)
		}
		return list
	case gossip.ConfigError:
		if errors.Is(err.Err, gossip.ErrUnencrypted) {
			return Errors{Errorf(err.Setting, "%v. Write a key (openssl rand -base64 32) into a file, the same for all "+
				"nodes, and name it as %s; or listen on 127.0.0.1", err.Err, named("gossip.key_file"))}
		}
		return Errors{Errorf(err.Setting, "%v", err.Err)}
	}
	return ofFiles(err.Error())
}

// checkState validates the state folder and the drains and blocks stored in it. The folder need not exist yet.
func checkState(node, dir string) error {
	if dir == "" {
		return nil
	}
	if err := checkFolder(dir); err != nil {
		return err
	}

	stored := drain.Config{Node: node, State: dir}
	if _, err := drain.New(stored); err != nil {
		return err
	}
	_, err := drain.NewBlocks(stored)
	return err
}

// checkFolder returns an error if dir is a file or lies below one. It need not exist yet.
func checkFolder(dir string) error {
	if dir == "" {
		return nil
	}

	for at := filepath.Clean(dir); ; at = filepath.Dir(at) {
		info, err := os.Stat(at)
		if err == nil && !info.IsDir() {
			return fmt.Errorf("%s is a file; name a folder", at)
		}
		if err == nil || at == filepath.Dir(at) {
			return nil
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
}

// MissingRegion returns the error for a node whose own region has no file.
func MissingRegion(c Config, m *region.Map) Errors {
	return Errors{Errorf("region", "no file describes %s; write %s/%s.yaml%s",
		c.Region, c.Regions, c.Region, UnreadFiles(m))}
}

// UnreadFiles lists the ignored files that look like region files, and other likely slips. A newline precedes each.
func UnreadFiles(m *region.Map) string {
	text := ""
	for _, p := range m.Unread() {
		text += "\nnot read: " + p.String()
	}
	for _, p := range m.Notes() {
		text += "\nwarning: " + p.String()
	}
	return text
}

// ReadKeys reads a key file. If file is empty, it returns no keys.
func ReadKeys(file string) ([][]byte, error) {
	if file == "" {
		return nil, nil
	}
	return keyfile.Read(file)
}
