package setup

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

const kubeadmDefault = "kubeadm's default"

// A fileFix takes back one difference in a file of the add-on's ConfigMap. The zero value is none.
type fileFix struct {
	change edit.Change
	title  string
	isTypo bool // so nobody made the change on purpose
	// isRecorded is set if the value is that of the last healthy run, and not kubeadm's default.
	isRecorded bool
}

// repairFiles gives each difference in the ConfigMap its repair. That also corrects the other differences with which the
// add-on cannot work, or its pods would fail again after the restart. It keeps every other line.
func (a *addon) repairFiles(all []*difference, files map[string]string) {
	for _, d := range all {
		if d.fix == (fileFix{}) {
			d.repair = a.repairWholeFile(d, files[d.File])
			continue
		}
		changes, titles, onlyTypos := []edit.Change{d.fix.change}, []string{d.fix.title}, d.fix.isTypo
		for _, other := range all {
			isVital := other.fix != (fileFix{}) && (other.Needed || other.fix.isTypo)
			if isVital && !slices.Contains(changes, other.fix.change) {
				changes, titles, onlyTypos = append(changes, other.fix.change), append(titles, other.fix.title), onlyTypos && other.fix.isTypo
			}
		}
		title := "in " + d.File + " of " + d.ref.String() + ", " + phrase.And(titles)
		source := kubeadmDefault
		if d.fix.isRecorded {
			source = healthy.Source
		}
		if !onlyTypos {
			title += ", as in " + source
		}
		d.repair = a.editedAndRestarted(d, title, changes...)
		d.ownEdit().Revert.Source = source
		if onlyTypos {
			d.repair[0].Unless, d.repair[0].Cost.Confined = "", true
		}
	}
}

// repairWholeFile is the repair for a file in which ktriage cannot point to a line. The default replaces it only if the file has
// no setting to lose.
func (a *addon) repairWholeFile(d *difference, text string) []checks.Remedy {
	isEmpty := strings.TrimSpace(text) == ""
	if isEmpty || (d.field == "Corefile" && hasOnlyLinesOf(text, a.defaultCorefile())) {
		return a.replaceFile(d)
	}
	return a.correctByHand(d)
}

// hasOnlyLinesOf reports whether another Corefile has each line of a text, apart from braces and indentation.
func hasOnlyLinesOf(text, other string) bool {
	const layout = " \t\r\n{}"
	known := map[string]bool{"": true}
	for line := range strings.Lines(other) {
		known[strings.Trim(line, layout)] = true
	}
	for line := range strings.Lines(text) {
		if !known[strings.Trim(line, layout)] {
			return false
		}
	}
	return true
}

// correctByHand opens the add-on's ConfigMap in an editor.
func (a *addon) correctByHand(d *difference) []checks.Remedy {
	return a.thenRestart(checks.Remedy{
		Title:   "correct the mistake in " + d.ref.String() + ", and keep its other settings",
		Command: "kubectl -n kube-system edit configmap " + a.name, Risk: checks.Disruptive, Unless: onPurpose,
	})
}

func (a *addon) thenRestart(repair ...checks.Remedy) []checks.Remedy {
	if w := defaults.InSystem(a.kind, a.name); a.have.Get(w) != nil {
		repair = append(repair, restart(w, "restart the "+a.name+" pods, so that they load the file"))
	}
	return repair
}

// replaceFile gives a file its default content.
func (a *addon) replaceFile(d *difference) []checks.Remedy {
	if corefile := a.defaultCorefile(); corefile != "" {
		repair := a.editedAndRestarted(d, "replace the Corefile with "+kubeadmDefault, change(edit.Set, "data.Corefile", corefile))
		repair[0].Cost = effect.Cost{GivesUp: "any customization of the Corefile", Undo: effect.Journal}
		return repair
	}
	return a.thenRestart(a.reinstall(false)...)
}

// upgradesAddons is the minor version from which kubeadm upgrade node has the phase addon.
const upgradesAddons = 32

// reinstall returns the repair that installs the whole add-on again. isDeleted says that an object is missing, and none is known to be wrong.
func (a *addon) reinstall(isDeleted bool) []checks.Remedy {
	stored, _ := checks.One(a.p, kubeadm.Stored)
	isSkipped := stored.DNS.Disabled // kubeadm then does nothing
	if a.name == "kube-proxy" {
		isSkipped = stored.Proxy.Disabled
	}
	if !a.kubeadm || isSkipped {
		return []checks.Remedy{{
			Title: "restore the " + a.name + " add-on from its manifest or chart, or with the cluster's installer", Risk: checks.Disruptive, Unless: onPurpose,
		}}
	}
	r := checks.Remedy{
		Title: "install the " + a.name + " add-on again with the cluster's configuration", Risk: checks.Disruptive, Unless: onPurpose,
		Where: effect.ControlPlaneNode, Cost: effect.Cost{GivesUp: "any customization of the " + a.name + " add-on"},
	}
	version, _ := checks.One(a.p, cluster.Version)
	// Without an endpoint in the stored configuration, kubeadm init would give kube-proxy the address of the default route.
	knowsServer := a.name != "kube-proxy" || stored.ControlPlaneEndpoint != ""
	switch install := "{kubeadm} init phase addon " + a.name + " --config "; {
	case stored.Known && isDeleted && version.Minor >= upgradesAddons: // this keeps the ConfigMap, if there is one
		r.Command, r.Cost.GivesUp = "{kubeadm} upgrade node phase addon "+a.name, "any customization of the add-on, except in a ConfigMap that still exists"
	case stored.Known && knowsServer:
		r.Command = "{kubeadm-stored} | " + install + "/dev/stdin"
	default:
		r.Command = install + "{kubeadm-file}"
	}
	return []checks.Remedy{r}
}

// defaultCorefile returns "" unless kubeadm installed CoreDNS, and the version and the cluster domain are known.
func (a *addon) defaultCorefile() string {
	stored, _ := checks.One(a.p, kubeadm.Stored)
	version, gap := checks.One(a.p, cluster.Version)
	if !a.kubeadm || a.name != "coredns" || stored.Networking.DNSDomain == "" || gap != nil {
		return ""
	}
	return defaults.Corefile(version.Minor, stored.Networking.DNSDomain)
}

// editedAndRestarted is the repair of an object that the add-on's pods read when they start.
func (a *addon) editedAndRestarted(d *difference, title string, changes ...edit.Change) []checks.Remedy {
	if a.have.Get(defaults.InSystem(a.kind, a.name)) != nil {
		title += andRestart(a.name)
		changes = append(changes, edit.Change{Op: edit.Restart, Name: strings.ToLower(a.kind) + "/" + a.name})
	}
	return d.reverted(kubeadmDefault, title, changes...)
}

// recreate is the repair for a deleted object. Only kubeadm itself knows the images of its workloads and kube-proxy's configuration.
func (a *addon) recreate(d *difference) []checks.Remedy {
	title := "create " + d.ref.String() + " again from " + kubeadmDefault
	create := func(manifest string) edit.Change { return edit.Change{Op: edit.Create, Name: manifest} }
	stored, _ := checks.One(a.p, kubeadm.Stored)
	service, corefile := defaults.DNSService(stored.Networking.ServiceSubnet), a.defaultCorefile()
	switch {
	case !a.kubeadm:
	case d.ref == defaults.InSystem("ServiceAccount", a.name): // the tokens of the running pods belong to the deleted one
		return a.editedAndRestarted(d, title, create(defaults.AddonAccount(a.name)))
	case d.ref == defaults.InSystem("ConfigMap", a.name) && corefile != "":
		repair := a.editedAndRestarted(d, title, create(defaults.CoreDNSConfigMap(corefile)))
		repair[0].Cost.GivesUp = "any customization of the deleted Corefile, of which running pods may have the last copy"
		return repair
	case d.ref == defaults.InSystem("Service", "kube-dns") && service != "":
		repair := d.reverted(kubeadmDefault, title, create(service))
		repair[0].Cost.GivesUp = "any customization of the deleted Service"
		return repair
	}
	return nil
}
