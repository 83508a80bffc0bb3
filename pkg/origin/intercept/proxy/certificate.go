package proxy

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"time"
)

// domain holds all names that the proxy can decrypt.
const domain = "ensembl.org"

// newCertificates makes an authority, as PEM, and one certificate for Ensembl's names. The authority's key does not
// outlive the call, so nothing else can ever be signed with it.
func newCertificates() (authorityPEM []byte, site tls.Certificate, err error) {
	authorityKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, site, err
	}
	siteKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, site, err
	}

	from, until := time.Now().AddDate(0, 0, -1), time.Now().AddDate(1, 0, 0)
	authorityDER, err := signSelf(authorityKey, from, until)
	if err != nil {
		return nil, site, err
	}
	authority, err := x509.ParseCertificate(authorityDER)
	if err != nil {
		return nil, site, err
	}

	siteDER, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		Subject:               pkix.Name{Organization: []string{"mirrornet"}, CommonName: domain},
		DNSNames:              []string{domain, "*." + domain, "*.rest." + domain, "*.archive." + domain},
		NotBefore:             from,
		NotAfter:              until,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true,
	}, authority, siteKey.Public(), authorityKey)
	if err != nil {
		return nil, site, err
	}

	authorityPEM = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: authorityDER})
	return authorityPEM, tls.Certificate{Certificate: [][]byte{siteDER}, PrivateKey: siteKey}, nil
}

// signSelf returns the authority's certificate.
func signSelf(key *ecdsa.PrivateKey, from, until time.Time) ([]byte, error) {
	// A constraint on names says nothing about addresses.
	allAddresses := []*net.IPNet{
		{IP: make(net.IP, net.IPv4len), Mask: make(net.IPMask, net.IPv4len)},
		{IP: make(net.IP, net.IPv6len), Mask: make(net.IPMask, net.IPv6len)},
	}

	template := &x509.Certificate{
		// Clients find an issuer by its name, and a nested run has two authorities.
		Subject:               pkix.Name{Organization: []string{"mirrornet"}, CommonName: "One run " + rand.Text()},
		NotBefore:             from,
		NotAfter:              until,
		KeyUsage:              x509.KeyUsageCertSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
		MaxPathLenZero:        true,

		PermittedDNSDomainsCritical: true,
		PermittedDNSDomains:         []string{domain},
		ExcludedIPRanges:            allAddresses,
	}
	return x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
}

// serverTLS makes handshakes cheap, because many scripts open a connection for each request. The connections never
// leave the machine, so they need no post-quantum key exchange. Few scripts would resume a session.
func serverTLS(site tls.Certificate) *tls.Config {
	return &tls.Config{
		Certificates:                []tls.Certificate{site},
		NextProtos:                  []string{"http/1.1"},
		CurvePreferences:            []tls.CurveID{tls.X25519, tls.CurveP256},
		DynamicRecordSizingDisabled: true,
		SessionTicketsDisabled:      true,
	}
}
