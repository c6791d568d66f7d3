// Package etcdfile describes an etcd snapshot or a member's database file.
// Package boltfile does the reading.
package etcdfile

// A Summary is what a database file holds. It has key names but no values.
type Summary struct {
	Name      string `json:"name"`
	Size      int64  `json:"sizeBytes"`
	Allocated int64  `json:"allocatedBytes"` // what counts against the quota; the file grows ahead of it
	InUse     int64  `json:"inUseBytes"`
	Checksum  bool   `json:"hasChecksum"`      // the file ends with a snapshot's SHA-256
	Damage    string `json:"damage,omitempty"` // the first defect found
	Scanned   bool   `json:"scanned"`          // the fields below are known

	Revision  int64    `json:"revision"`
	Compacted int64    `json:"compactedRevision"`
	Members   []Member `json:"members,omitempty"`
	Alarms    []Alarm  `json:"alarms,omitempty"`

	Keys         int64   `json:"keys"`
	Largest      Share   `json:"largestResource"` // by current values
	History      Share   `json:"history"`         // superseded revisions and tombstones
	HistoryByKey []Share `json:"historyByKey,omitempty"`

	Objects         int64    `json:"objects"` // keys that Kubernetes owns
	Encrypted       int64    `json:"encrypted"`
	Undecodable     int64    `json:"undecodable"`
	UndecodableKeys []string `json:"undecodableKeys,omitempty"` // the newest few
	// UnknownCompression counts the objects in an intact frame whose algorithm ktriage does not know.
	UnknownCompression int64 `json:"unknownCompression,omitempty"`
}

// A Share is the space that some keys or revisions take.
type Share struct {
	Name  string `json:"name,omitempty"`
	Count int64  `json:"count"`
	Bytes int64  `json:"bytes"`
}

// A Member is one entry of the stored member list.
type Member struct {
	ID       string   `json:"id"` // hexadecimal
	Name     string   `json:"name"`
	PeerURLs []string `json:"peerURLs"`
	Learner  bool     `json:"learner,omitempty"`
}

// An AlarmType is spelled as etcdctl prints it.
type AlarmType string

// The alarm types.
const (
	NoSpace AlarmType = "NOSPACE"
	Corrupt AlarmType = "CORRUPT"
)

// An Alarm was active when the file was last written.
type Alarm struct {
	Type   AlarmType `json:"type"`
	Member string    `json:"member"` // its name, or else its ID
}

func (a Alarm) String() string { return string(a.Type) + " on member " + a.Member }
