package capture

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/model/access"
)

// attributeToPath assigns the failures of an access proxy to it. Earlier releases stored them as the cluster's.
func (rec *Capture) attributeToPath() {
	var path access.Path
	given := rec.records[access.PathRequest.Key()]
	if len(given) == 0 || given[0].Gap != nil || json.Unmarshal(given[0].body.bytes(), &path) != nil || path.Proxy() == access.NoProxy {
		return
	}
	// A capture has no headers to tell who responded. An API server serves /version even without etcd, so an error there is the proxy's.
	version := rec.records[collectors.Request{Verb: collectors.Get, URL: "kube:/version"}.Key()]
	isCutOff := len(version) > 0 && version[0].Status >= 500
	for _, records := range rec.records {
		for i := range records {
			r := &records[i]
			if isCutOff && strings.HasPrefix(r.URL, "kube:") {
				r.Gap = r.asGatewayError()
			}
			r.Gap = path.Attribute(r.Gap)
		}
	}
}

// asGatewayError returns the record's server error as that of a proxy. Without one, it returns the record's gap.
func (r *record) asGatewayError() *collectors.Gap {
	status, message := r.Status, ""
	switch {
	case r.Gap != nil:
		status, message = r.Gap.HTTPStatus, r.Gap.Message
	case status >= 500:
		message = collectors.Quotation(redact.Quote(string(r.body.bytes())))
	}
	if status < 500 {
		return r.Gap
	}
	return &collectors.Gap{
		Reason: collectors.ServerError, Kind: collectors.GatewayError, URL: r.URL, HTTPStatus: status, Message: message,
		Detail: strings.TrimSuffix(fmt.Sprintf("HTTP %d: %s", status, message), ": "),
	}
}
