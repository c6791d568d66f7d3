package trial

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

// Digest is a short hash that tells versions of a file apart.
func Digest(data []byte) string { return fmt.Sprintf("%.6x", sha256.Sum256(data)) }

var notInFileName = regexp.MustCompile(`[^\w.-]+`)

// FileName turns a fault's ID into the name of a file.
func FileName(id string) string { return notInFileName.ReplaceAllString(id, "_") }

// WriteFile also creates the file's directory.
func WriteFile(name string, data []byte, mode os.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, data, mode)
}

// CopyFile also creates the directory of the copy.
func CopyFile(from, to string, mode os.FileMode) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return WriteFile(to, data, mode)
}
