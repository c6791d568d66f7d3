package setup

import (
	"slices"
	"strings"
	"sync"

	c "github.com/ktriage/ktriage/checks/condition"
)

// Table classifies every flag of the control plane and every setting of the kubelet, in the releases of package lifecycle.
// It has no patterns, so a setting of a new release has no row until somebody has read what it does.
//
// The rows of each program are in a file of their own, which names their sources.
var Table = sync.OnceValue(func() []Row {
	return slices.Concat(
		rowsOf(api, apiServerRows, processRows, metricsRows, staticPodRows),
		rowsOf(controllers, controllerManagerRows, processRows, metricsRows, delegatedServingRows, staticPodRows),
		rowsOf(c.Scheduler, schedulerRows, processRows, metricsRows, delegatedServingRows, staticPodRows),
		rowsOf(c.Etcd, etcdRows, staticPodRows),
		rowsOf(c.Kubelet, kubeletRows, processRows),
	)
})

// A Row describes settings of one program that are alike.
type Row struct {
	Program c.Program
	// names are flags without their dashes, or fields of a configuration or a pod. A field includes those below it that have no
	// row of their own. An initial ! marks a setting that the served functions cannot do without.
	names string
	// serves has the failures of the functions that depend on the settings. It is empty for logging, metrics and the like.
	serves []c.Kind
	// Ref says what file or address the settings name.
	Ref
	// Unset is the value in effect without the setting, where a hazard or a limit is compared with it.
	Unset string
	limit Limit
	// Hazard says what a change can destroy. With the zero Hazard, restoring the value undoes the change.
	Hazard Hazard
	// Dependents is a plural noun phrase for the stored data or credentials that need the present value.
	Dependents string
	// Shared is set if all replicas must have the same value for the sake of the Dependents.
	Shared *Shared
	// Proof says how a new value is seen to work. With the zero Proof, an edit is never verified.
	Proof Proof
}

// Shared describes a value on which replicas must agree.
type Shared struct {
	Spread Spread
	// Caution is what else an instance needs when it is given the flag, as an imperative.
	Caution string
	// Excludes is a flag beside which the program does not start.
	Excludes string
	// InTokens says that the value is compared with a token's claims.
	InTokens bool
	// ByKubeadm says that kubeadm sets the flag, once.
	ByKubeadm bool
}

// A Spread says whether an instance can be given another's value without losing access to anything.
type Spread int

// The spreads. A private key is always Unique.
const (
	Unique     Spread = iota // only one value is right
	Addable                  // it can be added where it is missing, but a second value replaces the first
	Extensible               // the flag or its file holds several entries
)

// Unlimited is the Unset of a limit that is off by default.
const Unlimited = "1E"

const (
	api         = c.APIServer
	controllers = c.Controllers
	kubeletCA   = "authentication.x509.clientCAFile"

	issuedTokens       = "issued tokens"
	issuedCertificates = "issued certificates"
	storedObjects      = "stored objects"
	encryptedObjects   = "encrypted objects"
	grantedPermissions = "granted permissions"
)

var (
	read      = []c.Kind{c.ReadsFail}
	write     = []c.Kind{c.WritesFail}
	authn     = []c.Kind{c.AuthenticateFails}
	authz     = []c.Kind{c.ReadsFail, c.ScheduleFails, c.ReconcileFails, c.StartPodsFails}
	admit     = []c.Kind{c.AdmitFails}
	schedule  = []c.Kind{c.ScheduleFails}
	reconcile = []c.Kind{c.ReconcileFails}
	pods      = []c.Kind{c.StartPodsFails}
	services  = []c.Kind{c.ServicesFail}
	kubelets  = []c.Kind{c.ReachKubeletsFails}
	peers     = []c.Kind{c.RedundancyLost}
	dns       = []c.Kind{c.ClusterDNSFails}

	kubeadmValue  = &Shared{ByKubeadm: true}
	kubeadmBundle = &Shared{Spread: Extensible, ByKubeadm: true}
)

func rowsOf(program c.Program, groups ...[]Row) []Row {
	rows := slices.Concat(groups...)
	for i := range rows {
		rows[i].Program = program
	}
	return rows
}

type indexEntry struct {
	row    *Row
	needed bool
}

type tableIndex struct {
	byName map[Name]indexEntry
	// kubeletFields finds a field of the kubelet's configuration by the letters of its flag.
	kubeletFields map[string]*Row
}

var index = sync.OnceValue(func() tableIndex {
	all := tableIndex{map[Name]indexEntry{}, map[string]*Row{}}
	for i := range Table() {
		row := &Table()[i]
		for name := range strings.FieldsSeq(row.names) {
			name, needed := strings.CutPrefix(name, "!")
			all.byName[Name{row.Program, name}] = indexEntry{row, needed}
			if row.Program == c.Kubelet {
				all.kubeletFields[flagLetters(name)] = row
			}
		}
	}
	return all
})

// Lookup returns the row of a setting, or an empty one, and whether its functions cannot do without it. A flag may have its dashes.
// A flag of the kubelet has the row of the field that it sets.
func Lookup(p c.Program, setting string) (r *Row, needed bool) {
	setting = strings.TrimPrefix(setting, "--")
	for name := setting; name != ""; name = name[:max(0, strings.LastIndexAny(name, ".["))] {
		if entry, found := index().byName[Name{p, name}]; found {
			return entry.row, entry.needed
		}
	}
	if p == c.Kubelet && strings.Contains(setting, "-") {
		if row, found := index().kubeletFields[letters(setting)]; found {
			return row, false
		}
	}
	return &Row{}, false
}

// IsClassified is false for the row of a setting that the table lacks.
func (r *Row) IsClassified() bool { return r.names != "" }

// Names lists the settings of a row.
func (r *Row) Names() []string { return strings.Fields(strings.ReplaceAll(r.names, "!", "")) }

// Serves returns the failures of the functions that a setting serves, and whether they cannot do without it.
func Serves(p c.Program, setting string) (failures []c.Kind, needed bool) {
	r, needed := Lookup(p, setting)
	return slices.Clone(r.serves), needed
}

// Unset returns the [Row.Unset] of a setting.
func Unset(p c.Program, setting string) string {
	r, _ := Lookup(p, setting)
	return r.Unset
}

// Repeatable reports whether a flag takes several values by being repeated, and not as a list with commas.
func Repeatable(flag string) bool {
	return slices.Contains([]string{"service-account-key-file", "service-account-issuer", "tls-sni-cert-key"}, strings.TrimPrefix(flag, "--"))
}
