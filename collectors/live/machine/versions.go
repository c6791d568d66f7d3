package machine

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/analysis/secretfree"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/unusedpath"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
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
	traces := s.searchTraces(n)
	all := s.configurationFiles(n, *files)
	for _, v := range all {
		text, ok := s.readVersion(&v)
		if !ok {
			continue
		}
		if v.Type != host.ManifestFile { // backups and findManifestCopies search for those
			v.Backup = search.newestOf(n, v)
			if v.IsFaulty() || time.Since(v.Modified) < recentlyModified {
				v.Traces = traces.of(v, all)
			}
		}
		v.HasCredential = s.mustStayOnNode(v.Type, text)
		files.Versions = append(files.Versions, v)
		if !v.Missing {
			s.addText(files, v.Type, text)
		}
		if v.Backup != nil {
			backup, _ := readSome(s.at(v.Backup.Path), maxCopySize) // it has just been read
			s.addText(files, v.Type, backup)
		}
	}
	files.Directories = search.configDirectories(*files, traces)
}

// recentlyModified is how long the changes of a file that is still valid are investigated.
const recentlyModified = 24 * time.Hour

func (s *Source) mustStayOnNode(t host.FileType, text []byte) bool {
	return mayHoldCredential(text) || (s.config.ForPeer && !secretfree.File(t, string(text)))
}

// addText sends a content, unless it may hold a credential.
func (s *Source) addText(files *host.Files, t host.FileType, text []byte) {
	if s.mustStayOnNode(t, text) {
		return
	}
	if files.Texts == nil {
		files.Texts = map[string]string{}
	}
	files.Texts[host.TextDigest(text)] = string(text)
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
			for _, file := range x.MayImport {
				add(x.Role, host.RuntimeFile, file, "")
			}
			if len(x.Config) == 0 { // it is missing or invalid
				add(x.Role, host.RuntimeFile, defaultRuntimeConfig(x.Unit), "")
			}
			add(x.Role, host.NetworkFile, cmp.Or(s.cniFiles(cniDirectory(x.Config))...), "") // it can be restored, also if CRI-O skips it
			add(x.Role, host.NetworkFile, cmp.Or(s.loadableCNI(x)...), "")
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
			v.Correction = &host.VersionCorrection{Description: fix.Description, Digest: host.TextDigest(fix.Text), Forecast: s.forecast(*v, text, fix.Text)}
		}
	}
	return text, true
}

// forecast judges the correction of a file here, because its text may not leave the node.
func (s *Source) forecast(v host.Version, present, corrected []byte) host.Forecast {
	isPathInUse := func(change setup.Change) bool {
		if pod, _ := content.ParsePod(corrected); pod != nil {
			return unusedpath.CheckFile(pod, change.Setting, s.at) != nil
		}
		return unusedpath.CheckLogDirectory(change.To, v.Path, s.at) != nil
	}
	return restore.Request{Type: v.Type, Role: v.Role, Present: present, IsPathInUse: isPathInUse}.Forecast(corrected)
}
