package cluster

import (
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/internal/model/setup"
)

// A StatefulFlag is a flag that stored data or issued credentials depend on. Dropping it locks them out.
type StatefulFlag struct {
	Name       string
	Dependents string // a plural noun phrase
	Spread     Spread
	// Caution is what else an instance needs when it is given the flag, as an imperative.
	Caution string
	// Excludes is a flag beside which the component does not start.
	Excludes string
	// InTokens says that the value is compared with a token's claims, so it must not contain an instance's own address.
	InTokens bool

	byDefault bool // kubeadm sets it once
}

// A Spread says whether an instance can be given another's value without losing access to anything.
type Spread int

// The kinds of Spread.
const (
	Unique     Spread = iota // only one value is right; spreading the wrong one does as much harm as dropping the right one
	Addable                  // it can be added where it is missing, but a second value replaces the first
	Extensible               // the flag or its file holds several entries
)

// StatefulFlags lists them, for all components.
func StatefulFlags() []StatefulFlag { return slices.Clone(statefulFlags()) }

// statefulFlags are the rows of the table of settings on which replicas must agree.
var statefulFlags = sync.OnceValue(func() (flags []StatefulFlag) {
	spreads := map[setup.Spread]Spread{setup.Unique: Unique, setup.Addable: Addable, setup.Extensible: Extensible}
	for _, row := range setup.Table() {
		shared := row.Shared
		if shared == nil {
			continue
		}
		for _, name := range row.Names() {
			flag := StatefulFlag{
				Name: name, Dependents: row.Dependents,
				Caution: shared.Caution, Excludes: shared.Excludes, InTokens: shared.InTokens, byDefault: shared.ByKubeadm,
			}
			if !row.IsKey(name) {
				flag.Spread = spreads[shared.Spread]
			}
			flags = append(flags, flag)
		}
	}
	return flags
})

// LookupStatefulFlag finds one of [StatefulFlags] by its name without dashes.
func LookupStatefulFlag(name string) (StatefulFlag, bool) {
	for _, f := range statefulFlags() {
		if f.Name == name {
			return f, true
		}
	}
	return StatefulFlag{}, false
}

// AddedTo reports whether an instance has the flag beyond what kubeadm sets by default.
func (f StatefulFlag) AddedTo(i Instance) bool {
	value, set := i.Flags[f.Name]
	return set && (!f.byDefault || f.Spread == Extensible && strings.Contains(value, ","))
}
