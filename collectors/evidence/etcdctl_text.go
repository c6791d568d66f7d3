package evidence

import (
	"encoding/json"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// readEtcdTable reads what etcdctl -w table prints.
func (e *Evidence) readEtcdTable(in *input, text string) error {
	var header []string
	var rows [][]string
	for _, line := range lines(strings.ReplaceAll(text, "│", "|")) {
		if !strings.HasPrefix(line, "|") {
			continue
		}
		cells := strings.Split(strings.Trim(line, "|"), "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		switch {
		case header == nil:
			header = cells
		case len(cells) != len(header) || len(rows) == maxFiles:
		case cells[0] == "" && len(rows) > 0: // a cell that did not fit goes on
			last := rows[len(rows)-1]
			for i, c := range cells {
				if c != "" {
					last[i] = strings.TrimSpace(last[i] + " " + c)
				}
			}
		default:
			rows = append(rows, cells)
		}
	}
	if len(rows) == 0 {
		return errNotRecognised
	}
	column := func(row []string, names ...string) string {
		for i, h := range header {
			if slices.Contains(names, h) && i < len(row) {
				return row[i]
			}
		}
		return ""
	}
	switch {
	case slices.Contains(header, "DB SIZE"):
		var out []line
		for _, r := range rows {
			out = append(out, line{
				endpoint: column(r, "ENDPOINT"), id: column(r, "ID"), version: column(r, "VERSION"), size: column(r, "DB SIZE"), inUse: column(r, "IN USE", "DB SIZE IN USE"),
				leader: column(r, "IS LEADER"), learner: column(r, "IS LEARNER"), term: column(r, "RAFT TERM"), index: column(r, "RAFT INDEX"),
				applied: column(r, "RAFT APPLIED INDEX"), errors: column(r, "ERRORS"),
			})
		}
		return e.addLines(in, out)
	case slices.Contains(header, "PEER ADDRS"):
		for _, r := range rows {
			id, _ := strconv.ParseUint(column(r, "ID"), 16, 64)
			e.addMember(&member{file: in.name, ID: id, Name: column(r, "NAME"), PeerURLs: list(column(r, "PEER ADDRS")), ClientURLs: list(column(r, "CLIENT ADDRS")), IsLearner: column(r, "IS LEARNER") == "true"})
		}
		return nil
	case slices.Contains(header, "HASH"):
		var out []hashRow
		for _, r := range rows {
			out = append(out, hashRow{in.name, column(r, "ENDPOINT"), 0, column(r, "HASH"), column(r, "HASH REVISION")})
		}
		return e.addHashRows(out)
	case slices.Contains(header, "HEALTH"):
		for _, r := range rows {
			e.addHealth(in, column(r, "ENDPOINT"), column(r, "HEALTH") == "true", column(r, "ERROR"))
		}
		return nil
	}
	return errNotRecognised
}

// list splits addresses; an empty cell holds none.
func list(s string) []string {
	var out []string
	for u := range strings.SplitSeq(s, ",") {
		if u = strings.TrimSpace(u); u != "" {
			out = append(out, u)
		}
	}
	return out
}

// readEtcdSimple reads etcdctl endpoint status -w simple: endpoint, ID, version,
// size, is leader, from 3.4 on is learner, term, index, applied index, errors. From
// 3.6 on the storage version stands before the size, after it what of it is in use,
// the share that is not, and the quota; and after the errors stands a downgrade.
func (e *Evidence) readEtcdSimple(in *input, text string) error {
	var out []line
	for _, l := range lines(text) {
		c := strings.Split(l, ", ")
		i := slices.IndexFunc(c, func(s string) bool { return s == "true" || s == "false" })
		if i < 4 || len(c) < i+3 || len(out) == maxFiles {
			continue
		}
		x := line{endpoint: c[0], id: c[1], version: c[2], size: c[3], leader: c[i]}
		since36 := i > 4
		if since36 {
			x.size, x.inUse = c[4], c[min(5, i-1)]
		}
		c = c[i+1:]
		if c[0] == "true" || c[0] == "false" {
			x.learner, c = c[0], c[1:]
		}
		if len(c) < 2 {
			continue
		}
		x.term, x.index = c[0], c[1]
		if len(c) > 2 {
			x.applied = c[2]
		}
		if since36 && len(c) > 5 {
			c = c[:len(c)-2]
		}
		if len(c) > 3 {
			x.errors = strings.Trim(strings.Join(c[3:], ", "), ", ")
		}
		out = append(out, x)
	}
	return e.addLines(in, out)
}

// A line is one member's row of a status as text.
type line struct {
	endpoint, id, version, size, inUse, leader, learner, term, index, applied, errors string

	quota string // in bytes: a rounded one would make 96% of it 100%
}

// someLeader stands for a leader of which only is known that it is another
// member: a row says whether its member leads, not who does.
const someLeader = 1

// addLines makes statuses of rows. Sizes are what the row rounds them to.
func (e *Evidence) addLines(in *input, rows []line) error {
	followed := uint64(someLeader)
	leaders := map[uint64]bool{}
	for _, r := range rows {
		if id, _ := strconv.ParseUint(r.id, 16, 64); r.leader == "true" {
			leaders[id], followed = true, id
		}
	}
	if len(leaders) > 1 { // the rows do not say which of them a member follows
		followed = someLeader
	}
	read := 0
	for _, r := range rows {
		id, err := strconv.ParseUint(r.id, 16, 64)
		if err != nil || id == 0 {
			continue
		}
		leader := followed
		if r.leader == "true" {
			leader = id
		}
		number := func(s string) uint64 {
			n, _ := strconv.ParseUint(s, 10, 64)
			return n
		}
		var v struct {
			Header struct {
				MemberID uint64 `json:"member_id"`
				Term     uint64 `json:"raft_term"`
			} `json:"header"`
			Version string   `json:"version"`
			Size    int64    `json:"dbSize"`
			InUse   int64    `json:"dbSizeInUse,omitempty"`
			Quota   uint64   `json:"dbSizeQuota,omitempty"`
			Leader  uint64   `json:"leader"`
			Learner bool     `json:"isLearner"`
			Term    uint64   `json:"raftTerm"`
			Index   uint64   `json:"raftIndex"`
			Applied uint64   `json:"raftAppliedIndex"`
			Errors  []string `json:"errors,omitempty"`
		}
		v.Header.MemberID, v.Header.Term = id, number(r.term)
		v.Version, v.Size, v.InUse, v.Leader, v.Learner = r.version, size(r.size), size(r.inUse), leader, r.learner == "true"
		v.Quota = number(r.quota)
		v.Term, v.Index, v.Applied = number(r.term), number(r.index), number(r.applied)
		v.Errors = alarmsIn(r.errors)
		if strings.Contains(r.errors, "no leader") {
			v.Leader = 0
		}
		raw, err := json.Marshal(v)
		if err != nil {
			return err
		}
		if err := e.addStatus(in, r.endpoint, raw); err != nil {
			return err
		}
		read++
	}
	if read == 0 {
		return errors.New("it contains no member status")
	}
	return nil
}

var alarmText = lazyregexp.New(`memberID: *\d+ +alarm: *\w+`)

// alarmsIn takes apart a cell of errors, which may hold several.
func alarmsIn(s string) []string {
	out := alarmText().FindAllString(s, -1)
	if rest := strings.Trim(alarmText().ReplaceAllString(s, ""), " ,"); rest != "" {
		out = append(out, clip(rest))
	}
	return out
}

// size reads "25 kB" or "1.2 GB", as etcdctl prints sizes. It returns 0 for anything else.
func size(s string) int64 {
	n, err := humanize.ParseBytes(strings.TrimSpace(s))
	if err != nil || n >= math.MaxInt64/2 {
		return 0
	}
	return int64(n)
}
