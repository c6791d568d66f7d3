package deliver

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A BackupFailure is a run of ktriage etcd snapshot that has failed. It lacks the error, which may quote the cluster.
type BackupFailure struct {
	Key         string    `json:"key"`
	At          time.Time `json:"at"`
	Host        string    `json:"host"` // on which the command ran
	Server      string    `json:"server,omitempty"`
	Destination string    `json:"destination,omitempty"` // as the command names it
	ExitCode    int       `json:"exitCode"`
}

// A BackupPayload is what a webhook gets of it. The other fields are those of a [Payload].
type BackupPayload struct {
	SchemaVersion string `json:"schemaVersion"`
	Kind          string `json:"kind"`
	Text          string `json:"text"`
	Parse         string `json:"parse"`
	BackupFailure
}

// Payload adds the message for people.
func (f BackupFailure) Payload() BackupPayload {
	var server string
	if f.Server = serverAddress(f.Server); f.Server != "" {
		server = quote(strings.TrimPrefix(f.Server, "https://"))
	}
	text := fmt.Sprintf("ktriage: the etcd backup%s to %s failed on %s, with exit code %d. The output of its job has the reason.",
		phrase.Prefixed(" of the cluster at ", server), quote(cmp.Or(f.Destination, "the state directory")), quote(f.Host), f.ExitCode)
	return BackupPayload{SchemaVersion: PayloadVersion, Kind: "ktriage.backup-failure", Text: text, Parse: "none", BackupFailure: f}
}
