package edit

// RestartComponent is the kind of an edit that restarts a program on a node, and changes no file. The edit has no
// Changes. Its Name is a static pod of the control plane, "kubelet", "containerd" or "crio".
const RestartComponent Kind = "restart"
