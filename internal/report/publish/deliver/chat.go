package deliver

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

const (
	// maxChat bounds a message in bytes. Slack splits one at 4,000 characters, which
	// would cut a code span; Rocket.Chat's default limit is 5,000, Mattermost's 16,383.
	maxChat = 3800
	// maxQuoted bounds a line or a command in it.
	maxQuoted = 500
)

// chat writes the message for Slack, Mattermost and Rocket.Chat: what is new comes first.
// Its only markup is the code span, the one that all three read alike.
func chat(r, before *report.Report, u Update) string {
	news, episodes, gone, unseen := u.News, u.Episodes, u.Gone, u.Unseen
	var items, counts []string
	count := func(n int, noun, state string) {
		if n > 0 {
			counts = append(counts, strings.TrimSpace(checks.Count(n, noun)+" "+state))
		}
	}
	open := slices.Clone(r.Problems)
	tell := func(label string, p report.Problem, details string) {
		f := faultOf(r, p)
		item := label + ": " + quote(f.headline())
		for _, d := range f.details() {
			item += "\n" + d.label + ": " + quote(d.text)
		}
		items = append(items, item+details+"\nNext: "+nextCommand(p))
		if p.State != condition.PhaseEnded && !u.IsLate {
			open = slices.DeleteFunc(open, p.Is)
		}
	}
	headline := func(p report.Problem) string { return quote(faultOf(r, p).headline()) }
	doctor := pasteable(r.WithFlags("ktriage doctor"), "`ktriage doctor`")
	if u.Owner != nil {
		counts = append(counts, "first run on this cluster")
		items = append(items, "ANOTHER CLUSTER: earlier runs checked a different cluster, "+clusterName(u.Owner.Cluster)+
			". Its last status was "+u.Owner.Status.String()+". This run says nothing about it.")
	}
	switch u.Access {
	case AccessLost:
		counts = append(counts, "the cluster cannot be checked")
		items = append(items, "CANNOT CHECK THE CLUSTER: "+quote(whyUnread(r.Sources.NoAccess))+
			"\nNo new problem is announced until this is repaired.\nNext: "+doctor+", with the credentials of the scheduled run")
	case AccessRestored:
		counts = append(counts, "the cluster can be checked again")
	case AccessResumed:
		counts = append(counts, "reports have resumed")
		pause := r.Tracking.Cadence.Untold
		items = append(items, fmt.Sprintf("NO REPORT WAS STORED between %s and %s (UTC). Runs in that time did not start, or could not store their report. This run has checked the cluster.",
			pause.From.UTC().Format(time.DateTime), pause.To.UTC().Format(time.DateTime)))
	}
	for _, n := range news {
		tell(fmt.Sprintf("%s (%s)", strings.ToUpper(string(n.Kind)), n.Status), n.Problem, about(n.Incident)+phrase.Prefixed("\nID: ", inert(acceptableID(n))))
	}
	for _, e := range episodes {
		label := "AGAIN (" + e.Status.String() + ")"
		if u.IsLate {
			label = "FOUND BY AN OLDER RUN (" + e.Status.String() + ")"
		} else if e.State == condition.PhaseEnded {
			label = "BEGAN AND ENDED"
		}
		tell(label, e.Problem, phrase.Prefixed("\nWhen: ", during(e.New)))
	}
	for _, x := range gone {
		if item := "ENDED (was " + x.Worst.String() + "): " + headline(x.Problem) + about(x.Incident); !slices.Contains(items, item) {
			items = append(items, item)
		}
	}
	for _, x := range unseen {
		items = append(items, "UNKNOWN (was "+x.Worst.String()+", and may still be): "+headline(x.Problem)+about(x.Incident))
	}
	for _, p := range open {
		items = append(items, "STILL OPEN ("+p.Status.String()+"): "+headline(p))
	}
	count(len(news), "new problem", "")
	if len(episodes) > 0 {
		counts = append(counts, CountEpisodes(episodes, before))
	}
	count(len(gone), "problem", "ended")
	count(len(unseen), "problem", "could not be checked")
	head := fmt.Sprintf("ktriage on %s: %s. Status now: %s.", clusterName(r.Cluster), cmp.Or(strings.Join(counts, ", "), "nothing new"), r.Status)
	foot := ""
	if len(items) > 0 {
		foot = "\n\nFull report: run " + doctor
		if u.StoredIn != "" {
			foot += ", or read it in " + quote(u.StoredIn)
		}
	}
	const room = len("\n\nand 1000000 more in the report")
	for i, item := range items {
		if len(head)+len("\n\n")+len(item)+len(foot) > maxChat-room {
			return fmt.Sprintf("%s\n\nand %d more in the report%s", head, len(items)-i, foot)
		}
		head += "\n\n" + item
	}
	return head + foot
}

// clusterName adds the API server's address, because kubeadm calls every cluster "kubernetes".
func clusterName(c report.Cluster) string {
	name := quote(cmp.Or(c.Name, "cluster"))
	if address := strings.TrimPrefix(serverAddress(c.Server), "https://"); address != "" && !strings.Contains(c.Name, address) {
		name += " at " + quote(address)
	}
	return name
}

// pasteable returns a command in a code span, or the other text if the command cannot be shown unchanged.
func pasteable(command, otherwise string) string {
	if len(command) > maxQuoted || inert(command) != command {
		return otherwise
	}
	return "`" + command + "`"
}

func about(x report.Incident) string {
	if owners := scope(x); owners != "" {
		return "\nThis concerns: " + quote(owners)
	}
	return ""
}

// acceptableID returns the ID with which ktriage accept covers this news, and no other part of its problem.
func acceptableID(n News) string {
	if scope(n.Incident) != "" {
		return n.Incident.Parts[0].ID()
	}
	return n.ID
}

// during says when the last of some periods was.
func during(periods []report.Period) string {
	if len(periods) == 0 {
		return ""
	}
	last := periods[len(periods)-1].When() + " (UTC)"
	if len(periods) > 1 {
		return fmt.Sprintf("%d episodes, the last %s", len(periods), last)
	}
	return last
}

// nextCommand names ktriage fix if that has a plan, and otherwise the check's page.
// The report's steps are left out, because their commands and titles can have the values of flags.
func nextCommand(p report.Problem) string {
	if fix := pasteable(p.FixCommand, ""); p.FixCommand != "" && fix != "" && p.State != condition.PhaseEnded {
		return fix + " (shows the repair, and asks before it changes anything)"
	}
	return quote(pageCommand(p.Check))
}

func pageCommand(check checks.ID) string { return "ktriage explain " + string(check) }

// quote puts a text into a code span that it cannot leave.
func quote(s string) string {
	return "`" + cut(strings.ReplaceAll(inert(s), "://", "[:]//"), maxQuoted) + "`"
}

// Mattermost shows Slack's entities literally inside a code span, so the characters that
// need them are replaced with similar ones. Rocket.Chat finds mentions even in code.
var (
	lookalikes = strings.NewReplacer("`", "'", "<", "‹", ">", "›", "&", "＆")
	mention    = lazyregexp.New(`(^|\W)@`)
)

func inert(s string) string {
	return mention().ReplaceAllString(lookalikes.Replace(term.Clean(s)), "${1}＠")
}
