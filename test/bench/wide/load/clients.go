package main

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

func newClient(keepsAlive bool) *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: !keepsAlive}, Timeout: 5 * time.Minute}
}

func successfulBody(response *http.Response, err error) io.Reader {
	check(err)
	if response.StatusCode != http.StatusOK {
		check(fmt.Errorf("the server responded with %s", response.Status))
	}
	return response.Body
}

func requireMegabytes(bytes int64, megabytes int) {
	if bytes != int64(megabytes)*megabyte {
		check(fmt.Errorf("%d bytes arrived instead of %d MiB", bytes, megabytes))
	}
}

func download(url string, megabytes int) {
	body := successfulBody(newClient(true).Get(fmt.Sprintf("%s/data?megabytes=%d", url, megabytes)))
	bytes, err := io.Copy(io.Discard, body)
	check(err)
	requireMegabytes(bytes, megabytes)
}

func upload(url string, megabytes int) {
	reader, writer := io.Pipe()
	go func() {
		writeMegabytes(writer, megabytes)
		writer.Close()
	}()
	var received struct{ Bytes int64 }
	check(json.NewDecoder(successfulBody(newClient(true).Post(url, "text/plain", reader))).Decode(&received))
	requireMegabytes(received.Bytes, megabytes)
}

// request sends one request after the other, on one connection or on a new one each.
func request(url string, count int, keepsAlive bool) {
	client := newClient(keepsAlive)
	for index := 0; index < count; index++ {
		_, err := io.Copy(io.Discard, successfulBody(client.Get(url)))
		check(err)
	}
}

// addressQuery returns a recursive DNS query for an A record.
func addressQuery(id int, name string) []byte {
	query := binary.BigEndian.AppendUint16(nil, uint16(id))
	query = append(query, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0)
	for _, label := range strings.Split(name, ".") {
		query = append(query, byte(len(label)))
		query = append(query, label...)
	}
	return append(query, 0, 0, 1, 0, 1)
}

// resolve replaces a # in the name with the number of the query.
func resolve(server, name string, count, workers int) {
	var group sync.WaitGroup
	for worker := 0; worker < workers; worker++ {
		group.Add(1)
		go func(first int) {
			defer group.Done()
			socket, err := net.Dial("udp", net.JoinHostPort(server, "53"))
			check(err)
			response := make([]byte, 1500)
			for index := first; index < count; index += workers {
				socket.SetDeadline(time.Now().Add(5 * time.Second))
				socket.Write(addressQuery(index, strings.ReplaceAll(name, "#", strconv.Itoa(index))))
				_, err := socket.Read(response)
				check(err)
			}
		}(worker)
	}
	group.Wait()
}

// await prints a line when it begins, and then the Unix time in milliseconds from which connections succeed or fail.
// It takes three results in a row, because one connection can time out on a busy host.
func await(wantsOpen bool, address string) {
	fmt.Println("waiting")
	deadline := time.Now().Add(2 * time.Minute)
	var matches []time.Time
	for len(matches) < 3 {
		start := time.Now()
		if start.After(deadline) {
			check(fmt.Errorf("the connections to %s did not change", address))
		}
		socket, err := net.DialTimeout("tcp", address, 50*time.Millisecond)
		if err == nil {
			socket.Close()
		}
		if (err == nil) == wantsOpen {
			matches = append(matches, start)
		} else {
			matches = nil
		}
		time.Sleep(5 * time.Millisecond)
	}
	fmt.Println(matches[0].UnixMilli())
}
