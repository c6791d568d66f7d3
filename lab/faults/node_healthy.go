package faults

var nodeHealthy = Fault{
	Name:   "node-healthy",
	Doc:    "A healthy node.",
	OnNode: true,
	Inject: nothing,
	Wait:   healthy,
	Heal:   nothing,
}
