package text

// Options of the text form.
type Options struct {
	Color   bool
	Width   int  // columns; 0 means 80
	Height  int  // rows that the default report aims for; 0 means 24
	Full    bool // show every problem with all of its fields, evidence and steps
	Advice  bool // show findings of status info
	Verbose bool // show every finding, and all of the evidence
}
