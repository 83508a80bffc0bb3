package settings

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
)

// Warnings returns the likely mistakes in a valid configuration.
func (c Config) Warnings(m *region.Map, environ []string, now time.Time) []string {
	list := unknownVariables(environ)
	if c.AccessLogFile != "" && !c.AccessLog {
		list = append(list, c.warning("access_log_file", "no request is logged while the access log is off; write %s",
			setTo("access_log", "true")))
	}
	if err := writable(c.State); err != nil {
		list = append(list, c.warning("state", "%v; drains and the last catalogue cannot be kept there", err))
	}
	list = append(append(list, c.gossipWarnings()...), RegionWarnings(m)...)
	if host, _, _ := net.SplitHostPort(c.Admin); !c.GuardReads && c.Admin != "" && !loopback(host) {
		list = append(list, c.warning("admin.guard_reads", "not set, so anyone who reaches %s %s reads addresses, "+
			"metrics and profiles without the token; write %s",
			named("admin.listen"), c.Admin, setTo("admin.guard_reads", "true")))
	}
	list = append(list, c.acmeWarnings(m)...)
	list = append(list, problem.Sentences(c.naming.publicServerProblems("origins", c.defaultOrigins()))...)
	list = append(list, problem.Sentences(c.DatasetProblems(m, c.naming))...)
	return append(list, c.certificateWarnings(m, now)...)
}

func (c Config) warning(field, format string, args ...any) string {
	return Errorf(field, format, args...).in(c.naming)
}

// doubt returns the problem of a setting that is valid, but probably a mistake.
func (n Naming) doubt(field, format string, args ...any) problem.Problem {
	return problem.New(problem.SettingDoubtful, field, "%s", Errorf(field, format, args...).in(n))
}

// publicServerProblems recognises Ensembl's own servers by name, because a check of the settings sends no requests.
func (n Naming) publicServerProblems(field string, origins []region.Origin) (list []problem.Problem) {
	for _, origin := range origins {
		if !strings.HasSuffix("."+strings.ToLower(origin.URL.Hostname()), ".rest.ensembl.org") {
			continue
		}

		list = append(list, n.doubt(field, "%s sends neither an endpoint catalogue nor Cache-Control, so an edge caches "+
			"nothing from it", origin.URL).Advise(`run "origin serve --upstream %s --cache-dir DIR" and list that`, origin.URL))
	}

	return list
}

func loopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || (err == nil && ip.Unmap().IsLoopback())
}

// kubernetesVariable matches the variables that Kubernetes sets in every container if a service is named edge.
var kubernetesVariable = regexp.MustCompile(`^EDGE_(SERVICE_|PORT(_|$))`)

func unknownVariables(environ []string) (list []string) {
	known := map[string]bool{"EDGE_CONFIG": true}
	var doc document
	for _, s := range doc.all() {
		known[s.env()] = true
	}
	for _, variable := range environ {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "EDGE_") && !known[name] && !kubernetesVariable.MatchString(name) {
			list = append(list, name+": no setting has this variable, so it is ignored; see edge serve --help-all")
		}
	}
	return list
}

// writable checks that files can be created in dir or, if dir does not exist, in its nearest existing parent.
func writable(dir string) error {
	if dir == "" {
		return nil
	}
	at := filepath.Clean(dir)
	for {
		_, err := os.Stat(at)
		if !errors.Is(err, fs.ErrNotExist) || at == filepath.Dir(at) {
			break
		}
		at = filepath.Dir(at)
	}
	f, err := os.CreateTemp(at, ".check-*")
	if err != nil {
		if e, ok := errors.AsType[*fs.PathError](err); ok {
			err = e.Err
		}
		return fmt.Errorf("%s cannot be written: %w", at, err)
	}
	f.Close()
	return os.Remove(f.Name())
}

// certificateWarnings warns if the certificate is not valid now or lacks one of this node's hostnames.
func (c Config) certificateWarnings(m *region.Map, now time.Time) (list []string) {
	if c.HTTPS == "" {
		return nil
	}

	pair, err := LoadCertificate(c.CertFile, c.CertKeyFile)
	if err != nil {
		return nil // Read reports this error
	}

	field := named("listen.https.cert_file")[c.naming] + ": "
	if pair.Damage != nil {
		list = append(list, field+pair.Damage.Error())
	}

	if leaf := pair.Leaf; now.After(leaf.NotAfter) {
		list = append(list, field+"the certificate expired on "+leaf.NotAfter.UTC().Format(time.DateOnly)+
			"; clients will refuse it")
	} else if now.Before(leaf.NotBefore) {
		list = append(list, field+"the certificate is not valid before "+leaf.NotBefore.UTC().Format(time.RFC3339)+
			"; clients will refuse it until then")
	}

	bases := append([]string{c.Advertise}, m.SharedURLs()...)
	if r, ok := m.Region(c.Region); ok {
		bases = append([]string{r.URL}, bases...)
	}

	var missing []string
	for _, base := range bases {
		u, err := url.Parse(base)
		byACME := c.ACME.Enabled() && slices.Contains(c.CertificateNames(m), publicName(base))
		if err != nil || u.Scheme != "https" || byACME {
			continue
		}
		if name := u.Hostname(); pair.Leaf.VerifyHostname(name) != nil && !slices.Contains(missing, name) {
			missing = append(missing, name)
		}
	}

	if len(missing) > 0 {
		list = append(list, field+"the certificate does not name "+strings.Join(missing, ", ")+
			"; clients that reach this listener by such a name will refuse it")
	}
	return list
}
