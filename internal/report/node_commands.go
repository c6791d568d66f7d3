package report

import "slices"

// NodeCommands returns the commands that are typed on a node. They keep their spelling when ktriage runs as a kubectl plugin.
func (r *Report) NodeCommands() (commands []string) {
	for _, p := range r.Problems {
		for _, step := range slices.Concat(p.Chosen, p.Remedies) {
			if isOnNode := step.Place != "" || step.On != ""; isOnNode && step.Command != "" {
				commands = append(commands, step.Command)
			}
		}
	}
	return commands
}
