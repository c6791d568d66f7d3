package evidence

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A DatabaseReader summarises an etcd database. It gets what File.Open returned,
// because it may have to lock and map the file.
type DatabaseReader interface {
	ReadDatabase(context.Context, io.Reader) (etcdfile.Summary, error)
}

func (e *Evidence) readDatabase(ctx context.Context, reader DatabaseReader, in *input) error {
	if reader == nil {
		return errors.New("it is a database, not text")
	}
	var r io.Reader = in.in
	if in.again != nil {
		file, err := in.again()
		if err != nil {
			return err
		}
		defer file.Close()
		r = file
	}
	s, err := reader.ReadDatabase(ctx, r)
	if err != nil {
		e.Incomplete = e.Incomplete || ctx.Err() != nil
		return err
	}
	all := e.offline.Databases
	s.Name = in.name
	if slices.ContainsFunc(all, func(o etcdfile.Summary) bool { return o.Name == s.Name }) {
		s.Name += fmt.Sprintf("#%d", len(all)+1)
	}
	e.offline.Databases = append(all, s)
	return nil
}

// OnlyDatabases returns the etcd snapshots and database files of the input, if it has nothing else and all were read. Otherwise it returns nil.
func (e *Evidence) OnlyDatabases() []etcdfile.Summary {
	if len(e.offline.Databases) < len(e.Read) || len(e.Left) > 0 {
		return nil
	}
	return e.offline.Databases
}

// withOffline adds the fields of offline.Files to a reply to offline.URL.
func (e *Evidence) withOffline(r *collectors.Reply) (*collectors.Reply, *collectors.Gap) {
	defer r.Body.Close()
	var fields map[string]json.RawMessage
	own, err := json.Marshal(e.offline)
	if err := errors.Join(err, json.NewDecoder(r.Body).Decode(&fields), json.Unmarshal(own, &fields)); err != nil {
		return nil, collectors.AsGap(err, collectors.Malformed)
	}
	body, _ := json.Marshal(fields) // they were just parsed
	merged := *r
	merged.Body = io.NopCloser(bytes.NewReader(body))
	return &merged, nil
}
