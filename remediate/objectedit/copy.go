package objectedit

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/remediate/txn"
)

// createCopy plans a StorageClass that provisions the same volumes as another one.
func (c *Cluster) createCopy(ctx context.Context, r resource, x *object, name, original string) (note string, _ error) {
	if r.String() != "storageclasses.storage.k8s.io" {
		return "", errors.New("only a StorageClass can be copied")
	}
	if err := checkNames(original); err != nil {
		return "", err
	}
	source, err := c.get(ctx, r.path("")+"/"+original)
	switch {
	case err != nil:
		return "", fmt.Errorf("read StorageClass %s: %w", original, err)
	case source == nil:
		return "", fmt.Errorf("StorageClass %s does not exist", original)
	}
	x.wanted = renamed(source, name)
	if x.After, err = c.put(ctx, x, txn.Forward, dryRun); err != nil {
		return "", fmt.Errorf("dry run: %w", err)
	}
	return "claims of this class get the same kind of volume as those of " + original + ", and keep it after an undo", nil
}

// ofOriginalOnly matches the annotations that make a class the default, or say who has applied it.
var ofOriginalOnly = lazyregexp.New(`/is-default-class$|/last-applied-configuration$|helm\.sh/|argoproj\.io/|fluxcd\.io/|rio\.cattle\.io/`)

// renamed returns a copy of an object without its labels and owners. Some provisioners take their settings from annotations.
func renamed(original document, name string) document {
	annotations := meta(original).GetAnnotations()
	maps.DeleteFunc(annotations, func(key, _ string) bool { return ofOriginalOnly().MatchString(key) })
	copied := bare(original)
	copied["metadata"] = document{"name": name}
	if len(annotations) > 0 {
		meta(copied).SetAnnotations(annotations)
	}
	return copied
}
