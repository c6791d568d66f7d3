package metrics

// An OwnCounter counts ktriage's own requests of one kind, from the start of its source to one scrape of an API server.
// The server reads its counters at an unknown moment during the scrape, so the count has two bounds.
type OwnCounter struct {
	OwnRequest
	Finished Amount `json:"finished,omitzero"` // they had ended when the scrape was sent
	Answered Amount `json:"answered,omitzero"` // their responses had begun when that of the scrape began
}

// An OwnRequest is a kind of request, by the labels of apiserver_request_total.
type OwnRequest struct {
	Verb        string `json:"verb"`
	Group       string `json:"group,omitempty"`
	Resource    string `json:"resource"`
	Subresource string `json:"subresource,omitempty"`
	Code        int    `json:"code"`

	// MayBeElsewhere says that it was sent to an address that may lead to another API server.
	MayBeElsewhere bool `json:"mayBeElsewhere,omitempty"`
}

// An Amount is a number of requests, and the time that they waited for their responses.
type Amount struct {
	Count   float64 `json:"count"`
	Seconds float64 `json:"seconds"`
}

// Add returns the sum of two amounts.
func (a Amount) Add(b Amount) Amount {
	return Amount{Count: a.Count + b.Count, Seconds: a.Seconds + b.Seconds}
}

// Sub returns what a has more than b. It is never negative.
func (a Amount) Sub(b Amount) Amount {
	return Amount{Count: max(0, a.Count-b.Count), Seconds: max(0, a.Seconds-b.Seconds)}
}

// WithOwn returns the set together with the counters of ktriage's own requests at the same scrape.
func (s *Set) WithOwn(own []OwnCounter) *Set {
	with := *s
	with.own = own
	return &with
}

// Own returns the counters of ktriage's own requests. It is nil if they are not known, as for a sample from Prometheus.
func (s *Set) Own() []OwnCounter { return s.own }
