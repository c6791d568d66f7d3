package machine

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/secretfree"
	"github.com/ktriage/ktriage/internal/parse/syntaxfix"
)

// configurationFlags name the components' files that hold settings. An EncryptionConfiguration and a token file hold keys.
var configurationFlags = []string{
	"admission-control-config-file", "audit-policy-file", "audit-webhook-config-file", "authentication-config",
	"authentication-token-webhook-config-file", "authorization-config", "authorization-webhook-config-file",
	"config", "egress-selector-config-file", "tracing-config-file",
}

// credentialField matches the credentials that redaction may leave: a registry's auth, a kubeconfig's key, and a proxy's user.
var credentialField = lazyregexp.New(`(?im)(^|[\s"{,])(auth|authorization|client-key-data)"?[ \t]*[=:][ \t]*["'\[\w]|\.(auth|header)\]|_proxy=\S*@`)

// mayHoldCredential finds the files that are not even stored on their own node.
func mayHoldCredential(text []byte) bool {
	return !utf8.Valid(text) || redact.Text(string(text)) != string(text) || credentialField().Match(text)
}

// addVersions identifies the content of each configuration file in use, and finds other versions of it on the node.
func (s *Source) addVersions(n host.Node, files *host.Files) {
	if n.Service != nil { // the distribution generates its files at each start
		return
	}
	search := backupSearch{copySearch: s.searchCopies()}
	for _, v := range s.configurationFiles(n, *files) {
		text, ok := s.readVersion(&v)
		if !ok {
			continue
		}
		if v.Type != host.ManifestFile { // backups and findManifestCopies search for those
			v.Backup = search.newestOf(n, v)
		}
		v.HasCredential = mayHoldCredential(text) || (s.config.ForPeer && !secretfree.File(v.Type, string(text)))
		files.Versions = append(files.Versions, v)
		if !v.IsFaulty() && !v.HasCredential {
			if files.Texts == nil {
				files.Texts = map[string]string{}
			}
			files.Texts[v.Digest] = string(text)
		}
	}
}

// configurationFiles lists the files with their role and type. Some of them may not exist.
func (s *Source) configurationFiles(n host.Node, files host.Files) (all []host.Version) {
	add := func(r host.Role, t host.FileType, file, flag string) {
		if file != "" && !slices.ContainsFunc(all, func(v host.Version) bool { return v.Path == file }) {
			all = append(all, host.Version{Role: r, Type: t, Path: file, Flag: flag})
		}
	}
	for _, r := range host.Components {
		m, _ := n.Manifest(r)
		add(r, host.ManifestFile, m.Path, "")
	}
	for _, f := range files.Named {
		_, isPod := n.Manifest(f.Role)
		if isPod && f.Role != host.Etcd && !f.Unmounted && slices.Contains(configurationFlags, f.Flag) {
			add(f.Role, host.ComponentFile, f.Path, f.Flag)
		}
	}
	for _, x := range files.Setups {
		switch x.Role {
		case host.Kubelet:
			if i := slices.IndexFunc(x.Flags, func(a host.Assignment) bool { return a.Name == "--config" }); i >= 0 {
				add(x.Role, host.KubeletFile, x.Flags[i].Value, "")
			}
		case host.Runtime:
			for _, a := range x.Config {
				add(x.Role, host.RuntimeFile, a.File, "")
			}
			if len(x.Config) == 0 { // it is missing or invalid
				add(x.Role, host.RuntimeFile, defaultRuntimeConfig(x.Unit), "")
			}
			add(x.Role, host.NetworkFile, cmp.Or(s.cniFiles(cniDirectory(x.Config))...), "")
		default:
			continue
		}
		for _, file := range slices.Sorted(maps.Keys(x.Modified)) {
			isDropIn := path.Base(path.Dir(file)) == x.Unit+".d" // such as 10-kubeadm.conf, which is restored if it is deleted
			if v := (host.Version{Type: host.UnitFile, Path: file}); isDropIn || !v.IsPackaged() {
				add(x.Role, host.UnitFile, file, "")
			}
		}
	}
	return all
}

// readVersion fills in the state of a file, and returns its content. It returns false if the file cannot be read whole.
func (s *Source) readVersion(v *host.Version) ([]byte, bool) {
	info, err := os.Stat(s.at(v.Path))
	if v.Missing = errors.Is(err, fs.ErrNotExist); err != nil || info.Size() > maxCopySize {
		return nil, v.Missing
	}
	text, err := readSome(s.at(v.Path), maxCopySize)
	if err != nil {
		return nil, false
	}
	v.Digest, v.Modified, v.Invalid = host.TextDigest(text), info.ModTime().UTC(), !content.IsValid(v.Type, text)
	if format, known := content.FormatOf(v.Type); known && v.Invalid {
		if fix, ok := syntaxfix.Correct(format, text); ok {
			v.Correction = &host.VersionCorrection{Description: fix.Description, Digest: host.TextDigest(fix.Text)}
		}
	}
	return text, true
}

// newestOf returns the newest backup of a file that is valid and differs from it, or nil. Names such as config.yaml are common,
// so the backup must be in the file's directory, or in one below it.
func (s backupSearch) newestOf(n host.Node, v host.Version) *host.VersionBackup {
	copies := s.copies(v.Path, cmp.Or(v.Modified, time.Now()))
	slices.SortStableFunc(copies, func(a, b foundCopy) int { return b.Saved.Compare(a.Saved) })
	for _, c := range copies[:min(len(copies), maxCopiesRead)] {
		if !c.isMarked || !strings.HasPrefix(c.Path, path.Dir(v.Path)+"/") {
			continue
		}
		if v.Role == host.Kubelet && s.precedesUpgrade(n, c.Backup) {
			continue
		}
		text, _, err := trusted.Read(s.at(c.Path), s.at(path.Dir(v.Path)), maxCopySize)
		if digest := host.TextDigest(text); err == nil && len(text) > 0 && digest != v.Digest && content.IsValid(v.Type, text) {
			return &host.VersionBackup{Path: c.Path, Digest: digest, Saved: c.Saved}
		}
	}
	return nil
}
