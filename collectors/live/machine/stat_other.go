//go:build !linux

package machine

import (
	"io/fs"
	"time"
)

func changeTime(info fs.FileInfo) time.Time { return info.ModTime() }

func deviceOf(fs.FileInfo) uint64 { return 0 }

func sizeOnDisk(info fs.FileInfo) int64 { return info.Size() }

func ownerOf(fs.FileInfo) uint32 { return 0 }
