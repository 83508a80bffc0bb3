package budget

import "context"

// FreeRead is the length up to which a stored record is read without a claim. Such a record costs about as much as its
// client's connection.
const FreeRead = 256 << 10

// TryStored reports whether a store may read a record of n bytes now. Within a [Scope], it claims the memory of a long
// one until the scope ends. A scope claims only its first, because it could else wait for itself. A batch has a limit
// of its own.
func TryStored(ctx context.Context, n int64) bool {
	scope := scopeToCharge(ctx, n)
	if scope == nil {
		return true
	}

	claim := scope.Budget.Try(scope.Client, Stored, n)
	scope.hold(claim)
	return claim != nil
}

// AwaitStored is like [TryStored], but waits for the memory as [Budget.Await] does.
func AwaitStored(ctx context.Context, n int64) error {
	scope := scopeToCharge(ctx, n)
	if scope == nil {
		return nil
	}

	claim, err := scope.Budget.Await(ctx, scope.Client, Stored, n)
	scope.hold(claim)
	return err
}

// scopeToCharge returns nil if a record of n bytes needs no claim.
func scopeToCharge(ctx context.Context, n int64) *Scope {
	if n <= FreeRead {
		return nil
	}

	scope, _ := ctx.Value(scopeKey{}).(*Scope)
	if scope == nil {
		return nil
	}

	scope.mu.Lock()
	defer scope.mu.Unlock()

	if scope.stored != nil || scope.ended {
		return nil
	}
	return scope
}

// hold keeps a claim, which may be nil, until the scope ends.
func (s *Scope) hold(claim *Claim) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.stored != nil || s.ended { // another goroutine was faster
		claim.Release()
		return
	}
	s.stored = claim
}
