package recovery

import (
	"crypto/sha256"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"sigs.k8s.io/yaml"
)

// The kubelet's back-off is 10 s to 5 minutes; a shorter one keeps the runs short.
const (
	firstBackOff = 2 * time.Second
	lastBackOff  = 12 * time.Second
)

type staticPod struct {
	uid     string
	command []string
}

type backOff struct {
	until time.Time
	delay time.Duration
}

// runKubelet keeps one process running for each static pod manifest. It never returns.
func runKubelet() {
	go func() {
		healthz := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "ok") })
		for ; ; time.Sleep(time.Second) { // the previous kubelet may still hold the port
			log.Print(http.ListenAndServe("127.0.0.1:10248", healthz))
		}
	}()
	backOffs := map[string]backOff{} // by pod UID
	for ; ; time.Sleep(400 * time.Millisecond) {
		pods := readManifests()
		containers, _ := os.ReadDir("/run/containers")
		for _, c := range containers {
			if pid, uid := runningContainer(c.Name()); pid != 0 && uid != pods[c.Name()].uid {
				_ = syscall.Kill(pid, syscall.SIGTERM) // it may just have exited
				time.AfterFunc(2*time.Second, func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
			}
		}
		for name, pod := range pods {
			b := backOffs[pod.uid]
			if pid, _ := runningContainer(name); pid != 0 || time.Now().Before(b.until) {
				continue
			}
			if time.Since(b.until) > lastBackOff { // the pod ran well, or was away
				b.delay = 0
			}
			b.delay = min(max(2*b.delay, firstBackOff), lastBackOff)
			backOffs[pod.uid] = backOff{time.Now().Add(b.delay), b.delay}
			if err := startContainer(name, pod); err != nil {
				log.Print(err)
			}
		}
	}
}

// readManifests returns the pods by the name of their container.
func readManifests() map[string]staticPod {
	pods := map[string]staticPod{}
	files, _ := filepath.Glob(manifestDir + "/[^.]*")
	for _, file := range files {
		var pod struct {
			Spec struct {
				Containers []struct {
					Name          string
					Command, Args []string
					VolumeMounts  []struct{ MountPath string }
				}
				Volumes []struct{ HostPath struct{ Path string } }
			}
		}
		text, err := os.ReadFile(file)
		if err != nil || yaml.Unmarshal(text, &pod) != nil || len(pod.Spec.Containers) == 0 {
			continue
		}
		c := pod.Spec.Containers[0]
		if c.Name != "etcd" {
			c.Command = []string{"pause"}
		}
		for i, arg := range c.Command { // there is one volume, and no mount namespace
			c.Command[i] = strings.Replace(arg, "="+c.VolumeMounts[0].MountPath, "="+pod.Spec.Volumes[0].HostPath.Path, 1)
		}
		pods[c.Name] = staticPod{fmt.Sprintf("%x", sha256.Sum256(text))[:32], append(c.Command, c.Args...)}
	}
	return pods
}

func runningContainer(name string) (pid int, uid string) {
	text, _ := os.ReadFile("/run/containers/" + name)
	if _, err := fmt.Sscan(string(text), &pid, &uid); err != nil || syscall.Kill(pid, 0) != nil {
		return 0, ""
	}
	return pid, uid
}

func startContainer(name string, pod staticPod) error {
	node, err := os.Hostname()
	if err != nil {
		return err
	}
	dir := fmt.Sprintf("/var/log/pods/kube-system_%s-%s_%s/%[1]s", name, node, pod.uid)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	earlier, _ := os.ReadDir(dir)
	cmd := exec.Command("container-shim", append([]string{fmt.Sprintf("%s/%d.log", dir, len(earlier))}, pod.command...)...)
	cmd.Env = strings.Fields(nodeEnv)
	recorded, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	defer recorded.Close()
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() { _ = cmd.Wait() }() // the log says why it ended
	if err := os.WriteFile("/run/containers/"+name, fmt.Appendln(nil, cmd.Process.Pid, pod.uid), 0o644); err != nil {
		return err
	}
	_, err = fmt.Fprintln(recorded)
	return err
}
