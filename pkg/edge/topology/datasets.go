package topology

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
)

// DatasetTopic is the statement topic in which a node announces each further dataset. The subject is NODE/DATASET.
const DatasetTopic = "dataset"

// maxAnnouncedClasses keeps a datasetFacts within the size of a statement.
const maxAnnouncedClasses = 12

// datasetFacts is the value of a DatasetTopic statement. The zero value withdraws an announcement.
type datasetFacts struct {
	Served bool `json:"served,omitempty"`
	// OriginRTT is set if the node can be the dataset's shield.
	OriginRTT time.Duration `json:"origin_rtt,omitempty"`
	// Sites identifies the origins that are sites.
	Sites uint32 `json:"sites,omitempty"`
	// Without lists the lost endpoint classes, for the nodes that do not probe this one.
	Without []string `json:"without,omitempty"`
}

// announcements holds the facts of the nodes that serve one dataset, by node.
type announcements map[string]datasetFacts

// readAnnouncements returns the announcements of each dataset.
func (tr *Tracker) readAnnouncements(nodes map[string]nodeFacts) map[region.DatasetName]announcements {
	if tr.Statements == nil {
		return nil
	}

	statements := tr.Statements.Statements(DatasetTopic)
	byDataset := map[region.DatasetName]announcements{}
	for i, facts := range tr.parsedDatasets.read(statements, parseDatasetFacts) {
		s := statements[i]
		name, own := strings.CutPrefix(s.Subject, s.Writer+"/")
		if !own || !nodes[s.Writer].Datasets {
			continue
		}

		dataset := region.DatasetName(name)
		if byDataset[dataset] == nil {
			byDataset[dataset] = announcements{}
		}
		byDataset[dataset][s.Writer] = facts
	}
	return byDataset
}

// parseDatasetFacts reads another node's statement. A malformed one announces nothing.
func parseDatasetFacts(value []byte) datasetFacts {
	var facts datasetFacts
	if json.Unmarshal(value, &facts) != nil || !facts.Served {
		return datasetFacts{}
	}

	facts.Without = health.ReadAnswer(value).Without // the same field, without invalid names
	return facts
}

// publishDatasets announces the further datasets, and withdraws what this node has announced besides them. That may
// date from before a restart.
func (tr *Tracker) publishDatasets(views []*View) {
	wanted := map[string]datasetFacts{}
	for _, v := range views {
		snap := v.Snapshot()
		wanted[tr.Node+"/"+string(v.name)] = datasetFacts{Served: true, OriginRTT: snap.shield.originRTT, Sites: snap.sites,
			Without: snap.dampedLosses[:min(len(snap.dampedLosses), maxAnnouncedClasses)]}
	}

	published := map[string][]byte{}
	for _, s := range tr.Statements.Statements(DatasetTopic) {
		if s.Writer != tr.Node {
			continue
		}

		published[s.Subject] = s.Value
		if !wanted[s.Subject].Served {
			wanted[s.Subject] = datasetFacts{}
		}
	}

	for subject, facts := range wanted {
		value, err := json.Marshal(facts)
		if err == nil && !bytes.Equal(value, published[subject]) {
			err = tr.Statements.Share(DatasetTopic, subject, value)
		}
		if err != nil {
			tr.Logger.Warn("cannot announce a dataset", "subject", subject, "error", err)
		}
	}
}

// membersServing returns the members that serve the snapshot's dataset. A probe tells that sooner than gossip does,
// but a large network probes only some nodes.
func (snap *Snapshot) membersServing(all []Member) []Member {
	if snap.Dataset == "" {
		return all
	}

	return slices.DeleteFunc(slices.Clone(all), func(n Member) bool {
		probe := snap.health.Status[NodeID(n.Node)]
		_, listed := probe.Datasets[snap.Dataset]
		confirmed := listed && probe.Answers()

		return !n.Self && !confirmed && !snap.announced[n.Node].Served
	})
}

// originsOf returns what another node reports about its origins for the snapshot's dataset.
func (snap *Snapshot) originsOf(n Member) health.OriginReport {
	probe := snap.health.Status[NodeID(n.Node)]
	if snap.Dataset == "" {
		return health.OriginReport{Without: probe.Without, None: probe.NoOrigin, Slow: probe.SlowOrigin}
	}

	if origins, listed := probe.Datasets[snap.Dataset]; listed {
		return origins
	}
	return health.OriginReport{Without: snap.announced[n.Node].Without}
}

// unprobedLosses returns the lost endpoint classes of a node that this one does not probe.
func (snap *Snapshot) unprobedLosses(n Member) []string {
	if snap.Dataset == "" {
		return snap.verdicts[n.Node].Without
	}
	return snap.announced[n.Node].Without
}

// originRTT returns another node's round-trip time to its origin for the snapshot's dataset, or 0.
func (snap *Snapshot) originRTT(node string) time.Duration {
	if snap.Dataset == "" {
		return snap.facts[node].OriginRTT
	}
	return snap.announced[node].OriginRTT
}

// ownOrigins returns what this node reports about its origins.
func (snap *Snapshot) ownOrigins() health.OriginReport {
	return health.OriginReport{Without: snap.LostClasses, None: snap.Down || snap.Busy, Slow: snap.Slow}
}
