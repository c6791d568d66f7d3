package live

import (
	"errors"
	"net/http"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// pluginRetry is how long the failure of a credential plugin stands. That is longer than a run, and lets a command such as top recover.
const pluginRetry = time.Minute

// A plugin remembers that the kubeconfig's credential plugin has failed. client-go caches only a success, so it would run a
// failing plugin for every request, and an interactive one would prompt each time.
type plugin struct {
	config *clientcmdapi.ExecConfig
	wrap   transport.WrapperFunc // client-go's, which runs the plugin

	mu       sync.Mutex
	failure  *pluginError
	failedAt time.Time
}

// A pluginError is client-go's error. The plugin has written its own message to standard error.
type pluginError struct{ message, remedy string }

func (e *pluginError) Error() string { return e.message }

// guard replaces client-go's wrapper.
func (p *plugin) guard(rt http.RoundTripper) http.RoundTripper { return &guarded{p, p.wrap(rt)} }

// login gets the credentials, from client-go's cache if they are there.
func (p *plugin) login(req *http.Request) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.failure != nil && time.Since(p.failedAt) < pluginRetry {
		return p.failure
	}
	_, err := p.wrap(noNetwork{}).RoundTrip(&http.Request{URL: req.URL, Header: http.Header{}})
	if errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	p.failure, p.failedAt = &pluginError{err.Error(), remedyForPlugin(p.config)}, time.Now()
	return p.failure
}

type guarded struct {
	plugin *plugin
	next   http.RoundTripper
}

func (g *guarded) RoundTrip(req *http.Request) (*http.Response, error) {
	if err := g.plugin.login(req); err != nil {
		return nil, err
	}
	return g.next.RoundTrip(req)
}

// WrappedRoundTripper lets idle connections be closed.
func (g *guarded) WrappedRoundTripper() http.RoundTripper { return g.next }

// secretSetting matches a flag or a variable whose value may be a secret.
var secretSetting = regexp.MustCompile(`(?i)^(-[\w-]*(secret|passw|token|key)|[\w.]*(secret|passw|token|key)\w*=)`)

// remedyForPlugin has the plugin's command line. It has kubectl run the plugin instead if that line may hold a secret, or if
// there is no POSIX shell.
func remedyForPlugin(c *clientcmdapi.ExecConfig) string {
	var words []string
	for _, v := range c.Env {
		words = append(words, v.Name+"="+v.Value)
	}
	if len(words) > 0 {
		words = slices.Insert(words, 0, "env")
	}
	words = slices.Concat(words, []string{c.Command}, c.Args)
	line := strings.Join(words, " ")
	mayHoldSecret := slices.ContainsFunc(words, secretSetting.MatchString) || redact.Text(line) != line
	if mayHoldSecret || !command.Printable(line) || runtime.GOOS == "windows" {
		return pluginRemedy
	}
	for i, w := range words {
		words[i] = command.Quote(w)
	}
	return "check the credential plugin by running it: " + strings.Join(words, " ") + " >/dev/null" // a success prints the credential
}
