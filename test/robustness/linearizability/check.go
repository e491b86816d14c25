package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// A watcher records all events of one member. Its client resumes the watch after a restart.
type watcher struct {
	sync.Mutex
	events []event
}

type event struct {
	*clientv3.Event
	seen time.Duration
}

func startWatcher(ctx context.Context, etcd *clientv3.Client, began time.Time) *watcher {
	w := &watcher{}
	responses := etcd.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(1), clientv3.WithPrevKV())
	go func() {
		for response := range responses {
			w.Lock()
			for _, received := range response.Events {
				w.events = append(w.events, event{received, time.Since(began)})
			}
			w.Unlock()
		}
	}()
	return w
}

func (w *watcher) eventsUpTo(revision int64) ([]event, error) {
	for range 300 {
		w.Lock()
		events := w.events
		w.Unlock()
		if len(events) > 0 && events[len(events)-1].Kv.ModRevision >= revision {
			return events, nil
		}
		time.Sleep(100 * time.Millisecond)
	}
	return nil, fmt.Errorf("a watch has not reached revision %d", revision)
}

// commonEvents checks that all members sent the same events, and every revision in order. Each event gets the time at
// which it was first seen.
func commonEvents(watchers []*watcher, revision int64) ([]event, error) {
	var common []event
	for _, w := range watchers {
		events, err := w.eventsUpTo(revision)
		if err != nil {
			return nil, err
		}
		if common == nil {
			common = events
		}
		if len(events) != len(common) {
			return nil, fmt.Errorf("one member sent %d events, and another %d", len(common), len(events))
		}
		last := int64(1)
		for index, e := range events {
			if !reflect.DeepEqual(e.Event, common[index].Event) {
				return nil, fmt.Errorf("one member sent %v, and another %v", common[index].Event, e.Event)
			}
			if step := e.Kv.ModRevision - last; step != 0 && step != 1 {
				return nil, fmt.Errorf("revision %d follows %d in a watch", e.Kv.ModRevision, last)
			}
			last = e.Kv.ModRevision
			common[index].seen = min(common[index].seen, e.seen)
		}
	}
	return common, nil
}

// completeHistory fills in the outcomes of writes without a response, and returns their number. Porcupine would
// otherwise try both outcomes of each. The events cannot hide a write, because the model counts revisions.
func completeHistory(clients []*client, events []event) (history []porcupine.Operation, unknown int, err error) {
	byValue := map[string]event{}
	for _, e := range events {
		if _, isRepeated := byValue[string(e.Kv.Value)]; isRepeated && e.Type == clientv3.EventTypePut {
			return nil, 0, fmt.Errorf("a write was applied or sent twice: %v", e.Event)
		}
		byValue[string(e.Kv.Value)] = e
	}
	for _, client := range clients {
		for _, operation := range client.history.Operations() {
			request := operation.Input.(model.EtcdRequest)
			response := operation.Output.(model.MaybeEtcdResponse)
			if request.Type == model.LeaseRevoke && response.Revision == 0 {
				unknown++
				operation.Output = model.MaybeEtcdResponse{Persisted: true}
			} else if response.Error != "" {
				if request.IsRead() {
					continue
				}
				unknown++
				e, wasApplied := byValue[valueOf(request)]
				if !wasApplied {
					continue
				}
				operation.Output = model.MaybeEtcdResponse{Persisted: true, PersistedRevision: e.Kv.ModRevision}
				operation.Return = e.seen.Nanoseconds()
			}
			history = append(history, operation)
		}
	}
	return history, unknown, nil
}

func valueOf(write model.EtcdRequest) string {
	for _, operation := range write.Txn.OperationsOnSuccess {
		if operation.Type == model.PutOperation {
			return operation.Put.Value.Value
		}
	}
	panic("a write has no unique value")
}

func checkHistory(history []porcupine.Operation, directory string) error {
	result, details := porcupine.CheckOperationsVerbose(model.NonDeterministicModel, history, 5*time.Minute)
	switch result {
	case porcupine.Ok:
		return nil
	case porcupine.Illegal:
		err := porcupine.VisualizePath(model.NonDeterministicModel, details, filepath.Join(directory, "history.html"))
		return errors.Join(errors.New("the history is not linearizable"), err)
	default:
		return errors.New("Porcupine timed out")
	}
}
