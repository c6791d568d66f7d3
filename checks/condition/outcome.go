package condition

// Flags that say how a request failed, beside Refused, DialTimeout and BadCertificate.
const (
	TimedOut Flag = "timed-out" // no response came in time
	Denied   Flag = "denied"    // the server responded with 403 Forbidden
	Bypassed Flag = "bypassed"  // the request goes on without the answer, as with failurePolicy Ignore
	OnRead   Flag = "on-read"   // the request was a get, list or watch
	BrokeOff Flag = "broke-off" // the server had begun to send its response
)
