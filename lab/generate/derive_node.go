package generate

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

func label(k Kind, id, doc string, names ...[]string) Label {
	return Label{ID: string(k) + "/" + id, Kind: k, Doc: doc, Names: names}
}

// rewrite is the change that gives a file new content and restarts the programs that read it.
func (n Node) rewrite(l Label, file, content string, programs ...string) Change {
	edit := FileEdit{Node: n.Name, Path: file, After: &NodeFile{Content: content, Mode: 0o644}}
	if before, exists := n.Files[file]; exists {
		edit.Before, edit.After.Mode, edit.After.UID, edit.After.GID = &before, before.Mode, before.UID, before.GID
	}
	return Change{Label: l, Files: []FileEdit{edit}, Restart: programs}
}

// script is the change that runs a command and restarts programs.
func (n Node) script(l Label, do, undo string, programs ...string) Change {
	return Change{Label: l, Scripts: []ScriptEdit{{n.Name, do, undo}}, Restart: programs, Redeploy: true}
}

// commands has the arguments of each program, whatever runs it.
func (n Node) commands() map[string][]string {
	all := map[string][]string{}
	for _, p := range n.Pods {
		all[p.program()] = p.Pod.Spec.Containers[0].Command
	}
	for _, s := range n.Services {
		all[s.Name] = s.Args
	}
	return all
}

// variables lists the assignments in a service's environment files, as NAME="value", with the file of each.
func (n Node) variables(s Service) map[string]string {
	found := map[string]string{}
	for _, file := range s.Files {
		for _, line := range etcdVariable.FindAllString(n.Files[file].Content, -1) {
			found[line] = file
		}
	}
	return found
}

var etcdVariable = regexp.MustCompile(`(?m)^ETCD_\w+=".*"$`)

// editPod is the change that edits the first container of a static pod.
func (n Node) editPod(l Label, p StaticPod, edit func(*corev1.Container)) Change {
	pod := p.Pod.DeepCopy()
	edit(&pod.Spec.Containers[0])
	return n.rewrite(l, p.Path, toYAML(pod), p.program())
}

// siblings lists the files in the same directory that have the same extension and other content.
func (n Node) siblings(file string) []string {
	own, exists := n.Files[file]
	return slices.DeleteFunc(slices.Sorted(maps.Keys(n.Files)), func(other string) bool {
		return !exists || path.Dir(other) != path.Dir(file) || path.Ext(other) != path.Ext(file) || n.Files[other].Content == own.Content
	})
}

func (n Node) flagChanges(seed Seed) []Change {
	var out []Change
	// replace makes the change that puts these arguments in the place of arg.
	add := func(program, arg string, replace func(Label, ...string) Change) {
		name, value, _ := strings.Cut(arg, "=")
		id, names := program+"/"+strings.TrimLeft(name, "-"), []string{name}
		out = append(out, replace(label(Flag, id+"/drop", fmt.Sprintf("%s without %s", program, name), names)))
		if values := wrongValues(name, value, n.siblings); len(values) > 0 {
			wrong := name + "=" + pick(seed, id, values)
			out = append(out, replace(label(Flag, id+"/alter", fmt.Sprintf("%s with %s, not %s", program, wrong, value), names), wrong))
		}
	}
	for _, p := range n.Pods {
		for i, arg := range p.Pod.Spec.Containers[0].Command {
			if strings.HasPrefix(arg, "--") {
				add(p.program(), arg, func(l Label, args ...string) Change {
					return n.editPod(l, p, func(c *corev1.Container) { c.Command = slices.Replace(c.Command, i, i+1, args...) })
				})
			}
		}
	}
	for _, s := range n.Services {
		for _, arg := range s.Args {
			for _, file := range s.Files {
				if text := n.Files[file].Content; strings.Contains(text, arg) {
					add(s.Name, arg, func(l Label, args ...string) Change {
						return n.rewrite(l, file, strings.Replace(text, arg, strings.Join(args, " "), 1), s.Name)
					})
				}
			}
		}
		variables := n.variables(s)
		for _, line := range slices.Sorted(maps.Keys(variables)) {
			file := variables[line]
			add(s.Name, strings.ReplaceAll(line, `"`, ""), func(l Label, lines ...string) Change {
				name, _, _ := strings.Cut(line, "=")
				l.Names[0] = []string{name, "--" + strings.ReplaceAll(strings.TrimPrefix(name, "ETCD_"), "_", "-")}
				return n.rewrite(l, file, strings.Replace(n.Files[file].Content, line, strings.Join(lines, ""), 1), s.Name)
			})
		}
	}
	return out
}

// readers maps each file that the control plane uses to the programs that read it when they start.
func (n Node) readers() map[string][]string {
	readers := map[string][]string{}
	add := func(program, file string) {
		if _, exists := n.Files[file]; exists && !slices.Contains(readers[file], program) {
			readers[file] = append(readers[file], program)
		}
	}
	addArgs := func(program string, args []string) {
		for _, arg := range args {
			_, value, _ := strings.Cut(arg, "=")
			add(program, strings.Trim(value, `"`))
		}
	}
	for _, p := range n.Pods {
		add(p.program(), p.Path)
		addArgs(p.program(), p.Pod.Spec.Containers[0].Command)
	}
	for _, s := range n.Services {
		addArgs(s.Name, slices.Concat(s.Args, slices.Collect(maps.Keys(n.variables(s)))))
	}
	for _, s := range settings(n.Files[n.kubeletConfig()].Content) {
		add(kubelet, s.text())
	}
	for file := range n.Files {
		if path.Dir(file) == cniDir {
			readers[file] = nil // containerd watches it
		}
	}
	return readers
}

func (n Node) fileChanges(seed Seed) []Change {
	var out []Change
	readers := n.readers()
	for _, file := range slices.Sorted(maps.Keys(readers)) {
		names := []string{n.shortName(file)}
		if path.Dir(file) == manifestDir {
			names = append(names, strings.TrimSuffix(path.Base(file), ".yaml")+" manifest")
		}
		change := func(how, doc, content string) Change {
			return n.rewrite(label(File, file[1:]+"/"+how, file+" "+doc, names), file, content, readers[file]...)
		}
		removed, locked := change("remove", "is removed", ""), change("mode", "has mode 000", n.Files[file].Content)
		removed.Files[0].After, locked.Files[0].After.Mode = nil, 0
		out = append(out, removed, locked, change("empty", "is empty", ""))
		if others := n.siblings(file); len(others) > 0 {
			other := pick(seed, file, others)
			out = append(out, change("swap", "has the content of "+path.Base(other), n.Files[other].Content))
		}
	}
	return out
}

// shortName is the base name of a file, with its directory if another file has the same.
func (n Node) shortName(file string) string {
	for other := range n.Files {
		if other != file && path.Base(other) == path.Base(file) {
			return path.Base(path.Dir(file)) + "/" + path.Base(file)
		}
	}
	return path.Base(file)
}

func (n Node) settingChanges(seed Seed) []Change {
	var out []Change
	file := n.kubeletConfig()
	text := n.Files[file].Content
	for _, s := range settings(text) {
		name := s.name()
		names := []string{name}
		if last := name[strings.LastIndex(name, ".")+1:]; last != name && last != strings.ToLower(last) {
			names = append(names, last) // clientCAFile is a name, enabled is not
		}
		if !s.unset() {
			l := label(KubeletSetting, name+"/drop", "the kubelet without "+name, names)
			out = append(out, n.rewrite(l, file, s.without(text), kubelet))
		}
		if values := wrongValues(name, s.text(), n.siblings); len(values) > 0 {
			wrong := pick(seed, name, values)
			l := label(KubeletSetting, name+"/alter", fmt.Sprintf("the kubelet with %s: %s, not %s", name, wrong, s.text()), names)
			out = append(out, n.rewrite(l, file, s.with(text, wrong), kubelet))
		}
	}
	return out
}

func (n Node) portChanges() []Change {
	var out []Change
	for _, port := range slices.Sorted(maps.Keys(n.Listeners)) {
		program, number := n.Listeners[port], strconv.Itoa(port)
		id, what := program+"/"+number, fmt.Sprintf("port %d of %s", port, program)
		out = append(out, Change{
			Label: label(Port, id+"/block", "the firewall drops packets to "+what, []string{number}),
			Ports: []PortEdit{{Node: n.Name, Port: port}},
		}, Change{
			Label: label(Port, id+"/take", "another process has taken "+what, []string{number}),
			Ports: []PortEdit{{Node: n.Name, Port: port, Taken: true}}, Restart: []string{program},
		})
	}
	return out
}

func (n Node) mountChanges() []Change {
	var out []Change
	for _, p := range n.Pods {
		for i, m := range p.Pod.Spec.Containers[0].VolumeMounts {
			labelled := func(how, doc string) Label {
				return label(Mount, p.program()+"/"+m.Name+"/"+how, fmt.Sprintf("%s's mount of %s %s", p.program(), m.MountPath, doc),
					[]string{m.Name, m.MountPath}, []string{"mount", "mounted", "mountPath", "volumeMount", "volume", "hostPath"})
			}
			out = append(out,
				n.editPod(labelled("drop", "is removed"), p, func(c *corev1.Container) { c.VolumeMounts = slices.Delete(c.VolumeMounts, i, i+1) }),
				n.editPod(labelled("path", "has a mistyped mountPath"), p, func(c *corev1.Container) { c.VolumeMounts[i].MountPath = typo(m.MountPath) }))
			if !m.ReadOnly {
				out = append(out, n.editPod(labelled("read-only", "is read-only"), p, func(c *corev1.Container) { c.VolumeMounts[i].ReadOnly = true }))
			}
			pod := p.Pod.DeepCopy()
			for _, v := range pod.Spec.Volumes {
				if v.Name == m.Name && v.HostPath != nil {
					v.HostPath.Path = typo(v.HostPath.Path)
					out = append(out, n.rewrite(labelled("source", "has a mistyped hostPath"), p.Path, toYAML(pod), p.program()))
				}
			}
		}
	}
	return out
}

func (n Node) probeChanges() []Change {
	probes := func(c *corev1.Container) map[string]*corev1.Probe {
		return map[string]*corev1.Probe{"liveness": c.LivenessProbe, "readiness": c.ReadinessProbe, "startup": c.StartupProbe}
	}
	edits := map[string]func(*corev1.HTTPGetAction){
		"path": func(get *corev1.HTTPGetAction) { get.Path = typo(get.Path) },
		"port": func(get *corev1.HTTPGetAction) { get.Port = intstr.FromInt32(8080) },
		"host": func(get *corev1.HTTPGetAction) { get.Host = wrongValues("host", get.Host, noSiblings)[0] },
		"scheme": func(get *corev1.HTTPGetAction) {
			get.Scheme = map[bool]corev1.URIScheme{true: corev1.URISchemeHTTP, false: corev1.URISchemeHTTPS}[get.Scheme == corev1.URISchemeHTTPS]
		},
	}
	var out []Change
	for _, p := range n.Pods {
		own := probes(&p.Pod.Spec.Containers[0])
		for _, name := range slices.Sorted(maps.Keys(own)) {
			if own[name] == nil || own[name].HTTPGet == nil || own[name].HTTPGet.Host == "" {
				continue
			}
			for _, field := range slices.Sorted(maps.Keys(edits)) {
				// kubeadm's thresholds would hide the effect for up to four minutes.
				doc := fmt.Sprintf("%s's %s probe has a wrong %s, and a failureThreshold of 1", p.program(), name, field)
				l := label(Probe, p.program()+"/"+name+"/"+field, doc, []string{name + "Probe", name + " probe"})
				out = append(out, n.editPod(l, p, func(c *corev1.Container) {
					probe := probes(c)[name]
					edits[field](probe.HTTPGet)
					probe.FailureThreshold = 1
				}))
			}
		}
	}
	return out
}
