package settings

import "testing"

func TestProtocolSettings(t *testing.T) {
	balancer := []string{"10.0.0.0/8"}
	for _, c := range []struct {
		https, mode, port string
		senders           []string
		want              HTTP3
		invalid           string
	}{
		{},
		{mode: "false", want: HTTP3{Off: true}},
		{senders: balancer, want: HTTP3{Off: true}},
		{https: ":443", mode: "true", port: "444", senders: balancer, want: HTTP3{Required: true, Port: 444}},
		{mode: "true", invalid: "listen.http3"},
		{mode: "quic", invalid: "listen.http3"},
		{port: ":443", invalid: "listen.http3_port"},
	} {
		var s document
		s.Listen.HTTP3, s.Listen.HTTP3Port, s.Listen.ProxyProtocol = c.mode, c.port, c.senders
		got, invalid := Config{HTTPS: c.https}, ""
		s.protocols(&got, func(field, _ string, _ ...any) { invalid = field })
		if got.HTTP3 != c.want || invalid != c.invalid {
			t.Errorf("%+v: %+v, invalid %q", c, got.HTTP3, invalid)
		}
	}
}
