package invite

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/netip"
	"slices"
)

// A call is a request with a valid token.
type call struct {
	invitation  Invitation
	application Application
	from        netip.Addr
	claim       []byte
}

func (s *Service) handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST "+offerPath, s.guard(s.offer))
	mux.Handle("POST "+checkPath, s.guard(s.check))
	mux.Handle("POST "+redeemPath, s.guard(s.redeem))
	return mux
}

// guard calls step only for a token that can be redeemed.
func (s *Service) guard(step func(context.Context, call) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body request
		if json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequest)).Decode(&body) != nil {
			respond(w, http.StatusBadRequest, failure{"the request is malformed or longer than 256 KiB"})
			return
		}

		peer, _ := netip.ParseAddrPort(r.RemoteAddr)
		c := call{application: body.Application, from: peer.Addr().Unmap(), claim: body.Claim}

		saved, err := s.store.authenticate(body.ID, body.Secret, s.config.now())
		if errors.Is(err, errUnknown) { // unknown callers must not fill the log
			respond(w, http.StatusForbidden, failure{"the inviting node does not know this token, " +
				"or it ended over a week ago; run edge invite again for a new one"})
			return
		}

		if err == nil {
			c.invitation, err = s.redeemable(saved.ID, c.claim)
		}

		var result any
		status := http.StatusForbidden
		if err == nil {
			status = http.StatusConflict
			result, err = step(r.Context(), c)
		}
		if err != nil {
			s.config.Logger.Warn("refused a newcomer", "invitation", body.ID, "from", c.from.String(), "error", err)
			respond(w, status, failure{describeRefusal(err)})
			return
		}
		respond(w, http.StatusOK, result)
	}
}

// redeemable returns an invitation that is open, or that the sender of the claim has just used.
func (s *Service) redeemable(id string, claim []byte) (Invitation, error) {
	if err := s.adoptEnd(id); err != nil {
		return Invitation{}, err
	}
	s.EndRemoved()

	now := s.config.now()
	r, err := s.store.read(id, now)
	if err != nil {
		return Invitation{}, err
	}

	sameNewcomer := slices.ContainsFunc(s.claimHashes(claim), func(h []byte) bool { return hmac.Equal(h, r.claimHash) })
	if r.State == Used && r.needsPort(now) && sameNewcomer {
		return r.Invitation, nil
	}
	return r.Invitation, r.refusal()
}

// claimHashes binds a claim to each gossip key. So it cannot fetch a key that was written to shut its holder out.
func (s *Service) claimHashes(claim []byte) (hashes [][]byte) {
	if len(claim) == 0 {
		return nil
	}

	keys := s.config.Network.GossipKeys()
	if len(keys) == 0 {
		keys = [][]byte{nil}
	}

	for _, key := range keys {
		mac := hmac.New(sha256.New, key)
		fmt.Fprintf(mac, "mirrornet claim 1\n%s", claim)
		hashes = append(hashes, mac.Sum(nil))
	}
	return hashes
}

// describeRefusal says whose file an error is about. The newcomer would otherwise search its own disk.
func describeRefusal(err error) string {
	if _, aboutFile := errors.AsType[*fs.PathError](err); aboutFile {
		return fmt.Sprintf("the inviting node cannot use its state folder: %v; correct that there, and try again", err)
	}
	return err.Error()
}

func respond(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(v) // the newcomer reports a lost connection
}

func (s *Service) offer(_ context.Context, c call) (any, error) {
	o, err := s.config.Network.Offer(c.invitation.Region)
	if err != nil {
		return nil, err
	}

	o.Region = c.invitation.Region
	o.Seen = c.from
	o.Resumed = c.invitation.State == Used

	for _, i := range s.recentlyUsed(c.invitation.ID) {
		if i.Gossip.Addr() != c.from {
			o.TakenNames = append(o.TakenNames, i.Node)
		}
	}
	return o, nil
}

// recentlyUsed returns the other invitations whose nodes may not have started yet. A name belongs to the machine that
// took it last, until it is forgotten.
func (s *Service) recentlyUsed(own string) []Invitation {
	now, all := s.config.now(), s.List()

	return slices.DeleteFunc(slices.Clone(all), func(i Invitation) bool {
		if i.ID == own || i.State != Used || !i.needsPort(now) {
			return true
		}

		takenOver := slices.ContainsFunc(all, func(o Invitation) bool { return o.Node == i.Node && o.Ended.After(i.Ended) })
		return takenOver || s.config.Network.Forgotten(i.Node)
	})
}

// checkAdmission returns an error if the newcomer cannot join, or else the invitation's grant.
func (s *Service) checkAdmission(c call) (grant []byte, err error) {
	if err := s.config.Network.Frozen(); err != nil {
		return nil, err
	}

	a := c.application
	if used := c.invitation; used.State == Used && used.Node != a.Node {
		return nil, fmt.Errorf("--node: this machine has used the token as node %s; give that name", used.Node)
	}

	for _, i := range s.recentlyUsed(c.invitation.ID) {
		if i.Node == a.Node && i.Gossip != a.Gossip {
			return nil, fmt.Errorf("--node: a node named %s has just joined at %s; choose another name%s",
				a.Node, i.Gossip, AdviseOnReplacing(a.Node))
		}
	}

	grant, err = s.store.grant(c.invitation.ID)
	if err != nil {
		return nil, err
	}
	return grant, s.config.Network.Check(c.invitation.Region, grant, a)
}

// AdviseOnReplacing ends the refusal of a newcomer that has another node's name or address. The network needs a while
// to notice a death, so that node may be the one that the newcomer replaces.
func AdviseOnReplacing(node string) string {
	return ". If this machine replaces that node, make sure that it is off, " +
		"and run on another node: edge members forget " + node
}

func (s *Service) check(ctx context.Context, c call) (any, error) {
	if _, err := s.checkAdmission(c); err != nil {
		return nil, err
	}
	if c.application.Nonce == "" {
		return []Port{}, nil
	}

	select {
	case s.checks <- struct{}{}:
		defer func() { <-s.checks }()
	default:
		return nil, errors.New("the inviting node is checking other newcomers; try again in a few seconds")
	}

	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	return probe(ctx, c.application, c.from)
}

// redeem saves that the token is used before it admits the newcomer, so a crash cannot make a token work twice.
func (s *Service) redeem(ctx context.Context, c call) (any, error) {
	s.redeeming.Lock()
	defer s.redeeming.Unlock()

	i, err := s.redeemable(c.invitation.ID, c.claim) // another request may have had the lock
	if err != nil {
		return nil, err
	}

	c.invitation = i
	grant, err := s.checkAdmission(c)
	if err != nil {
		return nil, err
	}

	a, first := c.application, i.State == Open
	if first {
		used := ending{State: Used, Time: s.config.now().UTC(), Node: a.Node, Gossip: a.Gossip}
		if hashes := s.claimHashes(c.claim); len(hashes) > 0 {
			used.ClaimHash = hashes[0]
		}

		if err := s.store.end(i.ID, used); err != nil {
			return nil, err
		}
	}

	welcome, err := s.config.Network.Admit(ctx, i.Region, grant, a)
	if err != nil && first {
		err = errors.Join(err, s.store.reopen(i.ID))
	}
	if err != nil {
		return nil, err
	}

	s.store.dropGrant(i.ID)
	s.announceEnd(i.ID)
	s.config.Logger.Info("a newcomer redeemed an invitation", "id", i.ID, "region", string(i.Region),
		"newcomer", a.Node, "from", c.from.String())
	return welcome, nil
}
