package problem

import "slices"

// Code names a kind of fault. It is a label of a metric, so a released code keeps its name.
type Code string

// The codes with the severity [Failing].
const (
	CertificateExpired  Code = "certificate_expired"   // or not valid yet
	NoNodeHasOrigin     Code = "no_node_has_origin"    // no serving node reaches an origin
	OnlyUpstreamDown    Code = "only_upstream_down"    // the node has no other source than that mirrored server
	LeaderAway          Code = "leader_away"           // and each standby has other data
	RequestsFail        Code = "requests_fail"         // most of a node's latest ones
	ClassLostEverywhere Code = "class_lost_everywhere" // no region's origins serve an endpoint class
)

// The codes with the severity [Degraded].
const (
	NodeAlone              Code = "node_alone"
	RegionDown             Code = "region_down"
	NodeDown               Code = "node_down"
	NodeForeign            Code = "node_foreign" // another program answers in its place
	LinkFails              Code = "link_fails"   // to another node
	OriginDown             Code = "origin_down"
	OriginForeign          Code = "origin_foreign"           // another program answers in its place
	OriginRateLimited      Code = "origin_rate_limited"      // it counts the node's probes against its rate limit
	OriginWithoutData      Code = "origin_without_data"      // it has not sent a catalogue, or still makes its first pull
	OriginWithoutCatalogue Code = "origin_without_catalogue" // it is not an origin of this project
	UpstreamDown           Code = "upstream_down"
	CertificateMissing     Code = "certificate_missing" // for a hostname
	NodeWithoutOrigin      Code = "node_without_origin"
	ClassLost              Code = "class_lost" // in some regions
	OriginLostClass        Code = "origin_lost_class"
	EntranceClosed         Code = "entrance_closed"
	EntranceForeign        Code = "entrance_foreign" // it gives a page that is no edge's
	UpstreamSlow           Code = "upstream_slow"
	UpstreamQuotaLow       Code = "upstream_quota_low"
	MirrorDiskFails        Code = "mirror_disk_fails"
	SiteDenies             Code = "site_denies" // a download site delivers none of its files
	ClientsUnlocated       Code = "clients_unlocated"
	RegionPaused           Code = "region_paused"
	RegionHeld             Code = "region_held"
	NodePaused             Code = "node_paused"
	NodeHeld               Code = "node_held"
	RequestsFailed         Code = "requests_failed" // some in the last minute
	OriginSlow             Code = "origin_slow"
	OriginHasSample        Code = "origin_has_sample" // in place of real data
	OriginOtherAssembly    Code = "origin_other_assembly"
	OriginOtherKey         Code = "origin_other_key" // than the leading origin
	PullFails              Code = "pull_fails"       // a replica cannot fetch or serve a publication
	OriginBehind           Code = "origin_behind"    // another origin has a higher serial
	ReplicaUnused          Code = "replica_unused"   // the node does not ask it first
	OriginsDiffer          Code = "origins_differ"   // in their data, at one node
	RegionsDiffer          Code = "regions_differ"   // in their data
	MemcachedDown          Code = "memcached_down"
	DiskFails              Code = "disk_fails"
	DiskFull               Code = "disk_full"
	DiskDropsWrites        Code = "disk_drops_writes" // responses arrive faster than the disk takes them
	HostnameFails          Code = "hostname_fails"    // at a region's addresses
	RegionFilesRejected    Code = "region_files_rejected"
	RevisionRefused        Code = "revision_refused"   // the node cannot use the revision in force
	RevisionUntrusted      Code = "revision_untrusted" // the node lacks the key of a revision
	RegionRemoved          Code = "region_removed"     // the node's own
	ReloadFailed           Code = "reload_failed"
	KeysUnreadable         Code = "keys_unreadable"
	StateUnsaved           Code = "state_unsaved" // a restart would lose something
	AdminTokenMissing      Code = "admin_token_missing"
)

// The codes with the severity [Note].
const (
	CertificateNotRenewed Code = "certificate_not_renewed"
	CertificateDamaged    Code = "certificate_damaged"
	EntranceUnproven      Code = "entrance_unproven"   // it fails, and no node knows that it ever worked
	OriginOtherLimits     Code = "origin_other_limits" // than the leading origin
	DataUnpublished       Code = "data_unpublished"
	RestartNeeded         Code = "restart_needed"   // to apply a setting
	SettingDoubtful       Code = "setting_doubtful" // it is valid, but probably a mistake
	KeyRotationUnfinished Code = "key_rotation_unfinished"
	RegionFilesNotApplied Code = "region_files_not_applied"
	RegionMapDiffers      Code = "region_map_differs"
	FileTooLarge          Code = "file_too_large" // for the store of mirrored files
	GeoIPMissing          Code = "geoip_missing"
	GeoIPOutdated         Code = "geoip_outdated"
	GeoIPUpdateFails      Code = "geoip_update_fails"
	GeoIPWithoutCities    Code = "geoip_without_cities"
)

// A Part of a node has a check of its own in edge check --live, which prints the node's problems of that part.
type Part int

const (
	NoPart Part = iota
	Disk
	GeoIP
	Catalogue
)

// A row holds codes of one severity and part.
type row struct {
	severity Severity
	part     Part
	codes    []Code
}

// rows lists all codes, the worst first.
var rows = []row{
	{Failing, NoPart, []Code{
		CertificateExpired, NoNodeHasOrigin, OnlyUpstreamDown, LeaderAway, RequestsFail, ClassLostEverywhere}},
	{Degraded, NoPart, []Code{
		NodeAlone, RegionDown, NodeDown, NodeForeign, LinkFails, OriginDown, OriginForeign, OriginRateLimited}},
	{Degraded, Catalogue, []Code{OriginWithoutData, OriginWithoutCatalogue}},
	{Degraded, NoPart, []Code{UpstreamDown, CertificateMissing, NodeWithoutOrigin, ClassLost,
		OriginLostClass, EntranceClosed, EntranceForeign, UpstreamSlow, UpstreamQuotaLow, MirrorDiskFails, SiteDenies,
		ClientsUnlocated, RegionPaused, RegionHeld, NodePaused, NodeHeld, RequestsFailed, OriginSlow, OriginHasSample,
		OriginOtherAssembly, OriginOtherKey, PullFails, OriginBehind, ReplicaUnused, OriginsDiffer, RegionsDiffer,
		MemcachedDown}},
	{Degraded, Disk, []Code{DiskFails, DiskFull, DiskDropsWrites}},
	{Degraded, NoPart, []Code{HostnameFails, RegionFilesRejected, RevisionRefused,
		RevisionUntrusted, RegionRemoved, ReloadFailed, KeysUnreadable, StateUnsaved, AdminTokenMissing}},
	{Note, NoPart, []Code{CertificateNotRenewed, CertificateDamaged, EntranceUnproven, OriginOtherLimits, DataUnpublished,
		RestartNeeded, SettingDoubtful, KeyRotationUnfinished, RegionFilesNotApplied, RegionMapDiffers}},
	{Note, Disk, []Code{FileTooLarge}},
	{Note, GeoIP, []Code{GeoIPMissing, GeoIPOutdated, GeoIPUpdateFails, GeoIPWithoutCities}},
}

// Codes returns all codes, the worst first.
func Codes() (codes []Code) {
	for _, r := range rows {
		codes = append(codes, r.codes...)
	}
	return codes
}

var ranked = Codes()

func (c Code) row() row {
	for _, r := range rows {
		if slices.Contains(r.codes, c) {
			return r
		}
	}
	return row{}
}

// Severity returns "" for a code that this version does not know.
func (c Code) Severity() Severity { return c.row().severity }

// Part returns the part that a node's own problem with this code belongs to.
func (c Code) Part() Part { return c.row().part }
