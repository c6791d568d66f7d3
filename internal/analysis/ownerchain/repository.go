package ownerchain

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// longDigest matches the ID of a commit or an artifact. Its group is the short form.
var longDigest = lazyregexp.New(`\b([0-9a-f]{8})[0-9a-f]{32,}\b`)

// inRepository names a directory of a repository. The path and the revision may be empty.
func inRepository(path, repository, revision string) string {
	if path != "" {
		repository = "path " + path + " of " + repository
	}
	return repository + phrase.Prefixed(" at ", longDigest().ReplaceAllString(revision, "$1"))
}

// maskURL returns the address of a repository without its user, password and query. A token can be any of those.
// The address need not be a valid URL: Git accepts USER@HOST:PATH, and a password may have unescaped characters.
func maskURL(address string) string {
	scheme, rest := "", address
	if before, after, found := strings.Cut(address, "://"); found && !strings.ContainsAny(before, ":@?") {
		scheme, rest = before+"://", after
	}
	if at := strings.LastIndex(rest, "@"); at >= 0 && rest[:at] != "git" {
		if strings.ContainsAny(rest[:at], "?#") { // either side can be the secret
			return scheme + "***"
		}
		rest = rest[at+1:]
	}
	if end := strings.IndexAny(rest, "?#"); end >= 0 {
		rest = rest[:end]
	}
	return scheme + rest
}
