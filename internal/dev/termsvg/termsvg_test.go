package termsvg

import (
	"encoding/xml"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRenderKeepsColumnsAndColours(t *testing.T) {
	svg, err := Render("a <b", "\x1b[31;1mCRITICAL\x1b[0;22m  p99 < 1s   ██\n")
	if err != nil {
		t.Fatal(err)
	}
	type text struct {
		X      int    `xml:"x,attr"`
		Y      int    `xml:"y,attr"`
		Length int    `xml:"textLength,attr"`
		Fill   string `xml:"fill,attr"`
		Weight string `xml:"font-weight,attr"`
		Words  string `xml:",chardata"`
	}
	var got struct {
		Texts []text `xml:"g>text"`
	}
	if err := xml.Unmarshal(svg, &got); err != nil {
		t.Fatal(err)
	}
	want := []text{
		{X: 20, Y: 35, Length: 9, Words: "$"},
		{X: 38, Y: 35, Length: 36, Words: "a <b"},
		{X: 20, Y: 56, Length: 72, Fill: colours["31"], Weight: "bold", Words: "CRITICAL"},
		{X: 110, Y: 56, Length: 72, Words: "p99 < 1s"},
		{X: 209, Y: 56, Length: 18, Words: "██"},
	}
	if diff := cmp.Diff(want, got.Texts); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRenderRejectsUnknownEscapes(t *testing.T) {
	for _, output := range []string{"\x1b[7mreversed", "\x1b[Kerased"} {
		if _, err := Render("a", output); err == nil {
			t.Errorf("%q: got no error", output)
		}
	}
}
