package machine

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestCgroupLimits(t *testing.T) {
	io := &host.IOLimit{Device: "8:0", WriteIOPS: 20, Writes: 7, Written: 4096}
	for name, tt := range map[string]struct {
		files map[string]string
		want  host.Limits
	}{
		"v2": {map[string]string{
			"g/io.max": "8:0 rbps=max wbps=max riops=max wiops=20\n", "g/io.stat": "8:16 wbytes=9 wios=90\n8:0 rbytes=1 wbytes=4096 rios=1 wios=7\n",
			"g/memory.max": "max\n", "g/memory.high": "1024\n", "g/memory.current": "1000\n",
			"g/memory.events": "low 0\nhigh 5\nmax 1\n", "g/memory.stat": "pgfault 9\npgmajfault 3\n",
		}, host.Limits{IO: io, Memory: &host.MemoryLimit{File: "memory.high", Limit: 1024, Used: 1000, Hits: 6, MajorFaults: 3}}},
		"v1": {map[string]string{
			"blkio/g/blkio.throttle.write_iops_device": "8:0 20\n", "blkio/g/blkio.throttle.io_serviced_recursive": "8:0 Read 1\n8:0 Write 7\nTotal 8\n",
			"blkio/g/blkio.throttle.io_service_bytes_recursive": "8:0 Write 4096\n", "memory/g/memory.limit_in_bytes": "9223372036854771712\n",
		}, host.Limits{IO: io}},
		"none": {map[string]string{"g/io.max": "", "g/memory.max": "max\n"}, host.Limits{}},
	} {
		c := cgroupFiles{t.TempDir(), "/g"}
		for file, content := range tt.files {
			file = filepath.Join(c.root, file)
			if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(content), 0o644)); err != nil {
				t.Fatal(err)
			}
		}
		if got := (host.Limits{Memory: c.memoryLimit(), IO: c.ioLimit()}); !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%s: got %+v and %+v", name, got.Memory, got.IO)
		}
	}
}
