package cli

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xhit/go-str2duration/v2"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// budgetValue is the flag --budget: requests=200,bytes=50Mi,seconds=20.
type budgetValue struct {
	text string
	to   *live.Budget
}

func (v *budgetValue) String() string { return v.text }
func (v *budgetValue) Type() string   { return "bounds" }

func (v *budgetValue) Set(s string) error {
	var b live.Budget
	seen := map[string]bool{}
	for _, part := range strings.Split(s, ",") {
		name, value, ok := strings.Cut(strings.TrimSpace(part), "=")
		if !ok || value == "" {
			return fmt.Errorf("%q is not of the form requests=200,bytes=50Mi,seconds=20", part)
		}
		if seen[name] {
			return fmt.Errorf("%s is given twice", name)
		}
		seen[name] = true
		switch name {
		case "requests":
			n, err := strconv.Atoi(value)
			if err != nil || n < 1 {
				return fmt.Errorf("requests=%s: want a whole number above 0", value)
			}
			b.Requests = n
		case "bytes":
			q, err := resource.ParseQuantity(strings.TrimSuffix(value, "B"))
			if err != nil || q.Value() < 1 {
				return fmt.Errorf("bytes=%s: want a size such as 50Mi", value)
			}
			b.Bytes = q.Value()
		case "seconds":
			d, err := time.ParseDuration(value)
			if n, whole := strconv.Atoi(value); whole == nil {
				d, err = time.Duration(n)*time.Second, nil
			}
			if err != nil || d <= 0 {
				return fmt.Errorf("seconds=%s: want a number such as 20, or 1m", value)
			}
			b.Time = d
		default:
			return fmt.Errorf("%q is not among requests, bytes, seconds", name)
		}
	}
	v.text, *v.to = s, b
	return nil
}

// A timeValue is a flag that takes a time as logs print it. Without a zone it is UTC.
type timeValue struct{ *time.Time }

func (v timeValue) Type() string { return "time" }

func (v timeValue) String() string {
	if v.IsZero() {
		return ""
	}
	return v.Format(time.RFC3339)
}

func (v timeValue) Set(s string) error {
	for _, layout := range []string{
		time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", "2006-01-02T15:04Z07:00", "2006-01-02T15:04", time.DateOnly,
	} {
		if t, err := time.Parse(layout, strings.Replace(s, " ", "T", 1)); err == nil {
			*v.Time = t.UTC()
			return nil
		}
	}
	return errors.New(`want a date and time, such as 2026-01-02T15:04:05Z or "2026-01-02 15:04" (UTC)`)
}

// A sinceValue is a timeValue that also takes a duration: "90m", "2d", "-1h" or "1h ago".
type sinceValue struct {
	timeValue
	last *time.Duration
}

func (v sinceValue) Set(s string) error {
	*v.Time, *v.last = time.Time{}, 0
	length := strings.TrimSuffix(strings.TrimPrefix(s, "-"), " ago")
	d, err := str2duration.ParseDuration(length)
	if err == nil && d > 0 {
		*v.last = d
	} else if err := v.timeValue.Set(s); err != nil {
		return fmt.Errorf("%w, or a duration such as 1h", err)
	}
	return nil
}

// etcdVia is the value of --etcd-via.
type etcdVia struct{ exec *bool }

func (etcdVia) Type() string { return "string" }

func (v etcdVia) String() string {
	if *v.exec {
		return "exec"
	}
	return "direct"
}

func (v etcdVia) Set(s string) error {
	if s != "direct" && s != "exec" {
		return errors.New("must be direct or exec")
	}
	*v.exec = s == "exec"
	return nil
}

// distributionValue is the value of --distribution.
type distributionValue struct{ name *string }

func (distributionValue) Type() string     { return "string" }
func (v distributionValue) String() string { return *v.name }

func (v distributionValue) Set(s string) error {
	if s = strings.ToLower(s); s != "" && !slices.Contains(distro.Names(), s) {
		return errors.New("must be one of " + strings.Join(distro.Names(), ", "))
	}
	*v.name = s
	return nil
}

type refusing struct{}

func (refusing) String() string { return "" }

func (refusing) Type() string { return "string" }

func (refusing) Set(string) error { return credentialError{} }

type credentialError struct{}

func (credentialError) Error() string {
	return "a token on the command line is visible in the process list; keep it in a kubeconfig"
}
