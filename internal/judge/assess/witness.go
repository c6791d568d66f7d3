package assess

import "github.com/ktriage/ktriage/checks/condition"

// Witness marks a finding whose target reports the trouble of a peer, and may itself be healthy.
const Witness condition.Flag = "witness"
