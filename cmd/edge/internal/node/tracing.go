package node

import "mirrornet/pkg/tracing/otlp"

func (n *node) openTracing() error {
	c := n.config
	n.tracer, n.stopTracing = otlp.Start(otlp.Config{Settings: c.Tracing, Logger: n.logger, Metrics: n.metrics,
		Resource: map[string]string{
			"service.name":        "mirrornet-edge",
			"service.version":     n.version,
			"service.instance.id": c.Node,
			"mirrornet.region":    string(c.Region),
		}})
	return nil
}
