package repair

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// SwapOn returns the repairs for a kubelet that exits because its node has swap. Both survive a reboot.
// It returns nil for any other finding, and if the node is unknown.
func SwapOn(f checks.Finding, node string) []checks.Remedy {
	if node == "" || !Quotes(f, "swap-on") {
		return nil
	}
	tolerate := checks.Remedy{
		Title:  "let the kubelet run with swap, by setting failSwapOn to false",
		If:     "the node may keep its swap",
		Action: &edit.File{Kind: edit.KubeletConfig, Changes: []edit.Change{{Op: edit.Set, Name: "failSwapOn", Value: "false"}}},
		On:     node,
		Risk:   checks.Disruptive,
		Effect: effect.StartPods,
		Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "the guarantee that memory, including mounted Secrets, is never swapped to disk"},
	}
	turnOff := checks.Remedy{
		Title:   "turn swap off, also for later boots",
		If:      "the node is meant to have no swap",
		Command: "swapoff -a && systemctl mask swap.target",
		On:      node,
		Risk:    checks.Disruptive,
		Effect:  effect.StartPods,
		Cost:    effect.Cost{GivesUp: "the memory that swap provides"}.UndoneBy("systemctl unmask swap.target && swapon -a"),
	}
	return []checks.Remedy{tolerate, turnOff}
}
