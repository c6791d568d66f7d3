package fileedit

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/internal/live/journal"
)

// attributes are what a file has besides its content.
type attributes struct {
	Mode  fs.FileMode `json:"mode"`
	UID   int         `json:"uid"`
	GID   int         `json:"gid"`
	Label []byte      `json:"label,omitempty"` // SELinux
	Link  string      `json:"link,omitempty"`  // the target, if the name is a symbolic link
}

// resolve returns where this process finds the file that a path of the node leads to.
func (n *Node) resolve(file string) string {
	for range 16 {
		to, err := os.Readlink(n.root.Path(file))
		if err != nil {
			break
		}
		if !path.IsAbs(to) {
			if dir, err := filepath.EvalSymlinks(path.Dir(file)); err == nil && n.root == "" {
				file = path.Join(dir, path.Base(file))
			}
			to = path.Join(path.Dir(file), to)
		}
		file = to
	}
	return n.root.Path(file)
}

// read returns nil for a file that does not exist.
func (n *Node) read(file string) ([]byte, error) {
	b, err := etcdnode.Root("").ReadFile(n.resolve(file))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

func (n *Node) stat(file string) (dir bool, err error) {
	info, err := os.Stat(n.resolve(file))
	if errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("%s does not exist on this node", file)
	}
	return err == nil && info.IsDir(), err
}

// loadable says why a program could not load a file.
func (n *Node) loadable(file string, needsContent bool) error {
	if dir, err := n.stat(file); err != nil {
		return err
	} else if dir {
		return fmt.Errorf("%s is a directory", file)
	}
	if info, err := os.Stat(n.resolve(file)); err == nil && needsContent && info.Size() == 0 {
		return fmt.Errorf("%s is empty", file)
	}
	return nil
}

func (n *Node) attributes(file string) (attributes, error) {
	a, err := attributesOf(n.resolve(file))
	a.Link, _ = os.Readlink(n.root.Path(file))
	return a, err
}

// newAttributes returns those of a file that an edit creates. It gets the SELinux label of its directory.
func (n *Node) newAttributes(mode fs.FileMode) (attributes, error) {
	etc, err := attributesOf(n.resolve("/etc"))
	return attributes{Mode: mode, UID: etc.UID, GID: etc.GID}, err
}

// write replaces a file, or the target of a link. Nil content removes the name, and a removed name returns with saved.
func (n *Node) write(file string, content []byte, saved attributes) error {
	name := n.root.Path(file)
	a := saved
	var err error
	switch exists := n.root.Exists(file); {
	case content == nil && !exists:
		return nil
	case content == nil:
		return errors.Join(os.Remove(name), journal.SyncDir(filepath.Dir(name)))
	case !exists && saved.Link != "":
		return errors.Join(os.Symlink(saved.Link, name), journal.SyncDir(filepath.Dir(name)))
	case exists:
		a, err = n.attributes(file)
	default:
		err = os.MkdirAll(filepath.Dir(name), 0o755)
	}
	if err != nil {
		return err
	}
	return journal.Replace(n.resolve(file), content, a.apply)
}
