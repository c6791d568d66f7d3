package evidence

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// The limits, in percent used, are those of host-disk-full.
const (
	diskFull       = 98       // node_exporter's mixin: critical with under 3% free
	diskLow        = 91       // the kubelet evicts at nodefs.available < 10%; df rounds up
	inodesLow      = 96       // and at nodefs.inodesFree < 5%
	diskHigh       = 86       // and at imagefs.available < 15%
	diskPlenty     = 50 << 30 // bytes that are enough on a disk of any size
	smallRootImage = 4 << 30  // the read-only root of Bottlerocket or Container-Optimized OS is smaller
)

// A dfLayout is what is known about the output of df that is being read.
type dfLayout struct {
	columns []string // of the header; nil without one
	source  string   // a long name, which has a line to itself
}

var (
	// A row of the usual columns needs no header, and so none in English.
	dfRow = lazyregexp.New(`^(?:(\S+)\s+)?(?:([a-z][\w.]*)\s+)?([\d.,]+\w{0,2})\s+[\d.,]+\w{0,2}\s+(-?[\d.,]+\w{0,2})\s+(\d{1,3}) ?%\s+(/.*)$`)
	// These are full by construction.
	imageSource = lazyregexp.New(`^(?:squashfs|iso9660|udf|erofs|composefs|cramfs|snapfuse|fuse\.snapfuse|efivarfs|/dev/sr\d+)$`)
	dataMount   = lazyregexp.New(`^/(?:sysroot|var|var/log|var/snap|var/lib|local|mnt/stateful_partition)$|` +
		`/(?:etcd[\w-]*|kubelet|containerd|containers|docker|rancher|k3s|rke2|k0s)$`)
)

// A filesystem is a row of df.
type filesystem struct {
	source, kind, mount string
	size, free          float64 // bytes; negative if unknown
	space, inodes       int     // percent used; negative if not shown
}

// readDF reads a line of df, with any of -h, -i, -k, -m, -P, -T and --output.
func (h *hostReader) readDF(l *logline.Line, text string) bool {
	if strings.IndexByte(text, '%') < 0 && !strings.HasPrefix(text, "Filesystem ") {
		if h.df.source = ""; h.df.columns != nil && !strings.Contains(text, " ") {
			h.df.source = text
		}
		return false
	}
	if strings.Contains(text, "Mounted on") {
		h.df = dfLayout{columns: strings.Fields(strings.Replace(strings.Clone(text), "Mounted on", "Mounted", 1))}
		return true
	}
	if strings.Contains(text, "Inode") && !strings.Contains(text, "/") { // a translated header
		h.df = dfLayout{columns: []string{"IUse%"}}
		return false
	}
	fs, ok := h.parseFilesystem(text)
	if !ok {
		return false
	}
	text = strings.TrimSpace(h.df.source + " " + text)
	h.df.source = ""
	args, _ := h.arguments("df")
	asked := slices.ContainsFunc(args, func(a string) bool { return strings.HasPrefix(a, "/") && dataMount().MatchString(a) })
	for _, x := range []struct {
		what      string
		used, low int
	}{{"space", fs.space, diskLow}, {"inodes", fs.inodes, inodesLow}} {
		if x.used < 0 {
			continue
		}
		s := h.add(l, interpret.DF, x.what+" "+fs.mount, text)
		plenty := x.what == "space" && fs.free >= diskPlenty
		matters := asked || fs.holdsData()
		switch {
		case plenty || fs.isImage(x.what):
		case matters && x.used >= diskFull:
			s.entry = interpret.DiskFull
		case matters && x.used >= x.low:
			s.entry = interpret.DiskLow
		case matters && x.what == "space" && x.used >= diskHigh, x.used >= x.low && fs.mayHoldData():
			s.entry = interpret.DiskHigh
		}
		if s.entry != "" {
			s.entities = map[string]string{"mount": strings.Clone(clip(fs.mount)), "used": strconv.Itoa(x.used) + "%", "what": x.what}
			s.entities[x.what] = s.entities["mount"]
		}
	}
	return true
}

func (h *hostReader) parseFilesystem(text string) (filesystem, bool) {
	fs := filesystem{source: h.df.source, size: -1, free: -1, space: -1, inodes: -1}
	columns := h.df.columns
	args, typed := h.arguments("df")
	option := func(letter string) bool {
		return slices.ContainsFunc(args, func(a string) bool { return len(a) > 1 && a[0] == '-' && a[1] != '-' && strings.Contains(a, letter) })
	}
	unit := 1024.0 // of a number without a suffix
	if slices.Contains(columns, "1M-blocks") || option("m") {
		unit = 1 << 20
	} else if slices.Contains(columns, "1G-blocks") {
		unit = 1 << 30
	}
	if fields := strings.Fields(text); len(fields) == len(columns) && slices.Contains(columns, "Mounted") {
		for i, value := range fields {
			percent, err := strconv.Atoi(strings.TrimSuffix(value, "%"))
			switch c := columns[i]; {
			case c == "Filesystem":
				fs.source = value
			case c == "Type":
				fs.kind = value
			case c == "Mounted":
				fs.mount = value
			case c == "Size" || strings.HasSuffix(c, "-blocks"):
				fs.size = parseSize(value, unit)
			case c == "Avail" || c == "Available":
				fs.free = parseSize(value, unit)
			case err != nil:
			case c == "Use%" || c == "Capacity":
				fs.space = percent
			case c == "IUse%":
				fs.inodes = percent
			}
		}
		return fs, strings.HasPrefix(fs.mount, "/")
	}
	if !strings.Contains(text, " /") || len(text) > 1000 {
		return fs, false
	}
	m := dfRow().FindStringSubmatch(text)
	if m == nil || m[1] == "" && columns == nil && !typed {
		return fs, false
	}
	if fs.kind, fs.mount = m[2], m[6]; fs.source == "" {
		fs.source = m[1]
	} else {
		fs.kind = cmp.Or(m[2], m[1])
	}
	percent, _ := strconv.Atoi(m[5])
	if slices.Contains(columns, "IUse%") || option("i") || slices.Contains(args, "--inodes") {
		fs.inodes = percent
	} else {
		fs.space, fs.size, fs.free = percent, parseSize(m[3], unit), parseSize(m[4], unit)
	}
	return fs, true
}

// isImage reports whether a file system is read-only, as far as df shows it.
func (fs filesystem) isImage(what string) bool {
	if imageSource().MatchString(fs.source) || imageSource().MatchString(fs.kind) {
		return true
	}
	if strings.HasPrefix(fs.source, "/dev/loop") { // somebody may have made a volume of a file
		return fs.mount == "/" || !fs.holdsData() || strings.HasPrefix(fs.mount, "/snap/")
	}
	verity := slices.Contains([]string{"/dev/root", "/dev/dm-0", "overlay", "rootfs", "none"}, fs.source)
	return fs.mount == "/" && verity && what == "space" && 0 <= fs.size && fs.size < smallRootImage
}

// holdsData reports whether the kubelet, the runtime or etcd writes to a file system by default.
func (fs filesystem) holdsData() bool {
	return fs.mount == "/" || fs.mount == "/run" || dataMount().MatchString(fs.mount) && !strings.Contains(fs.mount, "/pods/")
}

// mayHoldData reports whether it is a local disk that their directories may have been moved to.
func (fs filesystem) mayHoldData() bool {
	return strings.HasPrefix(fs.source, "/dev/") && !slices.ContainsFunc([]string{"/boot", "/usr", "/media", "/var/lib/kubelet/", "/etc/"},
		func(dir string) bool { return strings.HasPrefix(fs.mount, dir) })
}

// parseSize reads "1.5G", "880Mi", "0B" or a number of units, and returns -1 for anything else.
func parseSize(s string, unit float64) float64 {
	number := strings.TrimRight(s, "BiKkMGTPE")
	n, err := strconv.ParseFloat(strings.Replace(number, ",", ".", 1), 64)
	if err != nil || strings.Trim(number, "0123456789.,") != "" {
		return -1
	}
	if suffix := strings.ToUpper(s[len(number):]); suffix != "" {
		unit = float64(uint64(1) << (10 * max(0, strings.IndexByte("BKMGTPE", suffix[0]))))
	}
	return n * unit
}
