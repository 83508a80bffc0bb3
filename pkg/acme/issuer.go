package acme

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/caddyserver/certmagic"
	"github.com/mholt/acmez/v3/acme"
	"go.uber.org/zap"
)

// A refusal is a failure that may count against the CA's limits.
type refusal struct{ error }

// An authority issues certificates and suggests when to renew them.
type authority interface {
	issue(ctx context.Context, name string) (record, error)
	renewalTime(ctx context.Context, pair *tls.Certificate) (time.Time, bool)
}

// An issuer places one order at a time. It is also certmagic's DNS-01 solver.
type issuer struct {
	ca         *certmagic.ACMEIssuer
	challenges *Challenges
	validating bool // the current order has reached validation
}

func newIssuer(c Config, s *records) *issuer {
	i := &issuer{challenges: c.Challenges}
	template := certmagic.ACMEIssuer{
		CA: c.Directory, TestCA: c.Directory, TrustedRoots: c.Roots, Email: c.Email, Agreed: true,
		DNS01Solver: i, Logger: zap.NewNop(),
	}
	if c.KeyID != "" {
		template.ExternalAccount = &acme.EAB{KeyID: c.KeyID, MACKey: c.MACKey}
	}
	i.ca = certmagic.NewACMEIssuer(&certmagic.Config{Storage: accountStorage{s}, Logger: template.Logger}, template)
	return i
}

// issue orders a certificate with a new key.
func (i *issuer) issue(ctx context.Context, name string) (record, error) {
	request, key, err := newRequest(name)
	if err != nil {
		return record{}, err
	}
	if err := i.ca.PreCheck(ctx, request.DNSNames, false); err != nil {
		return record{}, refusal{err}
	}
	i.validating = false
	issued, err := i.ca.Issue(ctx, request)
	if err != nil {
		if p, ok := errors.AsType[acme.Problem](err); i.validating || ok && p.Status == http.StatusTooManyRequests {
			err = refusal{err}
		}
		return record{}, err
	}
	return certificateRecord(name, issued.Certificate, key)
}

// certificateRecord validates a new certificate and sets its renewal time.
func certificateRecord(name string, chain, key []byte) (record, error) {
	r := record{Kind: kindCertificate, Name: name, Text: string(chain) + "\n" + string(key)}
	if err := r.parse(); err != nil {
		return record{}, refusal{err}
	}
	// The lifetime counts from now, because CAs backdate NotBefore.
	end := r.pair.Leaf.NotAfter
	if time.Until(end) <= 0 {
		return record{}, refusal{fmt.Errorf("the new certificate expired at %s; check this node's clock", end)}
	}
	r.Due = end.Add(-time.Until(end) / 3)
	return r, nil
}

// newRequest returns a certificate request and its private key in PEM.
func newRequest(name string) (*x509.CertificateRequest, []byte, error) {
	key, err := certmagic.StandardKeyGenerator{KeyType: certmagic.P256}.GenerateKey()
	if err != nil {
		return nil, nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{name}}, key)
	if err != nil {
		return nil, nil, err
	}
	request, err := x509.ParseCertificateRequest(der)
	if err != nil {
		return nil, nil, err
	}
	text, err := certmagic.PEMEncodePrivateKey(key)
	return request, text, err
}

// renewalTime returns the renewal time that the CA suggests, if it suggests one.
func (i *issuer) renewalTime(ctx context.Context, pair *tls.Certificate) (time.Time, bool) {
	info, err := i.ca.GetRenewalInfo(ctx, certmagic.Certificate{Certificate: *pair})
	return info.SelectedTime, err == nil && !info.SelectedTime.IsZero()
}

// Present, Wait and CleanUp implement acmez.Solver and acmez.Waiter.
func (i *issuer) Present(_ context.Context, c acme.Challenge) error {
	return i.challenges.publish(c.Identifier.Value, c.DNS01KeyAuthorization())
}

func (i *issuer) Wait(ctx context.Context, c acme.Challenge) error {
	if err := i.challenges.wait(ctx, c.Identifier.Value, c.DNS01KeyAuthorization()); err != nil {
		return err
	}
	i.validating = true
	return nil
}

func (i *issuer) CleanUp(context.Context, acme.Challenge) error { return i.challenges.publish("", "") }
