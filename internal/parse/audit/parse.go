package audit

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/needle"
)

// HasBodies reports whether text that could not be parsed may hold audited bodies.
func HasBodies(s string) bool {
	return strings.Contains(s, "equestObject") || strings.Contains(s, "esponseObject") || strings.Contains(s, "protoPayload")
}

var marks = needle.All("uditI", "protoPayload", "audit.k8s.io/") // auditID, or Azure's AuditId

// mentioned is a quick test for text that may hold an audit event.
func mentioned(s string) bool { return needle.Any(marks, s) }

// Parse reads an audit.k8s.io event, a row of Azure's AKSAudit table or a GKE audit
// entry. It may follow a line prefix or be wrapped in a log shipper's JSON record.
func Parse(s string) (Event, bool) {
	start := strings.IndexByte(s, '{')
	if start < 0 || !mentioned(s) || strings.HasSuffix(strings.TrimSpace(s[:start]), "[") {
		return Event{}, false
	}
	var p parser
	p.record(s[start:], 0)
	return p.Event, p.found
}

type parser struct {
	Event
	found bool
}

const maxEnvelopes = 4

func (p *parser) record(s string, depth int) {
	var hasID, hasVersion bool
	var inner, gke, labels, timestamp string
	closed := fields(s, func(key, v string) {
		switch key {
		case "auditID", "AuditId":
			hasID, p.ID = true, text(v)
		case "insertId":
			p.ID = cmp.Or(p.ID, text(v))
		case "apiVersion":
			hasVersion = strings.HasPrefix(v, `"audit.k8s.io`)
		case "protoPayload":
			gke = v
		case "labels":
			labels = v
		case "timestamp":
			timestamp = v
		case "requestObject", "responseObject", "RequestObject", "ResponseObject":
		default:
			if !p.field(key, v) && (logline.FieldOf(key) != logline.OtherField || strings.HasPrefix(v, "{")) && mentioned(v) {
				inner = v
			}
		}
	})
	switch {
	case hasID && p.Stage != "", hasVersion && (hasID || p.Verb != ""): // the API server's own log has audit IDs too
		p.found = true
	case gke != "":
		p.found = p.gkePayload(gke)
		fields(labels, p.annotation)
	case inner != "" && depth < maxEnvelopes:
		p.Event = Event{}
		p.record(skip(text(inner)), depth+1)
	}
	if p.found && p.At.IsZero() {
		p.At = parseTime(timestamp)
	}
	p.Truncated = p.Truncated || !closed
}

func parseTime(v string) time.Time {
	if t, err := time.Parse(time.RFC3339, text(v)); err == nil {
		return t.UTC()
	}
	return logline.ParseTime(text(v))
}

// field reports whether it knows the key. Azure exports nested objects as strings.
func (e *Event) field(key, v string) bool {
	switch key {
	case "stage", "Stage":
		e.Stage = text(v)
	case "verb", "Verb":
		e.Verb = text(v)
	case "requestURI", "RequestUri":
		e.URI = text(strings.ReplaceAll(v, `\u0026`, "&")) // the usual escape, without a decoder
	case "userAgent", "UserAgent":
		e.Agent = text(v)
	case "user", "User":
		e.User = cmp.Or(e.User, member(text(v), "username"))
	case "impersonatedUser", "ImpersonatedUser": // whom RBAC and FlowSchemas apply to
		e.User = cmp.Or(member(text(v), "username"), e.User)
	case "sourceIPs", "SourceIps":
		_, first, _ := strings.Cut(text(v), `"`)
		e.IP, _, _ = strings.Cut(first, `"`)
	case "objectRef", "ObjectRef":
		fields(text(v), e.objectRef)
	case "responseStatus", "ResponseStatus":
		if e.Code, _ = strconv.Atoi(member(text(v), "code")); e.Code >= 400 {
			e.Message = member(text(v), "message")
		}
	case "requestReceivedTimestamp", "RequestReceivedTime":
		e.Received = parseTime(v)
	case "stageTimestamp", "StageReceivedTime":
		e.At = parseTime(v)
	case "annotations", "Annotations":
		fields(text(v), e.annotation)
	default:
		return false
	}
	return true
}

func member(object, name string) (value string) {
	fields(object, func(key, v string) {
		if key == name {
			value = text(v)
		}
	})
	return value
}

func (e *Event) objectRef(key, v string) {
	switch key {
	case "apiGroup":
		e.Group = text(v)
	case "apiVersion":
		e.Version = text(v)
	case "resource":
		e.Resource = text(v)
	case "subresource":
		e.Subresource = text(v)
	case "namespace":
		e.Namespace = text(v)
	case "name":
		e.Name = text(v)
	}
}

func (e *Event) annotation(key, v string) {
	switch key {
	case "authorization.k8s.io/decision":
		e.Authorized = text(v) == "allow"
	case "k8s.io/deprecated":
		e.Deprecated = text(v) == "true"
	case "k8s.io/removed-release":
		e.RemovedIn = text(v)
	case "apiserver.latency.k8s.io/apf-queue-wait":
		e.Queued, _ = time.ParseDuration(text(v))
	}
}
