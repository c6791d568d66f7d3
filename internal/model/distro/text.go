package distro

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
)

// Every byte of the input is searched, so phrases are found by looking up four bytes at every fourth
// position. A phrase of minPhrase bytes covers one of those wherever it starts.
const (
	gram      = 4
	minPhrase = 2*gram - 1
)

// An anchor is a place in a phrase.
type anchor struct {
	sign
	text   []byte
	offset int
}

type phraseIndex struct {
	buckets [1 << 14]uint16 // by hash: an index of anchors, or 0 for none
	anchors [][]anchor
}

func hash(g uint32) uint32 { return g * 2654435761 >> 18 }

var phrases = sync.OnceValue(func() *phraseIndex {
	x := &phraseIndex{anchors: [][]anchor{nil}}
	for _, p := range All {
		all := slices.Concat(p.Signs.Text, p.Signs.Phrases)
		for _, label := range p.Signs.NodeLabels {
			all = append(all, label+"=") // as in describe output; without the sign, it may be in any chart's affinity
		}
		for _, s := range all {
			for offset := len(s) - minPhrase; offset <= len(s)-gram; offset++ { // their starts are common words
				n := &x.buckets[hash(binary.LittleEndian.Uint32([]byte(s[offset:])))]
				if *n == 0 {
					*n, x.anchors = uint16(len(x.anchors)), append(x.anchors, nil)
				}
				x.anchors[*n] = append(x.anchors[*n], anchor{sign{p, phrase, strings.Trim(s, " =") + " in the input"}, []byte(s), offset})
			}
		}
	}
	return x
})

// Text counts the paths, names and versions in whole lines of any text.
func (t *Tally) Text(b []byte) {
	x := phrases()
	for i := 0; i+gram <= len(b); i += gram {
		n := x.buckets[hash(binary.LittleEndian.Uint32(b[i:i+gram]))]
		if n == 0 {
			continue
		}
		for k := range x.anchors[n] {
			if a := &x.anchors[n][k]; i >= a.offset && b[i-a.offset] == a.text[0] && bytes.HasPrefix(b[i-a.offset:], a.text) {
				t.count(a.sign)
			}
		}
	}
	for at := 0; ; at++ {
		i := bytes.Index(b[at:], []byte("v1."))
		if i < 0 {
			return
		}
		at += i
		t.versionIn(b[max(0, at-100):at], b[at+1:min(len(b), at+30)])
	}
}

// versionIn counts a Kubernetes version with a distribution's suffix. That of a client or of an image
// says where it was built, not where it runs.
func (t *Tally) versionIn(before, version []byte) {
	suffix := version
	for len(suffix) > 0 && (suffix[0] == '.' || '0' <= suffix[0] && suffix[0] <= '9') {
		suffix = suffix[1:]
	}
	if len(suffix) == 0 || suffix[0] != '+' && suffix[0] != '-' {
		return
	}
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	if bytes.HasSuffix(line, []byte(":")) || bytes.HasSuffix(line, []byte("kubectl/")) || bytes.Contains(line, []byte("Client Version")) ||
		bytes.Contains(before, []byte("lientVersion")) {
		return
	}
	for _, p := range All {
		for _, v := range p.Signs.Versions {
			if bytes.HasPrefix(suffix, []byte(v)) {
				t.count(sign{p, versionText, "a version with " + v})
			}
		}
	}
}
