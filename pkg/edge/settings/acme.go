package settings

import (
	"cmp"
	"crypto/x509"
	"encoding/base64"
	"net/mail"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/textfile"
)

const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// acmeSettings is the listen.https.acme section as written.
type acmeSettings struct {
	Email      string `yaml:"email"`
	Directory  string `yaml:"directory"`
	CAFile     string `yaml:"ca_file"`
	EABKeyID   string `yaml:"eab_key_id"`
	EABKeyFile string `yaml:"eab_key_file"`
	Profile    string `yaml:"profile"`
}

// ACME is the parsed listen.https.acme section. It converts to acme.Account.
type ACME struct {
	Directory     string // empty disables ACME
	Email         string
	Roots         *x509.CertPool
	KeyID, MACKey string
	Profile       string
}

// Enabled reports whether the node obtains certificates by itself.
func (a ACME) Enabled() bool { return a.Directory != "" }

// setACMEListener opens the usual port for a node that obtains certificates.
func (doc *document) setACMEListener() {
	if https := &doc.Listen.HTTPS; https.ACME != (acmeSettings{}) {
		https.Listen = cmp.Or(https.Listen, "0.0.0.0:443")
	}
}

func (doc *document) acme(c *Config, report reportFunc) {
	a := doc.Listen.HTTPS.ACME
	if a == (acmeSettings{}) {
		return
	}
	c.ACME = ACME{
		Directory: cmp.Or(a.Directory, letsEncrypt),
		Email:     a.Email,
		KeyID:     a.EABKeyID,
		MACKey:    a.macKey(report),
		Profile:   a.Profile,
	}

	if address, err := mail.ParseAddress(a.Email); err != nil || address.Address != a.Email {
		report("listen.https.acme.email", "%q is not an email address; write one like ops@example.org", a.Email)
	}
	if u, err := url.Parse(c.ACME.Directory); err != nil || u.Scheme != "https" || u.Hostname() == "" {
		report("listen.https.acme.directory", "%q is not an https URL; write one like %s", a.Directory, letsEncrypt)
	}
	if a.CAFile != "" {
		var err error
		if c.ACME.Roots, err = LoadRoots(a.CAFile); err != nil {
			report("listen.https.acme.ca_file", "%v", err)
		}
	}
	if doc.standalone() {
		report("regions", "is required with %s, because the region files name the hostnames; "+
			"write them with edge init", named("listen.https.acme"))
	}
	if doc.State == "" {
		report("state", "is required with %s, to keep certificates across restarts; "+
			"write a folder like ./state", named("listen.https.acme"))
	}
	if doc.Gossip.Listen == "" && doc.Listen.DNS.Listen == "" {
		report("listen.dns.listen", "is required with %s on a standalone node, because hostnames are "+
			"validated through DNS; write an address like 0.0.0.0:53", named("listen.https.acme"))
	}
	if doc.Gossip.Listen != "" && doc.Gossip.KeyFile == "" {
		report("gossip.key_file", "is required with %s, because nodes share private keys; "+
			"make one with: openssl rand -base64 32 > gossip.key", named("listen.https.acme"))
	}
}

// macKey returns the key of the external account binding in base64url. The file may use either base64 alphabet.
func (a acmeSettings) macKey(report reportFunc) string {
	const field = "listen.https.acme.eab_key_file"
	if a.EABKeyFile == "" {
		if a.EABKeyID != "" {
			report(field, "is required with %s; "+
				"write the path of a file with the authority's HMAC key", named("listen.https.acme.eab_key_id"))
		}
		return ""
	}
	if a.EABKeyID == "" {
		report("listen.https.acme.eab_key_id", "is required with %s; write the key ID from the authority", named(field))
	}
	text, err := textfile.Read(a.EABKeyFile)
	if err != nil {
		report(field, "%v", err)
		return ""
	}
	key := strings.NewReplacer("+", "-", "/", "_", "=", "").Replace(strings.TrimSpace(string(text)))
	if _, err := base64.RawURLEncoding.DecodeString(key); err != nil || key == "" {
		report(field, "%s holds no base64 key; write only the authority's HMAC key into it", a.EABKeyFile)
	}
	return key
}

// CertificateNames returns the distinct hostnames that can have a public certificate: this node's regional one, the
// canonical ones, the datasets', the other regions' and then those in extra.
func (c Config) CertificateNames(m *region.Map, extra ...string) (names []string) {
	bases := c.ownURLs(m)
	for _, r := range m.Regions() {
		bases = append(bases, r.URL)
	}
	for _, host := range extra {
		bases = append(bases, "https://"+host)
	}
	seen := map[string]bool{"": true}
	for _, base := range bases {
		if name := strings.TrimSuffix(publicName(base), "."); !seen[name] {
			seen[name], names = true, append(names, name)
		}
	}
	return names
}

// ownURLs returns the URL of this node's region and those that every region serves.
func (c Config) ownURLs(m *region.Map) []string {
	own, _ := m.Region(c.Region)
	return append([]string{own.URL}, m.SharedURLs()...)
}

// acmeWarnings warns about hostnames that will get no certificate.
func (c Config) acmeWarnings(m *region.Map) (list []string) {
	if !c.ACME.Enabled() {
		return nil
	}
	const field = "listen.https.acme"
	names := c.CertificateNames(m)
	if len(names) == 0 {
		return []string{c.warning(field, "no certificate will be ordered, because no region has a public hostname; "+
			"write one as url in a region file")}
	}
	if c.DNS.Listen == "" {
		list = append(list, c.warning(field,
			"this node has no name server, so orders succeed only while a node with %s runs", named("listen.dns")))
	}
	for _, base := range append(c.ownURLs(m), c.Advertise) {
		if c.CertFile == "" && strings.HasPrefix(base, "https:") && !slices.Contains(names, publicName(base)) {
			list = append(list, c.warning(field, "%s gets no certificate, because its host is not a public regional or "+
				"canonical name; add one as %s", base, named("listen.https.cert_file")))
		}
	}
	return list
}

// acmeAdvice lists the hostnames that get certificates.
func (c Config) acmeAdvice(m *region.Map) string {
	names := c.CertificateNames(m)
	if !c.ACME.Enabled() || len(names) == 0 {
		return ""
	}
	return "\ncertificates: " + strings.Join(names, ", ") + " must be delegated to this network's name servers"
}
