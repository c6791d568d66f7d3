package kubeadm

import (
	"context"
	"fmt"
	"io"
	"path/filepath"

	"github.com/ktriage/ktriage/lab/build"
)

// AddOnSoftware locates the images and manifests of the add-ons.
type AddOnSoftware struct {
	addOns   []installedAddOn
	archives []string
}

// installedAddOn is an add-on whose program is in the lab cache.
type installedAddOn struct {
	addOn
	built build.BuiltAddOn
}

// InstallAddOns builds and assembles whatever the lab cache lacks of the add-ons. It works only from within the lab module.
func (s Software) InstallAddOns(ctx context.Context, progress io.Writer) (AddOnSoftware, error) {
	var software AddOnSoftware
	images := []image{s.volumeHelperImage()}
	for _, a := range addOns() {
		built, err := a.pin.Ensure(ctx, progress)
		if err != nil {
			return AddOnSoftware{}, err
		}
		installed := installedAddOn{addOn: a, built: built}
		software.addOns = append(software.addOns, installed)
		images = append(images, installed.image())
	}
	// The path of each program has the digest of its pin, so a new pin also gets new images.
	dir, err := cached("addon-images", fmt.Sprint(images), progress, func(dir string) error {
		for _, i := range images {
			if err := i.save(filepath.Join(dir, i.fileName())); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return AddOnSoftware{}, err
	}
	software.archives = archivePaths(dir, images)
	return software, nil
}

func (a installedAddOn) image() image {
	return image{
		name:       a.repository + ":" + a.built.Version,
		entrypoint: []string{a.programPath},
		user:       a.user,
		files:      map[string]string{a.programPath: a.built.Program},
	}
}

// volumeHelperImage is that of the pods in which local-path-provisioner creates and removes a volume's directory.
func (s Software) volumeHelperImage() image {
	busybox := s.debian("/usr/bin/busybox")
	return image{
		name:  "docker.io/library/busybox:latest",
		files: map[string]string{"/bin/sh": busybox, "/bin/mkdir": busybox, "/bin/rm": busybox},
	}
}
