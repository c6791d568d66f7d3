package live

import (
	"bytes"
	"io"

	"github.com/ktriage/ktriage/internal/parse/audit"
)

// maxPodLog is above the size at which a reply is refused.
const maxPodLog = 32 << 20

// A podLog is a container's log without audit events, so that no check or capture sees
// their bodies. Its length, which shows whether limitBytes was reached, is unchanged.
type podLog struct {
	io.ReadCloser
	rest *bytes.Reader
}

func (l *podLog) Read(p []byte) (int, error) {
	if l.rest == nil {
		b, err := io.ReadAll(io.LimitReader(l.ReadCloser, maxPodLog))
		if err != nil {
			return 0, err
		}
		audit.Blank(b)
		l.rest = bytes.NewReader(b)
	}
	return l.rest.Read(p)
}
