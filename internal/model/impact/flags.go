package impact

import "github.com/ktriage/ktriage/checks/condition"

// Witness marks a finding whose target reports the trouble of a peer, and may itself be healthy.
const Witness condition.Flag = "witness"

// Slight marks a message about short delays that the run's metrics also count, and find within their threshold.
const Slight condition.Flag = "slight"
