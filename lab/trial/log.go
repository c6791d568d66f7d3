package trial

import (
	"fmt"
	"os"
	"strings"
	"time"
)

// A LabLog begins each line on standard output with the number of its lab and the time.
type LabLog int

func (l LabLog) Write(b []byte) (int, error) {
	var text strings.Builder
	for line := range strings.Lines(string(b)) {
		fmt.Fprintf(&text, "[%d] %s %s", l, time.Now().Format(time.TimeOnly), line)
	}
	_, err := os.Stdout.WriteString(text.String())
	return len(b), err
}
