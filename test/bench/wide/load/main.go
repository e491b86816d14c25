// Command load is the server and the client of the wide benchmark. It is one static program, so that it runs on the
// host and in a BusyBox pod, and is never the slowest part of a path. Clients print the seconds that they needed.
package main

import (
	"fmt"
	"os"
	"strconv"
	"time"
)

const usage = `usage:
  load serve ADDRESS [TLS-ADDRESS CERTIFICATE KEY]
  load download|upload URL MEGABYTES
  load requests|connections URL COUNT
  load resolve SERVER NAME COUNT WORKERS
  load await open|closed ADDRESS
  load write-log FILE LINES
  load tick`

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func argument(index int) string {
	if index >= len(os.Args) {
		check(fmt.Errorf("%s", usage))
	}
	return os.Args[index]
}

func number(index int) int {
	value, err := strconv.Atoi(argument(index))
	check(err)
	return value
}

func timed(work func()) {
	start := time.Now()
	work()
	fmt.Println(time.Since(start).Seconds())
}

func main() {
	switch argument(1) {
	case "serve":
		if len(os.Args) > 3 {
			go serveTLS(argument(3), argument(4), argument(5))
		}
		serve(argument(2))
	case "download":
		timed(func() { download(argument(2), number(3)) })
	case "upload":
		timed(func() { upload(argument(2), number(3)) })
	case "requests":
		timed(func() { request(argument(2), number(3), true) })
	case "connections":
		timed(func() { request(argument(2), number(3), false) })
	case "resolve":
		timed(func() { resolve(argument(2), argument(3), number(4), number(5)) })
	case "await":
		await(argument(2) == "open", argument(3))
	case "write-log":
		writeLog(argument(2), number(3))
	case "tick":
		tick()
	default:
		check(fmt.Errorf("%s", usage))
	}
}
