package acme

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"
)

// requestTimeout limits one request to the CA.
const requestTimeout = 30 * time.Second

// A refusal is a failure that may count against the CA's limits.
type refusal struct{ error }

func (r refusal) Unwrap() error { return r.error }

// An authority issues certificates and suggests when to renew them.
type authority interface {
	issue(ctx context.Context, name string) (record, error)
	renewalInfo(ctx context.Context, leaf *x509.Certificate) (acme.RenewalInfo, error)
}

// An issuer places one order at a time. It is also acmez's DNS-01 solver.
type issuer struct {
	config     Account
	records    *records
	registrar  *registrar
	challenges *Challenges
	transport  http.RoundTripper
	validating bool // the current order has reached validation
}

func newIssuer(c Config, recs *records) *issuer {
	return &issuer{
		config:     c.Account,
		records:    recs,
		registrar:  &registrar{config: c.Account, records: recs, logger: c.Logger},
		challenges: c.Challenges,
		transport: &http.Transport{
			Proxy:             http.ProxyFromEnvironment,
			TLSClientConfig:   &tls.Config{RootCAs: c.Roots},
			ForceAttemptHTTP2: true,
			IdleConnTimeout:   requestTimeout,
		},
	}
}

// withClient runs one operation with a new client. If the CA asks for a delay, the error is a [postponement].
func (i *issuer) withClient(ctx context.Context, operation func(context.Context, *acme.Client) error) error {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)

	err := operation(ctx, &acme.Client{
		Directory:  i.config.Directory,
		UserAgent:  "mirrornet",
		HTTPClient: &http.Client{Transport: retryAfterTransport{i.transport, end}, Timeout: requestTimeout},
	})

	if postponed, ok := errors.AsType[postponement](context.Cause(ctx)); ok && err != nil {
		return postponed
	}
	return err
}

// issue orders a certificate with a new key.
func (i *issuer) issue(ctx context.Context, name string) (record, error) {
	request, key, err := newRequest(name)
	if err != nil {
		return record{}, err
	}

	var chain []byte
	i.validating = false
	err = i.withClient(ctx, func(ctx context.Context, client *acme.Client) (err error) {
		chain, err = i.orderWithAccount(ctx, client, name, request)
		return err
	})
	if err == nil {
		return certificateRecord(name, chain, key)
	}

	problem, _ := errors.AsType[acme.Problem](err)
	if i.validating || problem.Status == http.StatusTooManyRequests {
		err = refusal{err}
	}
	return record{}, err
}

// orderWithAccount returns the chain of a new certificate. It replaces an account that the CA has lost.
func (i *issuer) orderWithAccount(ctx context.Context, client *acme.Client, name string,
	request *x509.CertificateRequest) ([]byte, error) {
	for try := 1; ; try++ {
		account, err := i.registrar.account(ctx, client)
		if err != nil {
			return nil, err
		}

		params, err := acmez.OrderParametersFromCSR(account, request)
		if err != nil {
			return nil, err
		}

		chain, err := i.order(ctx, client, name, params)
		problem, _ := errors.AsType[acme.Problem](err)
		if problem.Type != acme.ProblemTypeAccountDoesNotExist || try > 1 {
			return chain, err
		}

		if err := i.registrar.forget(account); err != nil {
			return nil, err
		}
	}
}

// order returns the chain of a new certificate. A renewal names the certificate that it replaces (RFC 9773, section 5).
func (i *issuer) order(ctx context.Context, client *acme.Client, name string,
	params acmez.OrderParameters) ([]byte, error) {
	directory, err := client.GetDirectory(ctx)
	if err != nil {
		return nil, err
	}

	if directory.RenewalInfo != "" {
		client.HTTPClient.Transport = withoutRenewalInfo{client.HTTPClient.Transport, directory.RenewalInfo + "/"}
	}

	params.Profile = i.config.Profile
	current := i.records.get(kindCertificate, name).pair
	if current != nil && directory.RenewalInfo != "" {
		params.Replaces = current.Leaf
	}

	solving := acmez.Client{Client: client, ChallengeSolvers: map[string]acmez.Solver{acme.ChallengeTypeDNS01: i}}
	chains, err := solving.ObtainCertificate(ctx, params)

	if params.Replaces != nil && !i.validating && mayWorkWithoutReplaces(err) {
		params.Replaces = nil
		chains, err = solving.ObtainCertificate(ctx, params)
	}

	if err != nil {
		return nil, err
	}
	if len(chains) == 0 {
		return nil, errors.New("the CA sent no certificate")
	}
	return chains[0].ChainPEM, nil
}

// withoutRenewalInfo responds in the CA's place when acmez reads renewal information during the download of a chain.
// That read cannot be turned off, and its failure could cost an issued certificate. The result is not used.
type withoutRenewalInfo struct {
	next   http.RoundTripper
	prefix string // of the URLs
}

func (t withoutRenewalInfo) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodGet || !strings.HasPrefix(r.URL.String(), t.prefix) {
		return t.next.RoundTrip(r)
	}

	const unused = `{"suggestedWindow": {"start": "9999-01-01T00:00:00Z", "end": "9999-01-02T00:00:00Z"}}`
	return &http.Response{
		StatusCode: http.StatusOK,
		Header:     http.Header{"Content-Type": {"application/json"}},
		Body:       io.NopCloser(strings.NewReader(unused)),
	}, nil
}

// mayWorkWithoutReplaces reports whether an order might succeed without naming the old certificate. A CA refuses one
// that it does not know or that another account ordered, and RFC 9773 defines no problem type for either.
func mayWorkWithoutReplaces(err error) bool {
	problem, ok := errors.AsType[acme.Problem](err)
	isTemporary := problem.Status == http.StatusTooManyRequests || problem.Status == http.StatusServiceUnavailable

	return ok && !isTemporary && problem.Type != acme.ProblemTypeAccountDoesNotExist
}

// certificateRecord validates a new certificate and sets its renewal time.
func certificateRecord(name string, chain, key []byte) (record, error) {
	r := record{Kind: kindCertificate, Name: name, Text: string(chain) + "\n" + string(key)}
	if err := r.parse(); err != nil {
		return record{}, refusal{err}
	}

	// Clients could not verify what is left of the chain.
	if strings.Count(string(chain), "-----BEGIN CERTIFICATE") != len(r.pair.Certificate) {
		return record{}, refusal{errors.New("the CA sent a damaged chain")}
	}

	// The lifetime counts from now, because CAs backdate NotBefore.
	end := r.pair.Leaf.NotAfter
	if time.Until(end) <= 0 {
		return record{}, refusal{fmt.Errorf("the new certificate expired at %s; check this node's clock", end)}
	}
	// Renewal is due after two thirds of the lifetime.
	r.Due = end.Add(-time.Until(end) / 3)
	return r, nil
}

func newKey() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }

// newRequest returns a certificate request and its private key in PEM.
func newRequest(name string) (*x509.CertificateRequest, []byte, error) {
	key, err := newKey()
	if err != nil {
		return nil, nil, err
	}

	request, err := acmez.NewCSR(key, []string{name})
	if err != nil {
		return nil, nil, err
	}

	text, err := encodeKey(key)
	return request, text, err
}

// renewalInfo returns the CA's window for the renewal of a certificate, with a random time in it.
func (i *issuer) renewalInfo(ctx context.Context, leaf *x509.Certificate) (info acme.RenewalInfo, err error) {
	err = i.withClient(ctx, func(ctx context.Context, client *acme.Client) (err error) {
		info, err = client.GetRenewalInfo(ctx, leaf)
		return err
	})
	return info, err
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
