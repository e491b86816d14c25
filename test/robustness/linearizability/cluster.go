package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

const memberCount = 3

type member struct {
	command []string
	log     *os.File
	process atomic.Pointer[os.Process]
	client  *clientv3.Client
}

type cluster struct {
	members [memberCount]*member
	proxies [memberCount]net.Listener
	// isCut[from][to] stalls the traffic in one direction.
	isCut [memberCount][memberCount]atomic.Bool
}

// listen does not use 127.0.0.1, where an outgoing connection could take the port while its member is down.
func listen() net.Listener {
	return must(net.Listen("tcp", "127.0.0.2:0"))
}

func startCluster(command []string, directory string) *cluster {
	c := &cluster{}
	var initial []string
	var reserved []net.Listener
	for index := range c.members {
		c.proxies[index] = listen()
		initial = append(initial, fmt.Sprintf("m%d=http://%s", index, c.proxies[index].Addr()))
		reserved = append(reserved, listen(), listen())
	}
	for _, listener := range reserved {
		listener.Close()
	}
	for index := range c.members {
		name := fmt.Sprintf("m%d", index)
		clientURL := "http://" + reserved[2*index].Addr().String()
		c.members[index] = &member{
			command: append(slices.Clone(command),
				"--name="+name,
				"--data-dir="+filepath.Join(directory, name),
				"--listen-client-urls="+clientURL,
				"--advertise-client-urls="+clientURL,
				"--listen-peer-urls=http://"+reserved[2*index+1].Addr().String(),
				"--initial-advertise-peer-urls=http://"+c.proxies[index].Addr().String(),
				"--initial-cluster="+strings.Join(initial, ","),
				"--heartbeat-interval=50",
				"--election-timeout=500",
				// A member that was away must often catch up from a snapshot.
				"--snapshot-count=100",
				"--snapshot-catchup-entries=20",
			),
			log:    must(os.Create(filepath.Join(directory, name+".log"))),
			client: connect(clientURL),
		}
	}
	for index, member := range c.members {
		go c.forward(index, reserved[2*index+1].Addr().String())
		member.start()
	}
	return c
}

func connect(url string) *clientv3.Client {
	const delay = 100 * time.Millisecond
	reconnect := grpc.WithConnectParams(grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: delay, MaxDelay: delay},
		MinConnectTimeout: 10 * time.Second,
	})
	config := clientv3.Config{Endpoints: []string{url}, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{reconnect}}
	return must(clientv3.New(config))
}

func (m *member) start() {
	command := exec.Command(m.command[0], m.command[1:]...)
	command.Stdout = m.log
	command.Stderr = m.log
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(command, command.Start())
	m.process.Store(command.Process)
}

func (m *member) kill() {
	m.process.Load().Kill()
	m.process.Load().Wait()
}

func (c *cluster) stop() {
	for index, member := range c.members {
		member.client.Close()
		member.kill()
		member.log.Close()
		c.proxies[index].Close()
	}
}

// revision waits until every member serves reads, and returns the latest revision.
func (c *cluster) revision() (int64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var revision int64
	for index, member := range c.members {
		response, err := member.client.Get(ctx, prefix)
		for err != nil && ctx.Err() == nil {
			time.Sleep(100 * time.Millisecond)
			response, err = member.client.Get(ctx, prefix)
		}
		if err != nil {
			return 0, fmt.Errorf("member %d does not serve reads: %w", index, err)
		}
		revision = response.Header.Revision
	}
	return revision, nil
}

// leader returns the index of a member that claims to lead, or 0.
func (c *cluster) leader() int {
	for index, member := range c.members {
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		status, err := member.client.Status(ctx, member.client.Endpoints()[0])
		cancel()
		if err == nil && status.Leader == status.Header.MemberId {
			return index
		}
	}
	return 0
}
