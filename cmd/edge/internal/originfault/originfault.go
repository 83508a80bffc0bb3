// Package originfault finds what is wrong with origins that still respond. A node's warnings, its metrics and
// edge check --live all take it from here.
package originfault

import (
	"fmt"
	"regexp"
	"strings"

	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// Kind is a kind of fault.
type Kind int

const (
	PullFails   Kind = iota // a replica cannot fetch or serve a publication
	Behind                  // another origin has a higher serial
	OtherLimits             // than the leading origin
	DiskFails               // a mirror cannot use its cache folder
)

// A Fault is one fault of one origin.
type Fault struct {
	Kind           Kind
	Dataset        region.DatasetName // empty for the default dataset
	Order          int                // the origin's
	Detail, Advice string
}

// InReport returns the faults of the origins of all datasets.
func InReport(report status.Report) []Fault {
	faults := Find("", report.Origins)
	for _, d := range report.Datasets {
		if d.Name != region.DefaultDataset {
			faults = append(faults, Find(d.Name, d.Origins)...)
		}
	}
	return faults
}

// Find returns the faults of one dataset's origins.
func Find(dataset region.DatasetName, origins []status.Origin) (faults []Fault) {
	var highest int64
	for _, o := range origins {
		if o.Published != nil {
			highest = max(highest, o.Published.Serial)
		}
	}

	for _, o := range origins {
		responds := o.State == string(health.Serving) || o.Role == status.Excluded
		if !responds {
			continue
		}
		add := func(kind Kind, detail, advice string) {
			faults = append(faults, Fault{Kind: kind, Dataset: dataset, Order: o.Order, Detail: detail, Advice: advice})
		}

		if o.Pull != nil && o.Pull.Failing {
			add(PullFails, "the replica fails to pull or to serve its publication",
				"Remove the cause that its log names. It keeps trying.")
		}
		if o.Published != nil && o.Published.Serial < highest {
			add(Behind, fmt.Sprintf("it is behind, with serial %d instead of %d", o.Published.Serial, highest),
				catchUp(o))
		}
		if len(o.OtherLimits) > 0 {
			add(OtherLimits, "it has other limits than the leading origin: --"+strings.Join(o.OtherLimits, ", --"),
				"Start all origins with the same limits.")
		}
		if o.Upstream != nil && o.Upstream.DiskFailing {
			add(DiskFails, "the mirror's disk tier fails", "Free space or repair its --cache-dir. Its log tells more.")
		}
	}
	return faults
}

// catchUp returns the advice for an origin that is behind.
func catchUp(o status.Origin) string {
	if o.Pull != nil && !o.Pull.Failing {
		return "Wait for its pull, which /network shows."
	}
	return "Check a replica's sources, or run origin pull again. Publish a restored folder with a higher --serial."
}

// Warning returns the fault as one of a node's warnings.
func (f Fault) Warning() string {
	origin := fmt.Sprint("origin ", f.Order)
	if f.Dataset != "" {
		origin += " of dataset " + string(f.Dataset)
	}
	return fmt.Sprintf("%s: %s; %s", origin, f.Detail, f.Advice)
}

var warningStart = regexp.MustCompile(`^origin \d+( of dataset \S+)?: `)

// IsWarning reports whether text is a result of [Fault.Warning].
func IsWarning(text string) bool { return warningStart.MatchString(text) }
