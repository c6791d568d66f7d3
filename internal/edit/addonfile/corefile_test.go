package addonfile

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/coredns/caddy/caddyfile"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
	"github.com/ktriage/ktriage/internal/edit"
)

const quoted = `.:53 {
    log . "{remote} } #1 \" {"
    template IN A example {
        answer "{{ .Name }} 60 IN TXT }"
        additional "two
        lines {"
    }
    rewrite name regex a{1 b
    health { lameduck 5s }
    cache {$TTL} # {
}
`

var corefiles = []string{corefile, quoted, strings.ReplaceAll(quoted, "\n", "\r\n"), ".:53\n{\n    loop#x\n    errors\n}\n"}

func FuzzTokensAreThoseOfCoreDNS(f *testing.F) {
	fuzzseed.Add(f)
	for _, text := range append(corefiles, "\ufeffa#b c", `a "" "b"c "d\\" "e\`, "a\rb #c\r\nd") {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if !utf8.ValidString(text) {
			t.Skip("a ConfigMap's data is UTF-8")
		}
		type word struct {
			text string
			line int
		}
		var got, want []word
		for _, x := range tokenize(text) {
			got = append(got, word{x.text, x.firstLine + 1})
		}
		for d := caddyfile.NewDispenser("Corefile", strings.NewReader(text)); d.Next(); {
			want = append(want, word{d.Val(), d.Line()})
		}
		if len(got) == len(want)+1 && got[len(want)].text == "" { // CoreDNS drops a quote that ends the file
			got = got[:len(want)]
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestPluginsAreThoseOfCoreDNS(t *testing.T) {
	for _, text := range corefiles {
		blocks, err := caddyfile.Parse("Corefile", strings.NewReader(text), nil)
		if err != nil {
			t.Fatal(err)
		}
		want := slices.Sorted(maps.Keys(blocks[len(blocks)-1].Tokens))
		c, err := ParseCorefile(text)
		var got []string
		for _, p := range c.Plugins {
			got = append(got, p.Name)
		}
		slices.Sort(got)
		if got = slices.Compact(got); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: got %v and the error %v, want %v", text, got, err, want)
		}
	}
}

func TestEditsRespectQuotes(t *testing.T) {
	template := quoted[strings.Index(quoted, "    template"):strings.Index(quoted, "    rewrite")]
	for _, tt := range []struct {
		change   edit.Change
		from, to string
	}{
		{edit.Change{Op: edit.RemovePlugin, Name: "template"}, template, ""},
		{edit.Change{Op: edit.SetPlugin, Name: "log"}, ` . "{remote} } #1 \" {"`, ""},
		{edit.Change{Op: edit.SetPlugin, Name: "health", Value: ":8081"}, "health {", "health :8081 {"},
		{edit.Change{Op: edit.AddPlugin, Name: "ready"}, "# {\n", "# {\n    ready\n"},
	} {
		got, err := changeCorefile(quoted, tt.change)
		if want := strings.Replace(quoted, tt.from, tt.to, 1); err != nil || got != want {
			t.Errorf("%v: got the error %v and\n%s\nwant\n%s", tt.change, err, got, want)
		}
	}
}

func TestArgumentsKeepTheirQuotesAndVariables(t *testing.T) {
	c, _ := ParseCorefile(quoted)
	for name, want := range map[string]string{"log": `. "{remote} } #1 \" {"`, "cache": "{$TTL}", "health": ""} {
		if p, _ := c.Plugin(name); p.Args != want {
			t.Errorf("%s has the arguments %q, want %q", name, p.Args, want)
		}
	}
	if p, _ := c.Plugin("health"); !strings.Contains(c.Options(p), "lameduck 5s") {
		t.Errorf("health has the options %q, want those on its first line", c.Options(p))
	}
}
