// Describes the types of k8s.io/api, and encodes random objects of its kinds. The module file selects the version.
package main

import (
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"

	"coxswain.test/oracles/oracle"
	admission "k8s.io/api/admission/v1"
	apidiscovery "k8s.io/api/apidiscovery/v2"
	"k8s.io/client-go/kubernetes/scheme"
)

// kubernetesVersion returns 1.38 for k8s.io/api v0.38.0.
func kubernetesVersion() string {
	build, _ := debug.ReadBuildInfo()
	for _, module := range build.Deps {
		if module.Path == "k8s.io/api" {
			return "1." + strings.Split(module.Version, ".")[1]
		}
	}
	panic("the program does not import k8s.io/api")
}

// kindTypes returns the Go types of all kinds, sorted by name.
func kindTypes() []reflect.Type {
	for _, err := range []error{admission.AddToScheme(scheme.Scheme), apidiscovery.AddToScheme(scheme.Scheme)} {
		oracle.Must(0, err)
	}
	byName := map[string]reflect.Type{}
	for _, kind := range scheme.Scheme.AllKnownTypes() {
		if strings.HasPrefix(kind.PkgPath(), "k8s.io/api/") {
			byName[typeName(kind)] = kind
		}
	}
	kinds := []reflect.Type{}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		kinds = append(kinds, byName[name])
	}
	return kinds
}

func typeCases(version string, facts *Facts) []oracle.Case {
	cases := []oracle.Case{}
	for _, name := range slices.Sorted(maps.Keys(facts.Types)) {
		fields := []WireField{}
		for _, field := range facts.Types[name].Fields {
			if field.Inline {
				field.Name = ""
			}
			fields = append(fields, field.WireField)
		}
		input := oracle.Object{"version": version, "type": name}
		cases = append(cases, oracle.Case{Kind: "fields", Label: version + " " + name, Input: input, Want: fields})
	}
	return cases
}

func main() {
	version := kubernetesVersion()
	kinds := kindTypes()
	facts := describe(kinds)
	if slices.Contains(os.Args, "-facts") {
		oracle.Must(0, json.NewEncoder(os.Stdout).Encode(facts))
		return
	}
	queue := typeCases(version, facts)
	// Every type is described once. The remaining cases are objects.
	oracle.Run(oracle.Queued(func() []oracle.Case {
		batch := append(queue, objectCases(version, oracle.Pick(kinds...))...)
		queue = nil
		return batch
	}))
}
