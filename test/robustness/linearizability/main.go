// Checks the histories of three etcd members under faults, with Porcupine and etcd's own model. See README.md.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"sync"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/identity"
)

const clientsPerMember = 2

var (
	firstSeed  = flag.Int64("seed", time.Now().Unix(), "seed of the first round")
	rounds     = flag.Int64("rounds", 3, "number of clusters to test")
	faultCount = flag.Int("faults", 12, "number of faults in a round")
	staleReads = flag.Bool("stale-reads", false, "read without consulting the leader, which must fail the check")
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	flag.Parse()
	command := flag.Args()
	if len(command) == 0 {
		command = []string{"node", "../../../dist/coxswain.cjs", "etcd"}
	}
	for seed := *firstSeed; seed < *firstSeed+*rounds; seed++ {
		directory := must(os.MkdirTemp("", "linearizability"))
		if err := runRound(command, directory, seed); err != nil {
			log.Fatalf("seed %d: %v; see %s", seed, err, directory)
		}
		os.RemoveAll(directory)
	}
}

func runRound(command []string, directory string, seed int64) error {
	random := rand.New(rand.NewSource(seed))
	cluster := startCluster(command, directory)
	defer cluster.stop()
	if _, err := cluster.revision(); err != nil {
		return err
	}

	began := time.Now()
	watching, stopWatching := context.WithCancel(context.Background())
	defer stopWatching()
	running, stopRunning := context.WithCancel(watching)
	defer stopRunning()
	ids := identity.NewIDProvider()
	var watchers []*watcher
	var clients []*client
	var group sync.WaitGroup
	for _, member := range cluster.members {
		watchers = append(watchers, startWatcher(watching, member.client, began))
		for range clientsPerMember {
			client := newClient(member.client, ids, began, random.Int63())
			clients = append(clients, client)
			group.Go(func() { client.run(running) })
		}
	}
	faults, err := cluster.injectFaults(*faultCount, random)
	if err != nil {
		return err
	}
	stopRunning()
	group.Wait()

	revision, err := cluster.revision()
	if err != nil {
		return err
	}
	events, err := commonEvents(watchers, revision)
	if err != nil {
		return err
	}
	operations, unknown, err := completeHistory(clients, events)
	if err != nil {
		return err
	}
	fmt.Printf("seed %d: %d operations, %d revisions, %d writes without a response, faults %v\n",
		seed, len(operations), revision, unknown, faults)
	return checkHistory(operations, directory)
}
