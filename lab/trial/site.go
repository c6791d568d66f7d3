package trial

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// ownerFile marks a lab as a runner's. While the lab is kept for a later run, the file holds its purpose.
const ownerFile = "runner"

// A Site is a directory in which one grader creates kubeadm labs, one after another. Other runs are locked out.
type Site struct {
	Dir string
	Log io.Writer
	// Reserved says that only runners use the directory, so any lab there may be replaced.
	// Otherwise a lab without [ownerFile] is somebody's own, and is never touched.
	Reserved bool

	lock *os.File
}

// Pool returns the sites of that many labs. A single one is in the default directory.
func Pool(labs int) []*Site {
	if labs == 1 {
		return []*Site{{Dir: kubeadm.DefaultDir(), Log: LabLog(1)}}
	}
	return NumberedSites(labs)
}

// NumberedSites returns sites with the suffixes -1, -2 and so on after the default directory.
func NumberedSites(labs int) []*Site {
	var sites []*Site
	for number := 1; number <= labs; number++ {
		sites = append(sites, &Site{Dir: fmt.Sprint(kubeadm.DefaultDir(), "-", number), Log: LabLog(number)})
	}
	return sites
}

// ReservedSite returns the site that has this suffix after the default directory.
func ReservedSite(suffix string) *Site {
	return &Site{Dir: kubeadm.DefaultDir() + "-" + suffix, Log: LabLog(1), Reserved: true}
}

// Lock keeps other runs from the site until it is closed.
func (s *Site) Lock() (err error) {
	if s.lock != nil {
		return nil
	}
	if s.lock, err = kubeadm.Lock(s.Dir); err != nil {
		return fmt.Errorf("%w: %w", ErrNoLab, err)
	}
	return nil
}

// Up creates a lab, in the place of one that a runner has made.
func (s *Site) Up(ctx context.Context, o kubeadm.Options) (*kubeadm.Lab, error) {
	if err := s.Lock(); err != nil {
		return nil, err
	}
	if err := s.Down(ctx); err != nil {
		return nil, err
	}
	if _, err := os.Lstat(s.Dir); err == nil {
		return nil, fmt.Errorf("%w: %s exists: run lab kubeadm down, or set %s to a new directory", ErrNoLab, s.Dir, kubeadm.DirEnv)
	}
	lab, err := kubeadm.Up(ctx, s.Dir, o, s.Log)
	if err != nil {
		if downErr := kubeadm.Down(ctx, s.Dir); downErr != nil {
			fmt.Fprintf(s.Log, "remove the unfinished lab: %v\n", downErr)
		}
		return nil, err
	}
	return lab, os.WriteFile(s.ownerFile(), nil, 0o644)
}

// Down removes the lab, if a runner has made it and this run holds the site.
func (s *Site) Down(ctx context.Context) error {
	_, unmarked := os.Stat(s.ownerFile())
	isOurs := s.Reserved || unmarked == nil
	if s.lock == nil || !isOurs {
		return nil
	}
	return kubeadm.Down(ctx, s.Dir)
}

// Close removes the lab and frees the site.
func (s *Site) Close(ctx context.Context) error {
	defer s.unlock()
	return s.Down(ctx)
}

// Keep frees the site, and leaves its lab to a later run with the same purpose.
func (s *Site) Keep(purpose string) error {
	defer s.unlock()
	return os.WriteFile(s.ownerFile(), []byte(purpose), 0o644)
}

// TakeOver returns the lab that was kept for a purpose, or nil if no such lab runs.
func (s *Site) TakeOver(ctx context.Context, purpose string) (*kubeadm.Lab, error) {
	if err := s.Lock(); err != nil {
		return nil, err
	}
	kept, err := os.ReadFile(s.ownerFile())
	if err != nil || string(kept) != purpose {
		return nil, nil
	}
	lab, err := kubeadm.Open(s.Dir)
	if err != nil || lab.Nodes[0].Run(ctx, "true") != nil {
		return nil, nil
	}
	return lab, os.WriteFile(s.ownerFile(), nil, 0o644)
}

func (s *Site) ownerFile() string { return filepath.Join(s.Dir, ownerFile) }

func (s *Site) unlock() {
	if s.lock != nil {
		s.lock.Close()
		s.lock = nil
	}
}
