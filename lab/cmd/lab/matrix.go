package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// ktriageEnv names the program under test.
const ktriageEnv = "KTRIAGE_BIN"

func matrixCommand(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("matrix", flag.ContinueOnError)
	run := flags.String("run", "", "try only what the regular expression matches")
	out := flags.String("o", "", "write the table to this Markdown file, in place of its section for the same kind of run")
	record := flags.String("record", "", "write each capture and its expectation to this directory; with -from, only the expectation")
	pristine := flags.Bool("pristine", false, "no chronic trouble and no earlier faults; implied by -record and -postmortems")
	captures := flags.String("captures", "", "write a capture of each fault, and of the runs after its repair, to this directory")
	from := flags.String("from", "", "judge the recordings in this folder again, without a lab")
	node := flags.Bool("node", false, "try what ktriage tells on a control-plane node whose API server is down, and nothing else")
	postmortems := flags.Bool("postmortems", false, "run only the faults taken from public incident reports")
	slow := flags.Bool("slow", false, "try also what needs many minutes to show")
	verbose := flags.Bool("v", false, "show every report whole")
	var line string
	kubernetesVar(flags, &line)
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	match, err := regexp.Compile(*run)
	if err != nil {
		return fmt.Errorf("%w: -run: %w", errUsage, err)
	}
	ktriage := os.Getenv(ktriageEnv)
	if ktriage == "" {
		return fmt.Errorf("%s does not name the ktriage to try", ktriageEnv)
	}
	versions, err := build.Find(line)
	if err != nil {
		return err
	}
	if *record != "" {
		*record = recordings(*record, versions, *node)
		if err := os.MkdirAll(*record, 0o755); err != nil {
			return err
		}
	}
	if *captures != "" {
		if err := os.MkdirAll(*captures, 0o755); err != nil {
			return err
		}
	}
	dir, err := matrixDir(ctx)
	if err != nil && *from == "" {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find own program: %w", err)
	}
	var list []faults.Fault
	all := slices.Concat(faults.Shapes(), faults.All(), faults.Pairs())
	if *node {
		all = faults.Node()
	}
	if *postmortems {
		all = faults.Postmortems()
	}
	for _, f := range all {
		if match.MatchString(f.Name) && (*slow || !f.Slow || *from != "") {
			list = append(list, f)
		}
	}
	config := matrix.Config{
		Ktriage: ktriage,
		Base:    cluster.Options{Dir: dir, Kubernetes: line},
		Up: func(ctx context.Context, o cluster.Options) (*cluster.Lab, error) {
			return cluster.Up(ctx, o, []string{self, "supervise"}, os.Stderr)
		},
		Pristine:   *pristine || *record != "" || *postmortems,
		RecordDir:  *record,
		CaptureDir: *captures,
		Progress:   os.Stdout,
		Verbose:    *verbose,
	}
	var results []matrix.Result
	if *from != "" {
		results = matrix.Rejudge(ctx, config, recordings(*from, versions, *node), list)
	} else {
		results = matrix.Run(ctx, config, list)
	}
	if *out != "" {
		if err := writeSection(*out, matrix.Markdown(results, versions, *run)); err != nil {
			return err
		}
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%d of %d were not tried: %w", len(list)-len(results), len(list), err)
	}
	if len(results) == 0 {
		return errors.New("nothing to try: no fault matches")
	}
	fmt.Println(matrix.Summary(results))
	wrong := 0
	for _, r := range results {
		if !r.Right() {
			wrong++
		}
	}
	if wrong > 0 {
		return fmt.Errorf("%d of %d fall short of their expectation", wrong, len(results))
	}
	return nil
}

// recordings is where those of a set of versions are kept below dir: a run on
// another line of Kubernetes, or on a node, leaves the others as they are.
func recordings(dir string, v build.Versions, node bool) string {
	if node {
		dir = filepath.Join(dir, "node")
	}
	if v == build.Default {
		return dir
	}
	return filepath.Join(dir, v.Line())
}

// matrixDir is where the matrix has its labs, one at a time: the folder that is
// set for labs, or one beside the default lab, which stays as it is.
func matrixDir(ctx context.Context) (string, error) {
	dir := os.Getenv(cluster.DirEnv)
	if dir == "" {
		dir = filepath.Join(os.TempDir(), "ktriage-matrix")
	}
	if lab, err := cluster.Open(dir); err == nil {
		if _, err := lab.Supervisor.Status(ctx); err == nil {
			return "", errors.New("a lab runs in " + dir + ": take it down first, or set " + cluster.DirEnv)
		}
	}
	return dir, nil
}

// writeSection replaces or adds one section of a Markdown file, which need not exist.
func writeSection(file, section string) error {
	page, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.WriteFile(file, []byte(matrix.WithSection(string(page), section)), 0o644)
}
