package main

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestDeployedImagesAreTheRelease holds every image in deploy/ to the chart's appVersion,
// and that to a tag which the release publishes.
func TestDeployedImagesAreTheRelease(t *testing.T) {
	root := os.DirFS("../../..")
	decode := func(name string, into any) {
		b, err := fs.ReadFile(root, name)
		if err == nil {
			err = yaml.Unmarshal(b, into)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	var chart struct{ AppVersion string }
	var values struct {
		Image struct{ Repository, Tag string }
	}
	var release struct {
		Kos []struct{ Repositories, Tags []string }
	}
	decode("deploy/helm/ktriage/Chart.yaml", &chart)
	decode("deploy/helm/ktriage/values.yaml", &values)
	decode(".goreleaser.yaml", &release)

	version := regexp.MustCompile(`^v(\d+\.\d+\.\d+(-[\w.]+)?)$`).FindStringSubmatch(chart.AppVersion)
	if version == nil || values.Image.Tag != "" {
		t.Fatalf("appVersion is %q and image.tag %q, want a version and no tag", chart.AppVersion, values.Image.Tag)
	}
	ko := release.Kos[0]
	want := values.Image.Repository + ":" + chart.AppVersion
	if published := ko.Repositories[0] + ":" + strings.ReplaceAll(ko.Tags[0], "{{ .Version }}", version[1]); published != want {
		t.Errorf("the release publishes %s, the chart deploys %s", published, want)
	}

	image, found := regexp.MustCompile(`(?m)\b(?:image|newTag): +(\S+)`), 0
	err := fs.WalkDir(root, "deploy", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := fs.ReadFile(root, path)
		if strings.Contains(string(b), ":latest") {
			t.Errorf("%s uses the tag latest", path)
		}
		for _, m := range image.FindAllStringSubmatch(string(b), -1) {
			if m[1] == want {
				found++
			} else if m[1] != "{{" && m[1] != `""` { // the chart's template, and a value that is not set
				t.Errorf("%s has the image %s, want %s", path, m[1], want)
			}
		}
		return err
	})
	if err != nil || found == 0 {
		t.Fatalf("found %d images: %v", found, err)
	}
}
