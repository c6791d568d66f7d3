package evidence

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// Other forms of etcdctl's output than JSON, tables and the plain status.
var (
	fieldLine      = lazyregexp.New(`^"(\w+)" : ?(.*)$`)
	memberSimple   = lazyregexp.New(`^[0-9a-f]{1,16}, (started|unstarted), `)
	healthSimple   = lazyregexp.New(`^(\S+) is (healthy|unhealthy): (.*)$`)
	hashSimple     = lazyregexp.New(`^(\S+:\d+/?), (\d+)(?:, (\d+))?$`)
	alarmSimple    = lazyregexp.New(`^memberID: ?(\d+) alarm: ?([A-Z]+)\s*$`)
	etcdctlStarted = "started"
)

// readEtcdLines reads etcdctl's lines about members, health and alarms.
func (e *Evidence) readEtcdLines(in *input, text string) error {
	read := 0
	var hashes []hashRow
	for _, l := range lines(text) {
		switch {
		case memberSimple().MatchString(l):
			c := strings.Split(l, ", ")
			id, err := strconv.ParseUint(c[0], 16, 64)
			if err != nil || len(c) < 5 {
				continue
			}
			m := &member{file: in.name, ID: id, PeerURLs: list(c[3]), ClientURLs: list(c[4]), IsLearner: len(c) > 5 && c[5] == "true"}
			if c[1] == etcdctlStarted {
				m.Name = c[2]
			}
			e.addMember(m)
		case alarmSimple().MatchString(l):
			m := alarmSimple().FindStringSubmatch(l)
			id, err := strconv.ParseUint(m[1], 10, 64)
			if err != nil {
				continue
			}
			e.addAlarm(in, id, m[2])
		case hashSimple().MatchString(l):
			m := hashSimple().FindStringSubmatch(l)
			hashes = append(hashes, hashRow{in.name, m[1], 0, m[2], m[3]})
		case healthSimple().MatchString(l):
			m := healthSimple().FindStringSubmatch(l)
			why := m[3]
			if m[2] == "healthy" {
				why = ""
			}
			e.addHealth(in, m[1], m[2] == "healthy", why)
		default:
			continue
		}
		read++
	}
	switch {
	case len(hashes) > 0:
		return e.addHashRows(hashes)
	case read == 0:
		return errNotRecognised
	}
	return nil
}

// readAlarms reads etcdctl alarm list -w json. One that lists none is an empty
// object, of which nobody can tell what it is of.
func (e *Evidence) readAlarms(in *input, raw []byte) error {
	var as []struct {
		MemberID exact `json:"memberID"`
		Alarm    int   `json:"alarm"`
	}
	if json.Unmarshal(raw, &as) != nil {
		return errors.New("it is not an alarm list")
	}
	for _, a := range as {
		if name := map[int]string{1: "NOSPACE", 2: "CORRUPT"}[a.Alarm]; name != "" {
			e.addAlarm(in, uint64(a.MemberID), name)
		}
	}
	return nil
}

// addAlarm keeps an alarm as etcd's own health endpoint tells it.
func (e *Evidence) addAlarm(in *input, id uint64, alarm string) {
	body, err := json.Marshal(map[string]string{"health": "false", "reason": "ALARM " + clip(alarm)})
	if err == nil {
		e.reports = append(e.reports, &report{file: in.name, of: "etcd", path: "/health", id: id, code: 200, body: body})
	}
}

// readEtcdFields reads etcdctl -w fields: of a status, what ends with its endpoint;
// of a member list, what begins with a member's ID; of health, hashes and alarms,
// what ends with the error, the hash's revision and the alarm.
func (e *Evidence) readEtcdFields(in *input, text string) error {
	read := 0
	var pairs [][2]string
	get := func(name string) string { // the last of that name: RaftTerm is in the header too
		for _, p := range slices.Backward(pairs) {
			if p[0] == name {
				return p[1]
			}
		}
		return ""
	}
	hex := func(s string) string {
		n, err := strconv.ParseUint(s, 10, 64)
		if err != nil {
			return ""
		}
		return strconv.FormatUint(n, 16)
	}
	var rows []line
	var hashes []hashRow
	old := false // there is a hash that does not say of which revision it is
	member := func() {
		id, err := strconv.ParseUint(get("ID"), 10, 64)
		if err != nil {
			return
		}
		m := &member{file: in.name, ID: id, Name: get("Name"), IsLearner: get("IsLearner") == "true"}
		for _, p := range pairs {
			switch p[0] {
			case "PeerURL":
				m.PeerURLs = append(m.PeerURLs, p[1])
			case "ClientURL":
				m.ClientURLs = append(m.ClientURLs, p[1])
			}
		}
		e.addMember(m)
		read++
	}
	for _, l := range lines(text) {
		m := fieldLine().FindStringSubmatch(l)
		if m == nil {
			continue
		}
		if m[1] == "ID" && get("ID") != "" {
			member()
			pairs = nil
		}
		pairs = append(pairs, [2]string{m[1], clip(strings.Trim(m[2], `"`))})
		if m[1] == "Endpoint" && get("DBSize") != "" {
			rows = append(rows, line{
				endpoint: get("Endpoint"), id: hex(get("MemberID")), version: get("Version"), size: get("DBSize"), inUse: get("DBSizeInUse"),
				leader: strconv.FormatBool(get("Leader") == get("MemberID")), learner: get("IsLearner"), term: get("RaftTerm"), index: get("RaftIndex"),
				applied: get("RaftAppliedIndex"), errors: strings.Trim(get("Errors"), "[]\""), quota: get("DBSizeQuota"),
			})
			pairs = nil
			read++
		}
		switch {
		case m[1] == "Error" && get("Health") != "":
			e.addHealth(in, get("Endpoint"), get("Health") == "true", get("Error"))
		case m[1] == "AlarmType":
			id, err := strconv.ParseUint(get("MemberID"), 10, 64)
			if err != nil {
				continue
			}
			e.addAlarm(in, id, get("AlarmType"))
		case m[1] == "HashRevision":
			id, _ := strconv.ParseUint(get("MemberID"), 10, 64)
			hashes = append(hashes, hashRow{in.name, get("Endpoint"), id, get("Hash"), get("HashRevision")})
		default:
			old = old || m[1] == "Hash"
			continue
		}
		pairs = nil
		read++
	}
	if get("ID") != "" {
		member()
	}
	if len(rows) > 0 {
		return e.addLines(in, rows)
	}
	switch {
	case len(hashes) > 0:
		return e.addHashRows(hashes)
	case read > 0, strings.Contains(strings.ToLower(path.Base(in.name)), "alarm") && get("ClusterID") != "": // a list of none
		return nil
	case old:
		return errOldHash
	}
	return errNotRecognised
}

var errOldHash = errors.New("before etcd 3.6 hashes omit their revision and cannot be compared; ktriage doctor " +
	"--deep compares them live")

// A hashRow is a hash as text, which does not tell up to where history had been
// compacted.
type hashRow struct {
	file, endpoint string
	member         uint64 // 0 if it is not told
	hash, revision string
}

func (e *Evidence) addHashRows(rows []hashRow) error {
	for _, r := range rows {
		switch {
		case r.revision == "":
			return errOldHash
		case r.revision != rows[0].revision:
			return errors.New("its hashes are for different revisions and cannot be compared; run etcdctl endpoint hashkv with --rev")
		case r.hash != rows[0].hash:
			return errors.New("its hashes differ, possibly because compact revisions differ; check with etcdctl endpoint " +
				"hashkv --cluster -w json")
		}
	}
	e.hashRows = append(e.hashRows, rows...)
	return nil
}

// ownHashes finds out whose the hashes are that name an endpoint only.
func (e *Evidence) ownHashes() {
	without := map[string][]string{} // endpoints, by file
	for _, r := range e.hashRows {
		at, id := hostPort(r.endpoint), r.member
		for _, s := range e.statuses {
			if s.endpoint == at {
				id = s.id
			}
		}
		for _, m := range e.members {
			if slices.ContainsFunc(m.ClientURLs, func(u string) bool { return hostPort(u) == at }) {
				id = m.ID
			}
		}
		if id == 0 {
			without[r.file] = append(without[r.file], clip(r.endpoint))
			continue
		}
		e.hashes[id] = fmt.Appendf(nil, `{"header":{"member_id":"%d","revision":%q},"hash":%q,"hash_revision":%q}`, id, r.revision, r.hash, r.revision)
	}
	for _, file := range slices.Sorted(maps.Keys(without)) {
		e.skip(file, "the identity of members "+strings.Join(without[file], ", ")+" is shown only by etcdctl endpoint status or member list")
	}
}

// addHash keeps a hash of what a member holds. Before etcd 3.6 it does not say of
// which revision it is, and cannot be held against another.
func (e *Evidence) addHash(in *input, raw []byte) error {
	var h struct {
		Header struct {
			MemberID exact `json:"member_id"`
		} `json:"header"`
		Upto exact `json:"hash_revision"`
	}
	switch err := json.Unmarshal(raw, &h); {
	case err != nil || h.Header.MemberID == 0:
		return errors.New("a hash in it does not name its member")
	case h.Upto == 0:
		return errOldHash
	}
	e.hashes[uint64(h.Header.MemberID)] = slices.Clone(raw)
	return nil
}

// Deep reports whether the evidence holds what is otherwise asked for on demand
// only.
func (e *Evidence) Deep() bool { return len(e.hashes) > 0 }

// sameID reports whether two IDs are of one member: jq, and whatever else takes
// JSON's numbers for floats, rounds them.
func sameID(a, b uint64) bool { return a == b || a != 0 && b != 0 && float64(a) == float64(b) }

// longNumber is what may be a rounded ID.
var longNumber = lazyregexp.New(`\b\d{17,20}\b`)

// unround replaces IDs that were rounded by those that were not, where another
// file has them.
func (e *Evidence) unround() {
	var ids []uint64
	for _, m := range e.members {
		ids = append(ids, m.ID)
	}
	for _, s := range e.statuses {
		ids = append(ids, s.id)
	}
	for _, b := range e.bodies {
		ids = append(ids, b.id)
	}
	rounded := func(id uint64) bool { return id > 1<<53 && id%1000 == 0 }
	whole := func(id uint64) uint64 {
		for _, o := range ids {
			if rounded(id) && !rounded(o) && sameID(id, o) {
				return o
			}
		}
		return id
	}
	for _, m := range e.members {
		m.ID = whole(m.ID)
	}
	for _, s := range e.statuses {
		s.id = whole(s.id)
		s.body = longNumber().ReplaceAllFunc(s.body, func(b []byte) []byte {
			id, err := strconv.ParseUint(string(b), 10, 64)
			if err != nil {
				return b
			}
			return strconv.AppendUint(nil, whole(id), 10)
		})
	}
	var members []*member
	for _, m := range e.members { // a list with rounded IDs beside one without
		if !slices.ContainsFunc(members, func(o *member) bool { return o.ID == m.ID }) {
			members = append(members, m)
		}
	}
	e.members = members
}

// readLevels reads dump_priority_levels.
func (e *Evidence) readLevels(in *input, text string) error {
	var header, out []string
	for _, l := range lines(text) {
		c := strings.Split(l, ",")
		for i := range c {
			c[i] = strings.TrimSpace(c[i])
		}
		if header == nil {
			header = c
			continue
		}
		cell := func(name string) int {
			if i := slices.Index(header, name); i >= 0 && i < len(c) {
				n, _ := strconv.Atoi(c[i]) // <none>, of a level without limits, is 0
				return n
			}
			return 0
		}
		if waiting, refused := cell("WaitingRequests"), cell("RejectedRequests")+cell("TimedoutRequests"); waiting+refused > 0 {
			out = append(out, fmt.Sprintf("level %s: %d requests wait, %d are executed, %d were refused since the start, by dump_priority_levels", clip(c[0]), waiting, cell("ExecutingRequests"), refused))
		}
	}
	in.addMeasurements("apf-dump", interpret.QueuedByAPF, out)
	return nil
}
