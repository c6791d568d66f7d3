package etcd

import (
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// memberRef names a member as the subject of a sentence.
func memberRef(m collectors.Target) condition.Ref { return subject.Of(m, condition.Entity{}) }
