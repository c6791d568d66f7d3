package main

import (
	"encoding/json"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

var (
	groupName = regexp.MustCompile(`GroupName = "(.*)"`)
	removal   = regexp.MustCompile(`\*(\w+)\) APILifecycleRemoved\(.*\s+return 1, (\d+)`)
)

// apis returns the resources that a release can serve. Upstream records the discovery documents of a server with
// every API on, but that server may still serve the kinds that expire with the release.
func (s *source) apis(minor int) section {
	expired := map[string]bool{}
	for _, name := range must(filepath.Glob(s.modules["k8s.io/api"] + "/*/*/zz_generated.prerelease-lifecycle.go")) {
		dir := filepath.Dir(name)
		group := groupName.FindSubmatch(must(os.ReadFile(dir + "/register.go")))[1]
		for _, m := range removal.FindAllStringSubmatch(string(must(os.ReadFile(name))), -1) {
			expired[string(group)+"/"+filepath.Base(dir)+"/"+m[1]] = must(strconv.Atoi(m[2])) <= minor
		}
	}
	served := section{}
	for _, name := range must(filepath.Glob(s.modules[kubernetes] + "/api/discovery/apis__*__*.json")) {
		var list struct {
			GroupVersion string
			Resources    []struct{ Name, Kind string }
		}
		if err := json.Unmarshal(must(os.ReadFile(name)), &list); err != nil {
			log.Fatalf("%s: %v", name, err)
		}
		for _, r := range list.Resources {
			if !strings.Contains(r.Name, "/") && !expired[list.GroupVersion+"/"+r.Kind] {
				served[list.GroupVersion+"/"+r.Name] = entry{kind: r.Kind}
			}
		}
	}
	return served
}
