package segment

import (
	"cmp"
	"encoding/csv"
	"strconv"
	"strings"
	"unicode"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Kind is the syntax of a document.
type Kind int

// The kinds.
const (
	none           Kind = iota
	JSON                // also kubectl's KYAML
	YAML                // one document
	Metrics             // one scrape in the Prometheus text format
	Table               // kubectl get and the like, with or without the header
	Describe            // kubectl describe of one object, or a part of that
	Health              // /readyz?verbose
	EtcdTable           // etcdctl -w table
	EtcdStatus          // etcdctl endpoint status -w simple
	EtcdFields          // etcdctl -w fields
	EtcdLines           // etcdctl member list, endpoint health, endpoint hashkv, alarm list
	PriorityLevels      // the API server's dump_priority_levels
	Fio
	Iostat
	CSV // a log export
)

const age = `(?:\d[\dydhms]*[ydhms]|<unknown>|<invalid>)`

var (
	conditionStart = lazyregexp.New(`^last\w+Time: `)
	healthLine     = lazyregexp.New(`^\[[-+]\][\w/.-]+ (ok|failed|excluded)`)
	etcdField      = lazyregexp.New(`^"[A-Z]\w*" :`)
	etcdStatus     = lazyregexp.New(`^\S+:\d+/?, [0-9a-f]{1,16}, [^,]+, [^,]+(, [^,]+){0,4}, (true|false), `)
	etcdLine       = lazyregexp.New(`^([0-9a-f]{1,16}, (un)?started, |\S+:\d+/?, \d+(, \d+)?$|memberID: ?\d+ +alarm: ?[A-Z]+$)`)
	etcdHeader     = lazyregexp.New(`^[|│] *(ENDPOINT|ID) *[|│]`)
	tableHeader    = lazyregexp.New(`^(EVENT\s+NAME(SPACE)?|NAMESPACE|NAME|LAST ?SEEN|NODE|CONTAINER)(\s+[A-Z(%][-A-Z_%()./:]*(\(\w+\))?)+$`)
	customHeader   = lazyregexp.New(`^(?i)(name|namespace|ns|node|pod)(\s\s+[\w-]+)*\s\s+(status|ready|phase|reason)(\s\s+[\w-]+)*$`)
	tableRow       = lazyregexp.New(`^(?:\S+\s+){1,2}\d+/\d+\s+[A-Z]\S+\s+\d+\s` + // pod
		`|^\S+\s+(?:Not)?Ready\S*\s+\S+\s+` + age + `\s+v\d` + // node
		`|^(?:\S+\s+)?` + age + `(?: \(x\d+ over \S+\))?\s+(?:Normal|Warning)\s+\w+\s`) // event
	describeRow = lazyregexp.New(`^(?:Normal|Warning)\s+\w+\s+` + age + `\s|^Type\s+(?:Reason|Status)\b` +
		`|^[A-Z]\w+\s+(?:True|False|Unknown)\s+\w{3}, \d\d `)
)

// recognise returns the kind of document that a trimmed line starts. Most lines
// start none, so a cheap test comes before each pattern.
func recognise(line string) Kind {
	first, rest := line, ""
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		first, rest = line[:i], line[i+indentOf(line[i:]):]
	}
	if kind := recogniseByWord(first, rest, line); kind != none {
		return kind
	}
	switch c := line[0]; {
	case c == '{' && opens(line, `"}`), c == '[' && opens(line, "{]"):
		return JSON
	case c == '[':
		return kindIf(len(line) > 2 && line[2] == ']' && healthLine().MatchString(line), Health)
	case c == '"' && strings.HasPrefix(rest, ":") && etcdField().MatchString(line):
		return EtcdFields
	case strings.HasPrefix(line, "+--"), strings.HasPrefix(line, "┌─") && strings.Trim(line, "┌─┬┐") == "", (c == '|' || c == 0xe2) && etcdHeader().MatchString(line):
		return EtcdTable
	case strings.HasSuffix(first, ",") && etcdStatus().MatchString(line):
		return EtcdStatus
	case (strings.HasSuffix(first, ",") || strings.HasPrefix(first, "memberID:")) && etcdLine().MatchString(line),
		strings.HasPrefix(rest, "is healthy: "), strings.HasPrefix(rest, "is unhealthy: "):
		return EtcdLines
	case strings.HasPrefix(line, "fio-") && rest == "", strings.HasPrefix(rest, "(groupid="):
		return Fio
	case c >= 'a' && strings.Contains(first, "_") && seriesOf(line) != "":
		return Metrics
	case (c == 'N' || c == 'L' || c == '"') && tableSeparator(line) != 0:
		return Table
	case len(line) < 2000 && strings.ContainsAny(line[:min(len(line), 24)], ",;\t") && Delimiter(line) != 0:
		return CSV
	case rest == "" || strings.ContainsAny(first, ":[("):
		return none
	case c >= 'A' && c <= 'Z':
		mayBeRow := first == "Normal" || first == "Warning" || first == "Type" || rest[0] == 'T' || rest[0] == 'F' || rest[0] == 'U'
		return kindIf(mayBeRow && describeRow().MatchString(line), Describe)
	}
	mayBeRow := strings.Contains(rest, "/") || strings.Contains(rest, "Ready") || strings.Contains(rest, "Warning")
	return kindIf(mayBeRow && tableRow().MatchString(line[:min(len(line), 300)]), Table)
}

func recogniseByWord(first, rest, line string) Kind {
	switch first {
	case "#":
		return kindIf(strings.HasPrefix(rest, "HELP ") || strings.HasPrefix(rest, "TYPE "), Metrics)
	case "apiVersion:", "kind:", "action:", "addressType:", "allowVolumeExpansion:": // some keys sort before apiVersion
		value, _, _ := strings.Cut(rest, " #")
		return kindIf(rest != "" && !strings.Contains(strings.TrimSpace(value), " "), YAML)
	case "items:", "metadata:", "spec:", "status:", "conditions:", "containerStatuses:", "allowedTopologies:":
		return kindIf(rest == "" || rest == "[]" || rest[0] == '{', YAML)
	case "-":
		return kindIf(strings.HasPrefix(rest, "apiVersion: ") || conditionStart().MatchString(rest), YAML)
	case "Name:", "State:":
		return kindIf(rest != "" && !strings.Contains(rest, " "), Describe)
	case "Events:", "Conditions:", "Containers:", "Status:":
		return kindIf(rest == "" || rest == "Pending" || rest == "Failed", Describe)
	case "Taints:":
		return kindIf((strings.Contains(rest, ":No") || strings.HasSuffix(rest, ":PreferNoSchedule")) && !strings.Contains(rest, " "), Describe)
	case "FirstSeen":
		return Describe
	case "Last":
		return kindIf(strings.HasPrefix(rest, "State:"), Describe)
	case "EVENT", "NAMESPACE", "NAME", "LAST", "LASTSEEN", "NODE", "CONTAINER":
		return kindIf(IsTableHeader(line), Table)
	case "Name", "name", "Namespace", "namespace", "NS", "Node", "node", "POD", "Pod", "pod":
		if IsTableHeader(line) {
			return Table
		}
	case "PriorityLevelName,":
		return kindIf(strings.HasPrefix(rest, "ActiveQueues,"), PriorityLevels)
	case "Device", "Device:":
		return kindIf(strings.Contains(rest, "await"), Iostat)
	case "fsync/fdatasync/sync_file_range:":
		return Fio
	}
	return none
}

// IsTableHeader reports whether a trimmed line is the header of a Table. Custom columns may have any case:
// the gaps and a column of state then tell them from prose.
func IsTableHeader(line string) bool {
	return tableHeader().MatchString(line) || customHeader().MatchString(line)
}

// tableSeparator returns the field separator of a Table's header that was saved as CSV, or 0.
func tableSeparator(header string) rune {
	i := strings.IndexAny(header[:min(len(header), len(`"NAMESPACE",`))], ",;")
	if i < 0 || strings.ContainsFunc(header[:i], unicode.IsLower) || !IsTableHeader(spaced(header, rune(header[i]))) {
		return 0
	}
	return rune(header[i])
}

// spaced writes a row of CSV as kubectl prints it.
func spaced(row string, separator rune) string {
	r := csv.NewReader(strings.NewReader(row))
	r.Comma, r.LazyQuotes = separator, true
	cells, err := r.Read()
	if err != nil {
		return row
	}
	for i, c := range cells {
		cells[i] = cmp.Or(strings.TrimSpace(c), "<none>")
	}
	return strings.Join(cells, "   ")
}

func kindIf(ok bool, k Kind) Kind {
	if ok {
		return k
	}
	return none
}

// opens reports whether the bracket that starts line is alone or followed by one of next.
func opens(line, next string) bool {
	rest := strings.TrimSpace(line[1:])
	return rest == "" || strings.IndexByte(next, rest[0]) >= 0
}

// Delimiter returns the field separator of a log export's CSV header, or 0 if the
// line is none.
func Delimiter(header string) rune {
	for _, sep := range [...]string{",", ";", "\t"} {
		message, dated := false, false
		for name := range strings.SplitSeq(header, sep) {
			field := logline.FieldOf(logline.ColumnName(name))
			message, dated = message || field == logline.MessageField, dated || field == logline.TimeField
		}
		if message && dated {
			return rune(sep[0])
		}
	}
	return 0
}

// seriesOf returns the name and labels of a metric sample, or "" if the line is none.
func seriesOf(line string) string {
	line, _, _ = strings.Cut(line, " # {") // an exemplar
	end := strings.IndexFunc(line, func(r rune) bool {
		return r != '_' && r != ':' && (r < '0' || r > '9') && (r|0x20 < 'a' || r|0x20 > 'z')
	})
	if end <= 0 || line[0] <= ':' || line[end-1] == ':' {
		return ""
	}
	if line[end] == '{' {
		end = strings.LastIndexByte(line, '}') + 1
	} else if indentOf(line[end:]) == 0 {
		return ""
	}
	n := 0
	for field := range strings.FieldsSeq(line[end:]) {
		if _, err := strconv.ParseFloat(field, 64); err != nil {
			return ""
		}
		n++
	}
	if n == 0 || n > 2 {
		return ""
	}
	return line[:end]
}
