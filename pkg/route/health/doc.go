// Package health decides whether edges and origins can serve clients. It combines HTTP probes and failed client
// requests into a state that does not flap.
//
// Each target has a watcher (watch.go), which sends probes (probe.go) when they are due (pace.go). Their results
// (results.go) and those of client requests (report.go) feed a pure state machine (machine.go). By default, three
// consecutive failures make a target unreachable. It recovers after four consecutive successes and a hold time
// (damping.go). A new target serves from its first success, and a drain takes effect at once. Readers get an immutable
// [View].
//
// Nodes gossip the states that they find as votes ([Said]). [Verdicts] decides whose votes count (votes.go), and
// combines them by majority (tally.go).
//
// # Words
//
//   - A probe is late after a little more than the usual round trip, and fails at its timeout. A client request that
//     has waited too long is overdue ([ErrLate]).
//   - A target is slow if it responds only after the timeout.
//   - A patient probe reports its timeout, and keeps waiting for up to Target.Patience. It thus has two results.
//   - A recovery is a target's return to Serving.
//   - A node is isolated if it reaches no origin and no node of another region. The caller decides that.
//   - Unreachable means "not fit for clients", whatever the cause. In a [TargetStatus] it is this node's own finding,
//     and in a [Verdict] that of the network.
//
// # Decisions
//
// The machine counts consecutive failures, not a rate in a window. Alternating results therefore change nothing,
// and a better history never gives a worse state. Damping limits that guarantee to the first state change,
// because a target recovers sooner from one long outage than from two short ones.
//
// Failure detection must never be late, so only recovery is damped. The hold time costs little, because the next
// region serves meanwhile. In n minutes, the state changes at most n+2 times. The exception is a node whose own link
// has failed: it believes two other regions that have kept each other, or it would take all their clients. They still
// hold that node back.
//
// Probes overlap, which halves the time to detect a target that drops packets. A late probe is not yet a
// failure. It starts further probes every Config.Fast, each on its own connection. Recovery is probed every
// Config.Interval.
//
// The probes of an origin that responds late do not overlap (overlap.go). Otherwise each edge would multiply its probes
// of every endpoint class, and keep the origin overloaded. When an origin responds to no probe at all, its first
// timeout starts the probes of all its classes (hang.go).
//
// A slow origin and a hung one look alike until the slow one responds. Clients must not wait that long for a hung
// origin, so one probe at a time does (slow.go). If that probe gets a response, the origin is Slow, and this node uses
// it. Its State stays Unreachable for as long as it misses the timeout. Its requests may also go on while the probe
// waits; see TargetStatus.MayWork.
//
// Clients and other nodes use the damped State. This node's own requests use the undamped TargetStatus.Back,
// because a wrong guess there costs one try and moves no client.
//
// Nodes vote on nodes, and a region serves while one of its nodes does. Votes on regions would not add up in a
// large network, where each observer probes only some nodes.
//
// A site without a catalogue or health_path is probed only after a failed or overdue request, until it recovers. Its
// state is unknown before the first request. With several regions, a node also connects twice at its start, because the
// choice of the shield needs the distance.
package health
