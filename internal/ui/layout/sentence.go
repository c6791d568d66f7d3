package layout

import (
	"slices"
	"strings"
	"unicode"
)

// lowerCaseNames keep their spelling at the start of a sentence.
var lowerCaseNames = strings.Fields("containerd cgroup conntrack crictl etcd etcdctl fsync iptables kine ktriage kubeadm kubectl kubelet runc ssh systemd")

// Capitalize starts a text with a capital, unless its first word is a name such as etcd, kube-scheduler, maxPods or /etc/hosts.
func Capitalize(text string) string {
	word, _, _ := strings.Cut(text, " ")
	word = strings.TrimSuffix(strings.TrimRight(word, ",:;"), "'s")
	isName := strings.ContainsFunc(word, func(r rune) bool { return r < 'a' || r > 'z' }) || slices.Contains(lowerCaseNames, word)
	if word == "" || isName {
		return text
	}
	return string(unicode.ToUpper(rune(text[0]))) + text[1:]
}

// Sentence capitalizes a clause and ends it with a full stop.
func Sentence(clause string) string {
	if clause == "" || strings.ContainsAny(clause[len(clause)-1:], ".?!:") || strings.HasSuffix(clause, "…") {
		return Capitalize(clause)
	}
	return Capitalize(clause) + "."
}
