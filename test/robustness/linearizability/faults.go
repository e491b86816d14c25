package main

import (
	"fmt"
	"math/rand"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// injectFaults applies one fault at a time, mostly to the leader, and requires that all members recover from each. It
// returns how often it applied each kind.
func (c *cluster) injectFaults(count int, random *rand.Rand) (map[string]int, error) {
	counts := map[string]int{}
	wait := func() { time.Sleep(time.Duration(300+random.Intn(1700)) * time.Millisecond) }
	cut := func(links ...*atomic.Bool) {
		for _, link := range links {
			link.Store(true)
			defer link.Store(false)
		}
		wait()
	}
	restart := func(members ...*member) {
		for _, member := range members {
			member.process.Load().Kill()
		}
		wait()
		for _, member := range members {
			member.kill()
			member.start()
		}
	}
	kinds := []string{"kill", "kill-all", "pause", "pause", "isolate", "isolate", "cut-link", "cut-incoming"}
	for range count {
		wait()
		victim := (c.leader() + max(0, random.Intn(4)-1)) % memberCount
		second := (victim + 1) % memberCount
		third := (victim + 2) % memberCount
		kind := kinds[random.Intn(len(kinds))]
		counts[kind]++
		switch kind {
		case "kill":
			restart(c.members[victim])
		case "kill-all":
			restart(c.members[:]...)
		case "pause":
			c.members[victim].process.Load().Signal(syscall.SIGSTOP)
			wait()
			c.members[victim].process.Load().Signal(syscall.SIGCONT)
		case "isolate":
			cut(&c.isCut[victim][second], &c.isCut[victim][third], &c.isCut[second][victim], &c.isCut[third][victim])
		case "cut-link":
			cut(&c.isCut[victim][second], &c.isCut[second][victim])
		case "cut-incoming":
			cut(&c.isCut[second][victim], &c.isCut[third][victim])
		}
		if _, err := c.revision(); err != nil {
			return nil, fmt.Errorf("after the fault %s: %w", kind, err)
		}
	}
	return counts, nil
}

// forward serves the advertised peer URL of a member, which listens at address.
func (c *cluster) forward(to int, address string) {
	for {
		incoming, err := c.proxies[to].Accept()
		if err != nil {
			return
		}
		from := c.ownerOf(incoming.RemoteAddr().(*net.TCPAddr).Port)
		outgoing, err := net.Dial("tcp", address)
		if err != nil {
			incoming.Close()
			continue
		}
		if from < 0 {
			incoming.Close()
			outgoing.Close()
			continue
		}
		go relay(incoming, outgoing, &c.isCut[from][to])
		go relay(outgoing, incoming, &c.isCut[to][from])
	}
}

// relay holds data back while the link is cut, as TCP does when packets are lost.
func relay(source, target net.Conn, isCut *atomic.Bool) {
	defer target.Close()
	buffer := make([]byte, 64<<10)
	for {
		length, err := source.Read(buffer)
		for isCut.Load() {
			time.Sleep(10 * time.Millisecond)
		}
		if _, writeErr := target.Write(buffer[:length]); err != nil || writeErr != nil {
			return
		}
	}
}

// ownerOf returns the index of the member that has a socket with this local port, or -1 if it has ended.
func (c *cluster) ownerOf(port int) int {
	sockets := map[string]bool{}
	for line := range strings.Lines(string(must(os.ReadFile("/proc/net/tcp")))) {
		if fields := strings.Fields(line); fields[1] == fmt.Sprintf("0100007F:%04X", port) {
			sockets["socket:["+fields[9]+"]"] = true
		}
	}
	for index, member := range c.members {
		process := member.process.Load()
		if process == nil {
			continue
		}
		for _, descriptor := range must(filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", process.Pid))) {
			if target, _ := os.Readlink(descriptor); sockets[target] {
				return index
			}
		}
	}
	return -1
}
