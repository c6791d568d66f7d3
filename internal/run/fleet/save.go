package fleet

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/report/render"
)

// save writes each report to a file of its own.
func (o Options) save(ms []Member) error {
	if o.Dir == "" {
		return nil
	}
	var errs []error
	taken := map[string]bool{}
	for _, m := range ms {
		if m.Report == nil {
			continue
		}
		var b bytes.Buffer
		if err := render.JSON(&b, m.Report); err != nil {
			return err
		}
		errs = append(errs, atomicfile.WriteFile(filepath.Join(o.Dir, fileName(m.Context, taken)), b.Bytes()))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("--reports: %w", err)
	}
	return nil
}

// fileName is a name for a context's file that no other has: contexts are called
// as anybody likes, arn:aws:eks:…/prod among them.
func fileName(context string, taken map[string]bool) string {
	plain := plainName(context)
	name := plain + ".json"
	for n := 2; taken[name]; n++ {
		name = fmt.Sprintf("%s-%d.json", plain, n)
	}
	taken[name] = true
	return name
}

func plainName(context string) string {
	plain := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_.", r) {
			return r
		}
		return '_'
	}, context)
	return cmp.Or(strings.TrimLeft(plain, "."), "_")
}

// DirName returns the name of a context's directory. It does not depend on which other contexts there are.
func DirName(context string) string {
	plain := plainName(context)
	if plain == context {
		return plain
	}
	digest := sha256.Sum256([]byte(context))
	return fmt.Sprintf("%s-%x", plain, digest[:3])
}
