package audit

import (
	"strconv"
	"strings"
)

// httpStatus is indexed by google.rpc.Code.
var httpStatus = [...]int{200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401}

// gkePayload reads a Cloud Audit Logs payload, and reports whether it is Kubernetes'.
func (e *Event) gkePayload(payload string) (kubernetes bool) {
	e.Code = 200 // a zero status is omitted
	fields(payload, func(key, v string) {
		switch key {
		case "serviceName":
			kubernetes = text(v) == "k8s.io"
		case "methodName":
			method := text(v)
			e.Verb = method[strings.LastIndexByte(method, '.')+1:]
			kubernetes = kubernetes || strings.HasPrefix(method, "io.k8s.")
		case "resourceName":
			e.gkeResource(text(v))
		case "authenticationInfo":
			e.User = member(v, "principalEmail")
		case "requestMetadata":
			e.IP, e.Agent = member(v, "callerIp"), member(v, "callerSuppliedUserAgent")
		case "status":
			if code, _ := strconv.Atoi(member(v, "code")); code > 0 && code < len(httpStatus) {
				e.Code, e.Message = httpStatus[code], member(v, "message")
			}
		}
	})
	return kubernetes
}

// gkeResource reads GROUP/VERSION[/namespaces/NAMESPACE]/RESOURCE[/NAME[/SUBRESOURCE]].
func (e *Event) gkeResource(name string) {
	e.URI = name
	parts := strings.SplitN(name, "/", 8)
	if len(parts) < 3 || parts[0] == "apis" {
		return
	}
	if e.Group, e.Version, parts = parts[0], parts[1], parts[2:]; e.Group == "core" {
		e.Group = ""
	}
	if len(parts) > 2 && parts[0] == "namespaces" && parts[2] != "status" && parts[2] != "finalize" {
		e.Namespace, parts = parts[1], parts[2:]
	}
	parts = append(parts, "", "")
	e.Resource, e.Name, e.Subresource = parts[0], parts[1], parts[2]
}
