package cri

import (
	"context"
	"errors"
	"fmt"
)

// WorkingSet returns the bytes of memory that a running container uses.
func (c Conn) WorkingSet(ctx context.Context, id string) (uint64, error) {
	b, err := c.Call(ctx, "ContainerStats", request(id, 0))
	used := message(b).One(1).One(3).One(2).Number(1) // stats.memory.working_set_bytes.value
	if err == nil && used == 0 {
		err = errors.New("no memory statistics")
	}
	return used, err
}

// ImageUsage returns a directory on the file system that holds the images, and the bytes that they take.
func (c Conn) ImageUsage(ctx context.Context) (dir string, size uint64, _ error) {
	var b []byte
	if err := c.Invoke(ctx, "/runtime.v1.ImageService/ImageFsInfo", []byte(nil), &b); err != nil {
		return "", 0, fmt.Errorf("ImageFsInfo: %w", err)
	}
	usage := message(b).One(1)        // image_filesystems
	dir = string(usage.One(2).One(1)) // fs_id.mountpoint
	if dir == "" {
		return "", 0, errors.New("no image file system")
	}
	return dir, usage.One(3).Number(1), nil // used_bytes.value
}
