// SPDX-License-Identifier: Apache-2.0

// The kinds of work. tools/cli/bench/coordination.cpp has the same ones for our own client.

package main

import (
	"fmt"
	"math/rand"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

const (
	keyPrefix    = "/bench/k"
	pageKeys     = 500
	leaseSeconds = 60
	idleSeconds  = 5 // the default timeout of our own sessions
)

// Each prepares the cluster, and returns the loops to measure.
var works = map[string]func([]*clientv3.Client) []operation{
	"fill": fill, "watch": watch, "idle": idle,
	"write": inLoops(write), "read": inLoops(read), "lock": inLoops(lock), "renew": inLoops(renew),
	"txn": inLoops(txn), "list": inLoops(list(0)), "pages": inLoops(list(pageKeys)),
}

// Of idle clients.
var lostSessions int64

type loopMaker func(client *clientv3.Client, number int) operation

func inLoops(makeLoop loopMaker) func([]*clientv3.Client) []operation {
	return func(clients []*clientv3.Client) []operation {
		loops := make([]operation, *outstanding)
		forEach(len(loops), func(i int) { loops[i] = makeLoop(clients[i%len(clients)], i) })
		return loops
	}
}

func keyOf(number int) string { return fmt.Sprintf("%s%08d", keyPrefix, number) }

// ownName is a name that no earlier run has used.
func ownName(name interface{}) string { return fmt.Sprintf("/run/%d/%v", os.Getpid(), name) }

func newValue() string { return strings.Repeat("v", *valueBytes) }

func expect(holds bool, otherwise string) {
	if !holds {
		check(fmt.Errorf("%s", otherwise))
	}
}

func fill(clients []*clientv3.Client) []operation {
	const perTxn = 100
	value := newValue()
	forEach((*keys+perTxn-1)/perTxn, func(i int) {
		var puts []clientv3.Op
		for number := i * perTxn; number < (i+1)*perTxn && number < *keys; number++ {
			puts = append(puts, clientv3.OpPut(keyOf(number), value))
		}
		_, err := clients[i%len(clients)].Txn(background).Then(puts...).Commit()
		check(err)
	})
	return nil
}

func write(client *clientv3.Client, _ int) operation {
	value := newValue()
	return func() {
		_, err := client.Put(background, keyOf(rand.Intn(*keys)), value)
		check(err)
	}
}

func read(client *clientv3.Client, _ int) operation {
	return func() {
		found, err := client.Get(background, keyOf(rand.Intn(*keys)))
		check(err)
		expect(found.Count == 1, "a key is missing: run --op fill first")
	}
}

// All loops contend for one lock, and release it at once.
func lock(client *clientv3.Client, _ int) operation {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(leaseSeconds))
	check(err)
	mutex := concurrency.NewMutex(session, ownName("lock"))
	return func() {
		check(mutex.Lock(background))
		check(mutex.Unlock(background))
	}
}

func renew(client *clientv3.Client, _ int) operation {
	lease, err := client.Grant(background, leaseSeconds)
	check(err)
	return func() {
		_, err := client.KeepAliveOnce(background, lease.ID)
		check(err)
	}
}

// Each loop writes its own key, if that is unchanged since its last write.
func txn(client *clientv3.Client, number int) operation {
	key, value, revision := ownName(number), newValue(), int64(0)
	return func() {
		unchanged := clientv3.Compare(clientv3.ModRevision(key), "=", revision)
		done, err := client.Txn(background).If(unchanged).Then(clientv3.OpPut(key, value)).Commit()
		check(err)
		expect(done.Succeeded, "a guard did not hold")
		revision = done.Header.Revision
	}
}

// One operation reads all keys at one revision, in pages of that many. 0: in one call.
func list(limit int64) loopMaker {
	end := clientv3.WithRange(clientv3.GetPrefixRangeEnd(keyPrefix))
	return func(client *clientv3.Client, _ int) operation {
		return func() {
			count, revision := 0, int64(0)
			for from := keyPrefix; from != ""; {
				page, err := client.Get(background, from, end, clientv3.WithLimit(limit), clientv3.WithRev(revision))
				check(err)
				if revision == 0 {
					revision = page.Header.Revision
				}
				count, from = count+len(page.Kvs), ""
				if page.More {
					from = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
				}
			}
			expect(count == *keys, "the list has another number of keys: run --op fill first")
		}
	}
}

// One operation writes a key, and waits until all its watchers have the event.
func watch(clients []*clientv3.Client) []operation {
	key, value := ownName("watched"), newValue()
	var unheard sync.WaitGroup
	forEach(*outstanding, func(i int) {
		responses := clients[i%len(clients)].Watch(background, key, clientv3.WithCreatedNotify())
		created := <-responses
		check(created.Err())
		go func() {
			for response := range responses {
				check(response.Err())
				unheard.Add(-len(response.Events))
			}
		}()
	})
	return []operation{func() {
		unheard.Add(*outstanding)
		_, err := clients[0].Put(background, key, value)
		check(err)
		unheard.Wait()
	}}
}

// Each client keeps a session, and holds a lock of its own. So many may overload the servers:
// a client that does not get its lock in time counts as one that has lost it.
func idle(clients []*clientv3.Client) []operation {
	deadline := time.Now().Add(30 * time.Second)
	forEach(len(clients), func(i int) {
		if time.Now().After(deadline) || !holdLock(clients[i], ownName(i)) {
			atomic.AddInt64(&lostSessions, 1)
		}
	})
	return nil
}

func holdLock(client *clientv3.Client, name string) bool {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(idleSeconds))
	if err != nil || concurrency.NewMutex(session, name).Lock(background) != nil {
		return false
	}
	go func() {
		<-session.Done()
		atomic.AddInt64(&lostSessions, 1)
	}()
	return true
}
