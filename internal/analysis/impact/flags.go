package impact

import "github.com/ktriage/ktriage/checks/condition"

// Witness marks a finding whose target reports the trouble of a peer, and may itself be healthy.
const Witness condition.Flag = "witness"

// Slight marks a message about short delays that the run's metrics also count, and find within their threshold.
// It also marks a failure that holds up no ordinary request, such as that of a webhook that fails open.
const Slight condition.Flag = "slight"

// NoSandboxes marks a finding about a node that can create the sandbox of no new pod, as when it lacks the sandbox image.
const NoSandboxes condition.Flag = "no-sandboxes"

// PodsCutOff marks a finding about a node that forwards none of the connections that its pods open.
const PodsCutOff condition.Flag = "pods-cut-off"

// NoServiceProxy marks a finding about a node whose kube-proxy does not run.
const NoServiceProxy condition.Flag = "no-service-proxy"
