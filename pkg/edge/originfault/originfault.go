// Package originfault finds what is wrong with origins that still respond, and why a replica is unused. A node's
// warnings, its metrics and the list of problems all take it from here.
package originfault

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

// codes are those of the faults that this package finds.
var codes = []problem.Code{
	problem.PullFails, problem.OriginBehind, problem.OriginOtherLimits, problem.MirrorDiskFails, problem.ReplicaUnused,
	problem.OriginHasSample, problem.OriginOtherKey, problem.SiteDenies, problem.OriginForeign, problem.OriginRateLimited,
}

// Finds reports whether a [Fault] can have the code.
func Finds(code problem.Code) bool { return slices.Contains(codes, code) }

// A Fault is one fault of one origin.
type Fault struct {
	Code           problem.Code
	Dataset        region.DatasetName // empty for the default dataset
	Order          int                // the origin's
	Detail, Advice string
	Command        problem.Command // the one in Advice, if any
	// FollowsFromState is set for a replica that is unused only because it is down or slow.
	FollowsFromState bool
	// isSilent is set if only the metrics count the fault: it is about to pass, or another fault is its cause.
	isSilent bool
}

// InReport returns the faults of the origins of all datasets that an operator should be told of.
func InReport(report status.Report) []Fault { return withoutSilent(allInReport(report)) }

// Count returns the number of origins with a fault, whatever its cause and age. The alerts have their own delays.
func Count(report status.Report, code problem.Code) int {
	return len(slices.DeleteFunc(allInReport(report), func(f Fault) bool { return f.Code != code }))
}

func withoutSilent(faults []Fault) []Fault {
	return slices.DeleteFunc(faults, func(f Fault) bool { return f.isSilent })
}

func allInReport(report status.Report) []Fault {
	faults := findAll("", report.Origins)
	for _, d := range report.Datasets {
		if d.Name != region.DefaultDataset {
			faults = append(faults, findAll(d.Name, d.Origins)...)
		}
	}

	for _, d := range report.Denials {
		faults = append(faults, OfDenial(d))
	}
	return faults
}

// OfDenial returns the fault of a download site that delivers none of its files.
func OfDenial(d status.Denial) Fault {
	f := Fault{Code: problem.SiteDenies, Order: d.Origin, Detail: "the site " + d.String(),
		Advice: "Stored files are still served. If the site works in a browser, check the origin's URL."}

	if d.MovedTo != "" {
		f.Advice = "Set the origin " + d.MovedTo + " in its place. Until then, clients are sent there."
	}
	if d.Dataset != region.DefaultDataset {
		f.Dataset = d.Dataset
	}
	return f
}

// Find returns the faults of one dataset's origins that an operator should be told of.
func Find(dataset region.DatasetName, origins []status.Origin) []Fault {
	return withoutSilent(findAll(dataset, origins))
}

// DiffersByLag reports whether an origin has other data only because it, or the leading origin, has yet to pull a
// publication. If that lasts, it is a fault of the one that lags.
func DiffersByLag(o status.Origin, origins []status.Origin) bool {
	if o.Published == nil || o.OtherKey || o.OtherAssembly {
		return false
	}

	// An origin that is down is not listed as behind.
	isLaggingLeader := func(l status.Origin) bool { return l.Role == status.Leading && responds(l) && l.IsBehind(origins) }
	return o.Lags(origins) || slices.ContainsFunc(origins, isLaggingLeader)
}

func responds(o status.Origin) bool {
	return o.State == string(health.Serving) || o.Role == status.Excluded || o.FirstPull
}

func findAll(dataset region.DatasetName, origins []status.Origin) (faults []Fault) {
	for _, o := range origins {
		add := func(code problem.Code, detail, advice string) *Fault {
			faults = append(faults, Fault{Code: code, Dataset: dataset, Order: o.Order, Detail: detail, Advice: advice})
			return &faults[len(faults)-1]
		}

		if o.Unused != "" {
			why, advice := explainDisuse(o.Unused)
			if o.Unused == status.ReplicaOtherData {
				advice = cmp.Or(LeaderAdvice(o, origins), advice)
			}

			unused := add(problem.ReplicaUnused, "the replica is unused, because "+why, advice)
			unused.FollowsFromState = o.Unused == status.ReplicaUnreachable || o.Unused == status.ReplicaSlow
			unused.isSilent = o.Unused == status.ReplicaOtherData && DiffersByLag(o, origins)
		}

		if o.Instead != nil {
			add(problem.OriginForeign, o.Instead.String(), ForeignAdvice)
		}

		if o.RateLimited {
			add(problem.OriginRateLimited, "it answers the probes with 429, because it counts the node as one client",
				"Give it the node's origin key with --edge-key-file. If it has --edges, add the node's address there. "+
					"Its log names the cause.")
		}

		if !responds(o) {
			continue
		}

		if o.BarredSample {
			promote := Promotion(dataset, o)
			add(problem.OriginHasSample, "it counts as down, because it serves the made-up sample in place of real data",
				"Start it with --db, --follow or --upstream. To serve the sample, run "+string(promote)+".").Command = promote
			continue
		}

		if o.OtherKey {
			add(problem.OriginOtherKey,
				"it cannot take the lead, because it was published with another key than the leading origin",
				"Let it pull the publication that the leading origin serves.")
		}
		if o.FailsToPull() {
			add(problem.PullFails, "the replica fails to pull or to open the latest publication",
				pullAdvice(*o.Pull)).isSilent = o.CatchingUp
		}
		if o.IsBehind(origins) {
			detail := fmt.Sprintf("it is behind, with serial %d instead of %d", o.Published.Serial,
				status.HighestSerial(origins))
			add(problem.OriginBehind, detail, catchUp(o)).isSilent = o.CatchingUp || o.FailsToPull()
		}
		if len(o.OtherLimits) > 0 {
			add(problem.OriginOtherLimits,
				"it has other limits than the leading origin: --"+strings.Join(o.OtherLimits, ", --"),
				"Start all origins with the same limits.")
		}
		if o.Upstream != nil && o.Upstream.DiskFailing {
			add(problem.MirrorDiskFails, "the mirror's disk tier fails",
				"Free space or repair its --cache-dir. Its log tells more.")
		}
	}
	return faults
}

// OtherAssemblyAdvice is the advice for a standby with another assembly. A promotion would make clients' positions
// wrong.
const OtherAssemblyAdvice = "It cannot stand in for that species. Load the leading origin's assembly there, " +
	"or serve it as a dataset of its own."

// LostClassAdvice is the advice for an origin that fails some endpoints, or answers them too slowly.
const LostClassAdvice = "Read its log, and check its database and any proxy in front of it."

// LeaderAdvice returns the advice for a replica whose data differs because of the leading origin, or "".
func LeaderAdvice(replica status.Origin, origins []status.Origin) string {
	i := slices.IndexFunc(origins, func(o status.Origin) bool { return o.Role == status.Leading })
	if i < 0 || replica.Published == nil || replica.OtherKey {
		return ""
	}

	switch leading := origins[i].Published; {
	case leading == nil:
		return "The leading origin has unpublished changes: run origin publish again."
	case leading.Serial < replica.Published.Serial:
		return "The replica is ahead: wait for the leading origin's pull."
	}
	return ""
}

// Promotion returns the command that promotes an origin. dataset is empty for the default one.
func Promotion(dataset region.DatasetName, o status.Origin) problem.Command {
	command := fmt.Sprint("edge promote ", o.Order)
	if dataset != "" && dataset != region.DefaultDataset {
		command += " --dataset " + string(dataset)
	}
	return problem.Command(command)
}

// PromotionCaveat returns a sentence, after a space, if a promotion of the origin may bring back withdrawn data.
func PromotionCaveat(o status.Origin, origins []status.Origin) string {
	switch {
	case o.Withdrawn:
		return " Beware: that origin holds a withdrawn release, which clients would get again."
	case o.IsBehind(origins): // a correction that was rolled back has the same release, and looks like any earlier data
		return " Beware: that origin has missed the latest publication, which may have withdrawn its data."
	}
	return ""
}

// explainDisuse says why a replica is unused, and what to do.
func explainDisuse(reason status.Disuse) (why, advice string) {
	switch reason {
	case status.ReplicaUnreachable:
		return "the node does not reach it",
			"Start it, let this node through its firewall, or correct the region's replicas."
	case status.ReplicaSlow:
		return "it responds slowly", "Check its load and its disk."
	case status.ReplicaUnpublished:
		return "the node has no catalogue of a published folder from it",
			"Publish the source's data folder, and let the replica pull it (docs/replicas.md). A node with " +
				"catalogue: none uses no replica."
	case status.ReplicaOtherData:
		return "it has another release, or other data in every species",
			"Let it pull the publication that the leading origin serves."
	case status.ReplicaOtherEndpoints:
		return "its endpoints differ from those of the leading origin",
			"Run the same version with the same flags on both."
	case status.ReplicaNotNearer:
		return "it is no nearer than the usual way of a miss",
			"Move it into the region. To keep it as a standby, list it in origins instead of replicas."
	}
	return fmt.Sprintf("it is %q", reason), "Run this check with the node's own version of edge."
}

// pullAdvice quotes the error of a pull. Only the node that polls the replica has it, and only for its operators.
func pullAdvice(pull apispec.Pull) string {
	const meanwhile = "It keeps trying, and meanwhile serves any data that it has."

	if pull.Error == "" {
		return "Remove the cause that its log names. " + meanwhile
	}
	return "It says: " + strings.TrimSuffix(pull.Error, ".") + ". Remove that cause. " + meanwhile
}

// catchUp returns the advice for an origin that is behind.
func catchUp(o status.Origin) string {
	if o.Pull != nil && !o.Pull.Failing {
		return "Wait for its pull, which /network shows."
	}
	return "Check a replica's sources, or run origin pull again. Publish a restored folder again."
}

// Problem returns the fault as one of a node's own problems.
func (f Fault) Problem(node string) problem.Problem {
	origin := fmt.Sprint("origin ", f.Order)
	if f.Dataset != "" {
		origin += " of dataset " + string(f.Dataset)
	}
	return problem.New(f.Code, Subject(node, f.Dataset, f.Order), "%s: %s", origin, f.Detail).
		Advise("%s", f.Advice).Naming(f.Command)
}

// Subject names an origin by its place in a node's list, as the subject of a problem.
func Subject(node string, dataset region.DatasetName, order int) string {
	subject := fmt.Sprintf("origin %d of %s", order, node)
	if dataset != "" && dataset != region.DefaultDataset {
		subject += " for " + string(dataset)
	}
	return subject
}
