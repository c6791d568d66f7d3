package term

import "testing"

func TestPage(t *testing.T) {
	const in = "# id\none\ntwo three four [five](http://x)\n\n1. alpha beta\n   gamma delta\n\n    kubectl get pods -A -o wide\n"
	const want = "# id\none two three\nfour five\n<http://x>\n\n1. alpha beta\n   gamma delta\n\n    kubectl get pods -A -o wide\n"
	if got := Page(in, 16, false); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
