package main

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"time"
)

// chainPadding gives the certificate about 3 kB, as a public authority's chain has. Each handshake carries it.
const chainPadding = 2200

// exampleID is an object identifier that is reserved for examples (RFC 5612).
var exampleID = asn1.ObjectIdentifier{1, 3, 6, 1, 4, 1, 32473, 1}

// newCertificate returns a self-signed certificate for all hostnames of the network, and its key, as PEM.
func newCertificate() (certificate, key string, err error) {
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return "", "", err
	}

	template := &x509.Certificate{Subject: pkix.Name{CommonName: domain}, DNSNames: []string{"*." + domain},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(0, 3, 0),
		ExtraExtensions: []pkix.Extension{{Id: exampleID, Value: make([]byte, chainPadding)}}}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		return "", "", err
	}

	certificate = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}))
	key = string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(private)}))
	return certificate, key, nil
}
