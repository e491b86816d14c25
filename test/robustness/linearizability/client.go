package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

const (
	prefix         = "/keys/"
	keyCount       = 5
	requestTimeout = 500 * time.Millisecond
	// Leases must outlive the round, because the model has no expiry.
	leaseSeconds = 24 * 3600
)

// A client sends one request at a time to one member. Every write except a revocation puts a unique value, so the
// watchers show whether a write without a response was applied.
type client struct {
	etcd    *clientv3.Client
	ids     identity.Provider
	began   time.Time
	random  *rand.Rand
	history *model.AppendableHistory
	// The last revision of each key that the client has read.
	revisions map[string]int64
	lease     clientv3.LeaseID
}

func newClient(etcd *clientv3.Client, ids identity.Provider, began time.Time, seed int64) *client {
	return &client{
		etcd:      etcd,
		ids:       ids,
		began:     began,
		random:    rand.New(rand.NewSource(seed)),
		history:   model.NewAppendableHistory(ids),
		revisions: map[string]int64{},
	}
}

func (c *client) now() time.Duration {
	return time.Since(c.began)
}

func (c *client) run(ctx context.Context) {
	for ctx.Err() == nil {
		c.send()
		time.Sleep(time.Duration(1+c.random.Intn(30)) * time.Millisecond)
	}
}

func (c *client) send() {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	key := fmt.Sprint(prefix, c.random.Intn(keyCount))
	value := fmt.Sprint(c.ids.NewRequestID())
	isUnchanged := []clientv3.Cmp{clientv3.Compare(clientv3.ModRevision(key), "=", c.revisions[key])}
	get := clientv3.OpGet(key)
	start := c.now()
	switch choice := c.random.Intn(100); {
	case choice < 25:
		c.read(ctx, key, "", 0)
	case choice < 45:
		c.read(ctx, prefix, clientv3.GetPrefixRangeEnd(prefix), int64(c.random.Intn(keyCount)))
	case choice < 55:
		c.transact(ctx, isUnchanged, []clientv3.Op{get}, []clientv3.Op{get})
	case choice < 65:
		response, err := c.etcd.Put(ctx, key, value)
		c.history.AppendPut(key, value, start, c.now(), response, err)
	case choice < 85:
		c.transact(ctx, isUnchanged, []clientv3.Op{clientv3.OpPut(key, value), get}, []clientv3.Op{get})
	case choice < 92:
		c.transact(ctx, nil, []clientv3.Op{clientv3.OpDelete(key), clientv3.OpPut(prefix+"deleted", value)}, nil)
	case c.lease == 0:
		if response, err := c.etcd.Grant(ctx, leaseSeconds); err == nil {
			c.history.AppendLeaseGrant(start, c.now(), response, nil)
			c.lease = response.ID
		}
	case choice < 97:
		response, err := c.etcd.Put(ctx, key, value, clientv3.WithLease(c.lease))
		c.history.AppendPutWithLease(key, value, int64(c.lease), start, c.now(), response, err)
	default:
		c.revoke()
	}
}

func (c *client) read(ctx context.Context, key, end string, limit int64) {
	options := []clientv3.OpOption{clientv3.WithRange(end), clientv3.WithLimit(limit)}
	if *staleReads {
		options = append(options, clientv3.WithSerializable())
	}
	start := c.now()
	response, err := c.etcd.Get(ctx, key, options...)
	if err != nil {
		return
	}
	c.history.AppendRange(key, end, 0, limit, start, c.now(), response, nil)
	delete(c.revisions, key)
	for _, pair := range response.Kvs {
		c.revisions[string(pair.Key)] = pair.ModRevision
	}
}

func (c *client) transact(ctx context.Context, conditions []clientv3.Cmp, onSuccess, onFailure []clientv3.Op) {
	start := c.now()
	response, err := c.etcd.Txn(ctx).If(conditions...).Then(onSuccess...).Else(onFailure...).Commit()
	c.history.AppendTxn(conditions, onSuccess, onFailure, start, c.now(), response, err)
}

// revoke retries until the lease is gone, and records the attempts as one operation. If an attempt without a response
// has revoked it, the response has no revision.
func (c *client) revoke() {
	start := c.now()
	for attempt := 1; ; attempt++ {
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		response, err := c.etcd.Revoke(ctx, c.lease)
		cancel()
		if err == nil || errors.Is(err, rpctypes.ErrLeaseNotFound) {
			c.history.AppendLeaseRevoke(int64(c.lease), start, c.now(), response, nil)
			c.lease = 0
			return
		}
		if attempt == 200 {
			must(response, fmt.Errorf("cannot revoke a lease: %w", err))
		}
		time.Sleep(100 * time.Millisecond)
	}
}
