// Package text writes a report for a person at a terminal.
//
// Text is wrapped to the terminal's width, between 60 and 120 columns, or to 80 columns in a pipe. Commands are never
// wrapped. The default report aims for the terminal's height, or 24 rows in a pipe. To fit, it leaves out supporting
// detail, but never a problem, a caveat or a step of the first problem.
package text
