package main

import (
	"bufio"
	"fmt"
	"os"
	"time"
)

// writeLog writes a container's log file, whose lines are an hour old and have 100 bytes of output each.
func writeLog(name string, lines int) {
	file, err := os.Create(name)
	check(err)
	writer := bufio.NewWriter(file)
	start := time.Now().Add(-time.Hour).UTC()
	for line := 0; line < lines; line++ {
		written := start.Add(time.Duration(line) * time.Microsecond)
		fmt.Fprintf(writer, "%s stdout F %099d\n", written.Format(time.RFC3339Nano), line)
	}
	check(writer.Flush())
	check(file.Close())
}

// tick prints the Unix time in milliseconds forever. Its period is no divisor of a usual polling interval.
func tick() {
	for now := range time.Tick(37 * time.Millisecond) {
		fmt.Printf("%.3f\n", float64(now.UnixMicro())/1000)
	}
}
