// Package diagnose separates causes from symptoms.
//
// Each finding observes a condition on an entity (topology.go). The model says
// which condition causes which, over which relation (model.go), with general
// mechanisms such as rejected requests written once (mechanisms.go). From every
// condition that is present, the solver predicts effects, crossing conditions
// that are unobserved and stopping at those that are absent (predict.go). Each
// finding then goes under its best cause (tree.go), and the roots become
// problems with a confidence and a rank.
//
// Nothing here reads a summary or branches on a particular check.
package diagnose
