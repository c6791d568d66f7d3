package integration

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// secondView adds another view of a pod or node. It says nothing that the first does not.
func secondView(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	var views []string
	for _, f := range in.files {
		if f.printable() {
			views = slices.Concat(views, viewsOfObjects(f, was), viewsOfDescriptions(f, was), viewsOfRows(f))
		}
	}
	if len(views) == 0 {
		return in, "a pod or node in a table, a description, YAML or JSON"
	}
	return in.with(fileOf(oneOf(r, "0-view.txt", "zz-view.txt"), oneOf(r, views...)))
}

// ageCell is older than any grace period if the first problem is, and else unknown.
func ageCell(was baseline) string {
	if p := was().first(); p.LastSeen.After(p.FirstSeen) {
		return fmt.Sprintf("%ds", int(p.LastSeen.Sub(p.FirstSeen).Seconds()))
	}
	return "<unknown>"
}

func podTable(namespace, name, ready, status, restarts, age string) string {
	if namespace == "" {
		return fmt.Sprintf("NAME   READY   STATUS   RESTARTS   AGE\n%s   %s   %s   %s   %s", name, ready, status, restarts, age)
	}
	return fmt.Sprintf("NAMESPACE   NAME   READY   STATUS   RESTARTS   AGE\n%s   %s   %s   %s   %s   %s", namespace, name, ready, status, restarts, age)
}

func nodeTable(name string, ready, cordoned bool, roles, version string) string {
	status := "NotReady"
	if ready {
		status = "Ready"
	}
	if cordoned {
		status += ",SchedulingDisabled"
	}
	return fmt.Sprintf("NAME   STATUS   ROLES   AGE   VERSION\n%s   %s   %s   90d   %s", name, status, cmp.Or(roles, "<none>"), cmp.Or(version, "v1.34.1"))
}

// viewsOfObjects prints pods and nodes as rows, and copies the file.
func viewsOfObjects(f inputFile, was baseline) (views []string) {
	if !strings.HasSuffix(f.name, ".yaml") && !strings.HasSuffix(f.name, ".json") {
		return nil
	}
	for doc := range strings.SplitSeq(f.text, "\n---\n") {
		var pods corev1.PodList
		var pod corev1.Pod
		var node corev1.Node
		if yaml.Unmarshal([]byte(doc), &pod) != nil {
			pod = corev1.Pod{}
		}
		if pod.Kind == "Pod" {
			pods.Items, views = []corev1.Pod{pod}, append(views, doc)
		} else if pod.Kind == "PodList" && yaml.Unmarshal([]byte(doc), &pods) != nil {
			continue
		}
		for _, p := range pods.Items {
			ready, status, restarts := 0, string(p.Status.Phase), int32(0)
			for _, c := range p.Status.ContainerStatuses {
				if restarts += c.RestartCount; c.Ready {
					ready++
				} else if c.State.Waiting != nil {
					status = c.State.Waiting.Reason
				}
			}
			if status != "" && status != "Succeeded" && status != "Failed" {
				views = append(views, podTable(p.Namespace, p.Name, fmt.Sprintf("%d/%d", ready, len(p.Spec.Containers)), status, fmt.Sprint(restarts), ageCell(was)))
			}
		}
		if yaml.Unmarshal([]byte(doc), &node) == nil && node.Kind == "Node" {
			ready := slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == "Ready" && c.Status == "True" })
			views = append(views, doc, nodeTable(node.Name, ready, node.Spec.Unschedulable, "", node.Status.NodeInfo.KubeletVersion))
		}
	}
	return views
}

var (
	describedName  = regexp.MustCompile(`(?m)^Name: `)
	describedReady = regexp.MustCompile(`(?m)^ +Ready +(True|False|Unknown)`)
	describedWait  = regexp.MustCompile(`(?m)^ +State: +Waiting\n +Reason: +(\w+)`)
)

// viewsOfDescriptions prints described pods and nodes as rows.
func viewsOfDescriptions(f inputFile, was baseline) (views []string) {
	for _, text := range describedName.Split(f.text, -1)[1:] {
		field := func(key string) string {
			_, rest, _ := strings.Cut(text, key+":")
			value, _, _ := strings.Cut(rest, "\n")
			return strings.TrimSpace(value)
		}
		name, ready := strings.Fields(text + " ?")[0], describedReady.FindStringSubmatch(text)
		switch wait := describedWait.FindStringSubmatch(text); {
		case field("Roles") != "" && ready != nil:
			views = append(views, nodeTable(name, ready[1] == "True", field("Unschedulable") == "true", field("Roles"), field("Kubelet Version")))
		case field("\nNode") == "":
		case wait != nil:
			views = append(views, podTable(field("Namespace"), name, "0/1", wait[1], cmp.Or(field("Restart Count"), "0"), ageCell(was)))
		case field("\nStatus") == "Pending" && field("\nNode") == "<none>":
			views = append(views, podTable(field("Namespace"), name, "0/1", "Pending", "0", ageCell(was)))
		}
	}
	return views
}

// viewsOfRows repeats the rows of pods, and describes those that wait.
func viewsOfRows(f inputFile) (views []string) {
	for _, m := range podRow.FindAllStringSubmatch(f.text, 50) {
		if m[4] == "Running" || m[4] == "Completed" {
			continue
		}
		views = append(views, podTable(m[1], m[2], m[3], m[4], m[5], m[6]))
		if phase := map[string]string{"CrashLoopBackOff": "Running", "ImagePullBackOff": "Pending"}[m[4]]; phase != "" && m[1] != "" {
			views = append(views, fmt.Sprintf("Name:         %s\nNamespace:    %s\nStatus:       %s\nContainers:\n  app:\n    State:          Waiting\n"+
				"      Reason:       %s\n    Ready:          False\n    Restart Count:  %s\nQoS Class:    Burstable", m[2], m[1], phase, m[4], strings.Fields(m[5])[0]))
		}
	}
	return views
}
