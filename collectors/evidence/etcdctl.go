package evidence

import (
	"encoding/json"
	"errors"
	"net"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A status is what etcdctl endpoint status says of one member.
type status struct {
	source   *textFile
	file     string
	endpoint string // host:port
	id       uint64
	rank     int    // of the part of the evidence
	body     []byte // as the remote procedure's own reply
}

// A member is an entry of etcd's member list.
type member struct {
	file       string
	ID         uint64   `json:"ID"`
	Name       string   `json:"name,omitempty"`
	PeerURLs   []string `json:"peerURLs,omitempty"`
	ClientURLs []string `json:"clientURLs,omitempty"`
	IsLearner  bool     `json:"isLearner,omitempty"`
	cluster    uint64
}

// A report is what a health endpoint said, in its own words.
type report struct {
	file     string
	of       string // "etcd" or "kube-apiserver"
	path     string // "/health", "/readyz", "/livez", "/healthz"
	endpoint string // of etcdctl endpoint health; empty if it is not told
	id       uint64 // of the member; 0 if it is not told
	code     int
	body     []byte
}

// readItem reads an element of an array: an object of Kubernetes or a reply.
func (e *Evidence) readItem(in *input, v map[string]json.RawMessage) error {
	var kind, apiVersion string
	whole, err := json.Marshal(v)
	if err != nil {
		return err
	}
	item, err := e.parser.Parse(whole)
	if err != nil {
		return err
	}
	if json.Unmarshal(v["kind"], &kind) != nil || json.Unmarshal(v["apiVersion"], &apiVersion) != nil {
		if apiVersion, kind = e.kindByShape(item); kind == "" {
			return e.readKindless(in, v)
		}
	}
	_, err = e.readParsed(in, item, apiVersion, kind)
	return err
}

// readReply reads a JSON object that is none of Kubernetes'.
func (e *Evidence) readReply(in *input, v map[string]json.RawMessage) error {
	text := func(keys ...string) string {
		var s string
		for _, k := range keys {
			if json.Unmarshal(v[k], &s) == nil && s != "" {
				return s
			}
		}
		return ""
	}
	switch {
	case text("gitVersion") != "":
		e.release = text("gitVersion")
		return nil
	case v["serverVersion"] != nil: // kubectl version -o json
		var sv struct{ GitVersion string }
		if json.Unmarshal(v["serverVersion"], &sv) != nil || sv.GitVersion == "" {
			return errNotRecognised
		}
		e.release = sv.GitVersion
		return nil
	case v["info"] != nil && v["string"] != nil: // cluster_version.json of a support bundle
		var info struct{ GitVersion string }
		if json.Unmarshal(v["info"], &info) != nil || info.GitVersion == "" {
			return errNotRecognised
		}
		e.release = info.GitVersion
		return nil
	case v["schemaVersion"] != nil && v["problems"] != nil:
		return errors.New("it is a ktriage report: ktriage render shows it, ktriage diff compares two")
	case v["schemaVersion"] != nil && v["stateDigest"] != nil:
		return errors.New("it is a ktriage plan: ktriage apply runs it")
	case v["data"] != nil || v["hits"] != nil || v["tables"] != nil || v["statistics"] != nil:
		return readQueryResult(in, v)
	case v["input"] != nil && v["results"] != nil: // of etcd-diagnosis
		return e.readDiagnosis(in, v["results"])
	case v["Endpoint"] != nil && v["Status"] != nil:
		return e.addStatus(in, text("Endpoint"), v["Status"])
	case v["Endpoint"] != nil && v["HashKV"] != nil:
		return e.addHash(in, v["HashKV"])
	case v["header"] != nil && v["hash"] != nil && v["compact_revision"] != nil:
		whole, err := json.Marshal(v)
		if err != nil {
			return err
		}
		return e.addHash(in, whole)
	case v["alarms"] != nil:
		return e.readAlarms(in, v["alarms"])
	case strings.Contains(strings.ToLower(path.Base(in.name)), "alarm") && (len(v) == 0 || len(v) == 1 && v["header"] != nil):
		return nil // a list of none: etcd's JSON leaves out what is empty
	case v["fio version"] != nil && v["jobs"] != nil:
		return e.readFioJSON(in, v["jobs"])
	case v["header"] != nil && v["raftTerm"] != nil && v["version"] != nil: // the reply itself
		whole, err := json.Marshal(v)
		if err != nil {
			return err
		}
		return e.addStatus(in, "", whole)
	case v["header"] != nil && v["members"] != nil:
		return e.addMembers(in, v["header"], v["members"])
	case v["endpoint"] != nil && v["health"] != nil:
		e.addHealth(in, text("endpoint"), string(v["health"]) == "true", text("error"))
		return nil
	case v["health"] != nil && v["endpoint"] == nil:
		whole, err := json.Marshal(v)
		if err != nil {
			return err
		}
		e.reports = append(e.reports, &report{file: in.name, of: "etcd", path: "/health", code: 200, body: whole})
		return nil
	}
	return errNotRecognised
}

// readDiagnosis reads the report of etcd-diagnosis: of its parts, those that are
// etcd's own answers.
func (e *Evidence) readDiagnosis(in *input, raw []byte) error {
	var parts []struct {
		MemberList   map[string]json.RawMessage
		EpStatusList []struct {
			Endpoint string
			EpStatus json.RawMessage
		}
	}
	if json.Unmarshal(raw, &parts) != nil {
		return errNotRecognised
	}
	read := 0
	for _, p := range parts {
		if p.MemberList != nil {
			if err := e.addMembers(in, p.MemberList["header"], p.MemberList["members"]); err != nil {
				return err
			}
			read++
		}
		for _, s := range p.EpStatusList {
			if err := e.addStatus(in, s.Endpoint, s.EpStatus); err != nil {
				return err
			}
			read++
		}
	}
	if read == 0 {
		return errNotRecognised
	}
	return nil
}

// exact is a JSON number as etcd's clients write one: with or without quotes.
type exact uint64

// UnmarshalJSON reads a number or a string of one.
func (n *exact) UnmarshalJSON(b []byte) error {
	v, err := strconv.ParseUint(strings.Trim(string(b), `"`), 10, 64)
	*n = exact(v)
	return err
}

func (e *Evidence) addStatus(in *input, endpoint string, raw []byte) error {
	var h struct {
		Header struct {
			MemberID exact `json:"member_id"`
		} `json:"header"`
	}
	if err := json.Unmarshal(raw, &h); err != nil || h.Header.MemberID == 0 {
		return errors.New("a status in it does not name its member")
	}
	// Of two outputs in one file, the later one is current.
	e.statuses = slices.DeleteFunc(e.statuses, func(s *status) bool { return s.source == in.file && s.id == uint64(h.Header.MemberID) })
	e.statuses = append(e.statuses, &status{source: in.file, file: in.name, endpoint: hostPort(endpoint), id: uint64(h.Header.MemberID), rank: in.rank, body: slices.Clone(raw)})
	return nil
}

func (e *Evidence) addMembers(in *input, header, list []byte) error {
	var h struct {
		ClusterID exact `json:"cluster_id"`
	}
	var ms []struct {
		ID         exact    `json:"ID"`
		Name       string   `json:"name"`
		PeerURLs   []string `json:"peerURLs"`
		ClientURLs []string `json:"clientURLs"`
		IsLearner  bool     `json:"isLearner"`
	}
	if err := errors.Join(json.Unmarshal(header, &h), json.Unmarshal(list, &ms)); err != nil {
		return errors.New("it is not an etcd member list")
	}
	for _, m := range ms {
		e.addMember(&member{in.name, uint64(m.ID), m.Name, m.PeerURLs, m.ClientURLs, m.IsLearner, uint64(h.ClusterID)})
	}
	return nil
}

func (e *Evidence) addMember(m *member) {
	if m.ID == 0 || slices.ContainsFunc(e.members, func(o *member) bool { return o.ID == m.ID }) {
		return
	}
	e.members = append(e.members, m)
}

var activeAlarm = lazyregexp.New(`Active Alarm\(s\): *([A-Z]+)`)

// addHealth keeps a line of etcdctl endpoint health, in the words of etcd's
// own health endpoint.
func (e *Evidence) addHealth(in *input, endpoint string, ok bool, why string) {
	if endpoint != "" && hostPort(endpoint) == "" {
		return // etcdctl cannot reach a socket of another machine: what it says of it is no news
	}
	v := map[string]string{"health": strconv.FormatBool(ok)}
	if m := activeAlarm().FindStringSubmatch(why); m != nil {
		v["reason"] = "ALARM " + m[1]
	} else if why != "" {
		v["reason"] = clip(why)
	}
	body, err := json.Marshal(v)
	if err != nil {
		return
	}
	x := &report{file: in.name, of: "etcd", path: "/health", endpoint: hostPort(endpoint), code: 200, body: body}
	if reachable(x.endpoint) { // of a check that ran in a loop, the last answer holds
		e.reports = slices.DeleteFunc(e.reports, func(old *report) bool { return old.file == x.file && old.endpoint == x.endpoint })
	}
	e.reports = append(e.reports, x)
}

// hostPort returns host:port of an endpoint, which may be a URL.
func hostPort(endpoint string) string {
	endpoint = strings.TrimSpace(endpoint)
	if strings.HasPrefix(endpoint, "unix") { // a socket of the member's own machine
		return ""
	}
	if u, err := url.Parse(endpoint); err == nil && u.Host != "" && strings.Contains(endpoint, "://") {
		endpoint = u.Host
	}
	endpoint, _, _ = strings.Cut(endpoint, "/")
	return clip(endpoint)
}

// reachable reports whether an address means the same thing from anywhere.
func reachable(hostPort string) bool {
	h, _, err := net.SplitHostPort(hostPort)
	if err != nil || h == "" || h == "localhost" {
		return false
	}
	ip := net.ParseIP(h)
	return ip == nil || !ip.IsLoopback() && !ip.IsUnspecified()
}
