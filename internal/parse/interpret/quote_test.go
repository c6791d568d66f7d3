package interpret

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

func TestSentence(t *testing.T) {
	for text, want := range map[string]string{
		header + `"Failed" err="plugin type=\"a\" name=\"b\" failed: c" pod="d/e"`:                            `Failed: plugin type="a" name="b" failed: c`,
		header + `"Failed" pods=["a", "b"] err="c"`:                                                           "Failed: c",
		header + `"Failed" err="cut off by a pag>`:                                                            "Failed: cut off by a pag>",
		header + `"Failed" err=< first second > family="IPv6"`:                                                "Failed: first second",
		header + `"Observed a panic" panic="nil map" stacktrace=< goroutine 1 >`:                              "Observed a panic: nil map",
		header + `"a" is not valid for "b" here`:                                                              `"a" is not valid for "b" here`,
		`time="2026-01-02T03:04:05Z" level=fatal msg="cut off>`:                                               "cut off>",
		`rver" err="no route" node="a"`:                                                                       "no route",
		`response: {"kind":"Status","message":"no \"a\"","code":500}`:                                         `response: no "a"`,
		`rejected: {"a":"b"}`:                                                                                 `rejected: {"a":"b"}`,
		`{"level":"warn","ts":"2026-01-02T03:04:05Z","msg":"failed","to":"{"a"}","error":"Get "b": c","n":1}`: `failed: Get "b": c`,
		`"error": "timed out"}`:                                                                               "timed out",
	} {
		l := logline.Parse(text)
		if got := Sentence(&l); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestTheQuoteKeepsTheDecidingClauseAndTheInnermostError(t *testing.T) {
	const deciding, innermost = "no space left on device", "the frobnicator is jammed"
	for n := range 60 {
		for _, separator := range []string{" ", ", ", ": ", "; "} {
			var filler string
			for i := range 2 * n {
				filler += "word" + strings.Repeat("s", i%3) + separator
			}
			for _, text := range []string{
				header + filler + deciding + separator + filler + "at last: " + innermost,
				header + `"Failed" detail="` + filler + deciding + separator + filler + "at last: " + innermost + `" pod="a"`,
			} {
				r, _ := Message("", text)
				if !strings.Contains(r.Quote, deciding) || !strings.HasSuffix(r.Quote, innermost) || len(r.Quote) > maxQuote {
					t.Fatalf("%s\ngot %s", text, r.Quote)
				}
			}
			text := header + `failed calling webhook "a.example": ` + filler + "at last: " + innermost
			if r, _ := Message("", text); !strings.Contains(r.Diagnosis, "a.example") || !strings.HasSuffix(r.Quote, innermost) {
				t.Fatalf("%s\ngot %s", text, r.Headline())
			}
		}
	}
}

func TestOfTwoEqualErrorsTheInnerOneDecides(t *testing.T) {
	outer, inner := &Entry{Kind: Error, Rank: 40}, &Entry{Kind: Error, Rank: 40}
	for text, want := range map[string]*Entry{"one failed: two failed": inner, "one failed; hint: two failed": outer, "two failed: one failed": outer} {
		ms := []Match{{Entry: outer, matched: "one failed"}, {Entry: inner, matched: "two failed"}}
		if byDepth(ms, text); ms[0].Entry != want {
			t.Errorf("%s: %q decides", text, ms[0].matched)
		}
	}
}

func TestALongClauseIsQuotedWhole(t *testing.T) {
	clause := "no space left on device while writing /var/lib/" + strings.Repeat("directory/", 25) + "file"
	if r, _ := Message("", header+clause); r.Quote != clause {
		t.Errorf("got %q, want %q", r.Quote, clause)
	}
}

func TestTheQuoteOfAHealthCheckHasOnlyItsFailures(t *testing.T) {
	passed := strings.Repeat(`[+]poststarthook/start-informers ok\n`, 30)
	r, _ := Message("", header+passed+`[-]etcd failed: reason withheld\n`+passed+"readyz check failed")
	if want := "[-]etcd failed: reason withheld readyz check failed"; r.Quote != want {
		t.Errorf("got %q, want %q", r.Quote, want)
	}
}
