package fairqueue

import "context"

type clientKey struct{}

// WithClient returns a context whose requests take the turns of a client.
func WithClient(ctx context.Context, client Client) context.Context {
	return context.WithValue(ctx, clientKey{}, client)
}

// ClientFrom returns the client of [WithClient], or the zero Client.
func ClientFrom(ctx context.Context) Client {
	client, _ := ctx.Value(clientKey{}).(Client)
	return client
}
