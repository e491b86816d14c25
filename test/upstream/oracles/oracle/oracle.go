// Package oracle has what the programs share: the flags, the format of a case, and seeded choices.
package oracle

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"strconv"
	"time"
)

type Object = map[string]any

// Case is described in ../oracle.ts.
type Case struct {
	Kind    string `json:"kind"`
	Label   string `json:"label"`
	Damaged bool   `json:"damaged,omitempty"`
	Input   Object `json:"input"`
	Want    any    `json:"want"`
	Error   string `json:"error,omitempty"`
}

var Random *rand.Rand

// Run prints cases of the given kinds in turn, each as one line of JSON.
func Run(kinds ...func() Case) {
	seed := flag.Uint64("seed", 1, "selects the cases")
	count := flag.Int("count", 1000, "the number of cases")
	limit := flag.Duration("case-limit", time.Minute, "the time after which a case counts as hung")
	flag.Parse()
	Random = rand.New(rand.NewPCG(*seed, 0))
	buffer := bufio.NewWriter(os.Stdout)
	defer buffer.Flush()
	out := json.NewEncoder(buffer)
	out.SetEscapeHTML(false)
	for index := range *count {
		watchdog := time.AfterFunc(*limit, func() {
			debug.SetTraceback("all")
			panic(fmt.Sprintf("case %d of seed %d took more than %s; the stacks show where", index, *seed, *limit))
		})
		next := kinds[index%len(kinds)]()
		watchdog.Stop()
		if err := out.Encode(next); err != nil {
			panic(err)
		}
	}
}

func Pick[T any](choices ...T) T { return choices[Random.IntN(len(choices))] }

func Chance(percent int) bool { return Random.IntN(100) < percent }

// Mostly returns the first value, or one of the others in `percent` of the calls.
func Mostly[T any](percent int, usual T, others ...T) T {
	if Chance(percent) {
		return Pick(others...)
	}
	return usual
}

func Several[T any](least, most int, item func() T) []T {
	items := []T{}
	for range least + Random.IntN(most-least+1) {
		items = append(items, item())
	}
	return items
}

func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func LabelOf(err error) string {
	if err == nil {
		return "valid"
	}
	return err.Error()
}

// Exact writes the integers of a JSON value that JavaScript would round as {"bigint": "DIGITS"}, and -0 as 0.
func Exact(value any) any {
	switch value := value.(type) {
	case int64:
		if value >= 1<<53 || value <= -(1<<53) {
			return Object{"bigint": strconv.FormatInt(value, 10)}
		}
	case float64:
		if value == 0 {
			return 0
		}
	case []any:
		items := []any{}
		for _, item := range value {
			items = append(items, Exact(item))
		}
		return items
	case Object:
		members := Object{}
		for key, member := range value {
			members[key] = Exact(member)
		}
		return members
	}
	return value
}

// Queued returns the cases of one batch after another.
func Queued(batch func() []Case) func() Case {
	var queue []Case
	return func() Case {
		for len(queue) == 0 {
			queue = batch()
		}
		next := queue[0]
		queue = queue[1:]
		return next
	}
}

// As converts a value to another type through JSON.
func As[T any](value any) (converted T) {
	if err := json.Unmarshal(Must(json.Marshal(value)), &converted); err != nil {
		panic(err)
	}
	return converted
}
