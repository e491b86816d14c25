// Command x509 generates certificates, chains, signing requests, keys and PEM texts, and prints each with the verdict of
// Go's standard library, as one line of JSON.
package main

import (
	"encoding/json"
	"flag"
	"math/rand/v2"
	"os"
)

type object = map[string]any

type oracleCase struct {
	Kind string `json:"kind"`
	// Label groups similar cases, so that a recording can keep a few of each.
	Label string `json:"label"`
	// Damaged marks random changes to DER. Go skips some malformed parts, which Coxswain may reject.
	Damaged bool   `json:"damaged,omitempty"`
	Input   object `json:"input"`
	Want    any    `json:"want"`
}

var random *rand.Rand

func main() {
	seed := flag.Uint64("seed", 1, "selects the structure of the cases; keys and signatures are always new")
	count := flag.Int("count", 1000, "the number of cases")
	flag.Parse()
	random = rand.New(rand.NewPCG(*seed, 0))
	generateKeys()
	kinds := []func() oracleCase{pemCase, certificateCase, certificateCase, chainCase, chainCase, chainCase, requestCase, keyCase}
	out := json.NewEncoder(os.Stdout)
	for index := range *count {
		if err := out.Encode(kinds[index%len(kinds)]()); err != nil {
			panic(err)
		}
	}
}

func pick[T any](choices ...T) T { return choices[random.IntN(len(choices))] }

func chance(percent int) bool { return random.IntN(100) < percent }

// mostly returns the first value, or one of the others in `percent` of the calls.
func mostly[T any](percent int, usual T, others ...T) T {
	if chance(percent) {
		return pick(others...)
	}
	return usual
}

func several[T any](least, most int, item func() T) []T {
	items := []T{}
	for range least + random.IntN(most-least+1) {
		items = append(items, item())
	}
	return items
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func labelOf(err error) string {
	if err == nil {
		return "valid"
	}
	return err.Error()
}
