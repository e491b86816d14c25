// Command apply lets several managers apply and update custom objects with generated schemas, through the API server's
// field manager and structured-merge-diff. Each case is one write, with the object that the earlier ones have left.
package main

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	. "coxswain.test/oracles/oracle"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

const group = "example.test"

var earlier = metav1.NewTime(time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC))

func main() { Run(Queued(sequence)) }

// scheme converts as a CRD without a webhook does.
type scheme struct{ runtime.ObjectConvertor }

func kindOf(version string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: group, Version: version, Kind: "Thing"}
}

func (scheme) ConvertToVersion(in runtime.Object, to runtime.GroupVersioner) (runtime.Object, error) {
	out := in.DeepCopyObject()
	out.GetObjectKind().SetGroupVersionKind(kindOf(to.(schema.GroupVersion).Version))
	return out, nil
}

func (scheme) Default(runtime.Object) {}

func (scheme) New(kind schema.GroupVersionKind) (runtime.Object, error) {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind)
	return object, nil
}

func managerOf(schemas map[string]Object, version string) *managedfields.FieldManager {
	models := map[string]*spec.Schema{}
	for name, own := range schemas {
		models[name] = As[*spec.Schema](Object{
			"type":                            "object",
			"x-kubernetes-group-version-kind": []any{Object{"group": group, "version": name, "kind": "Thing"}},
			"properties": Object{
				"apiVersion": Object{"type": "string"}, "kind": Object{"type": "string"}, "metadata": Object{"type": "object"}, "spec": own,
			},
		})
	}
	kind := kindOf(version)
	types := Must(managedfields.NewTypeConverter(models, false))
	return Must(managedfields.NewDefaultCRDFieldManager(types, scheme{}, scheme{}, scheme{}, kind, kind.GroupVersion(), "", nil))
}

// edited returns the old value with some parts of the new one.
func edited(old, next any) any {
	before, wasObject := old.(Object)
	after, isObject := next.(Object)
	if !wasObject || !isObject {
		return Pick(old, next)
	}
	result := maps.Clone(after)
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if member, ok := after[name]; ok {
			result[name] = edited(before[name], member)
		} else if Chance(70) {
			result[name] = before[name]
		}
	}
	return result
}

// outcome returns the object and its managers, and then gives all managers an earlier time.
func outcome(object *unstructured.Unstructured) Object {
	managers := Object{}
	entries := object.GetManagedFields()
	for index, entry := range entries {
		age := "none"
		if entry.Time != nil {
			age = map[bool]string{true: "earlier", false: "now"}[entry.Time.Equal(&earlier)]
			entries[index].Time = &earlier
		}
		managers[entry.Manager+" "+string(entry.Operation)+" "+entry.APIVersion] = Object{"time": age, "fields": entry.FieldsV1}
	}
	object.SetManagedFields(entries)
	return Object{"spec": object.Object["spec"], "managers": managers}
}

func conflictsOf(status *apierrors.StatusError) Object {
	conflicts := []string{}
	for _, cause := range status.ErrStatus.Details.Causes {
		conflicts = append(conflicts, cause.Message+": "+cause.Field)
	}
	slices.Sort(conflicts)
	return Object{"conflicts": conflicts}
}

func sequence() (cases []Case) {
	schemas := map[string]Object{"v1": structSchema(0)}
	if Chance(25) {
		schemas["v2"] = Pick(schemas["v1"], changed(schemas["v1"]))
	}
	live := &unstructured.Unstructured{}
	for range 10 {
		if Chance(4) {
			schemas = map[string]Object{"v1": changed(schemas["v1"])}
		}
		version := Pick(slices.Sorted(maps.Keys(schemas))...)
		live = live.DeepCopy()
		live.SetGroupVersionKind(kindOf(version))
		manager, operation := Pick("m1", "m1", "m2", "m3"), Pick("apply", "force", "force", "update")
		object := &unstructured.Unstructured{Object: Object{"spec": objectOf(schemas[version], operation != "update")}}
		object.SetGroupVersionKind(kindOf(version))
		object.SetName("thing")
		if old, ok := live.Object["spec"].(Object); ok && (operation == "update" || Chance(15)) {
			object.Object["spec"] = edited(old, object.Object["spec"])
		} else if Chance(5) {
			delete(object.Object, "spec")
		}
		input := Object{"schemas": schemas, "live": live.Object, "object": object.Object, "manager": manager, "operation": operation}
		var result runtime.Object
		var err error
		if operation == "update" {
			result, err = managerOf(schemas, version).Update(live.DeepCopy(), object.DeepCopy(), manager)
		} else {
			result, err = managerOf(schemas, version).Apply(live.DeepCopy(), object.DeepCopy(), manager, operation == "force")
		}
		var status *apierrors.StatusError
		switch {
		case err == nil:
			live = result.(*unstructured.Unstructured)
			cases = append(cases, Case{Kind: operation, Label: "valid", Input: input, Want: outcome(live)})
			live.SetUID("1")
		case errors.As(err, &status):
			cases = append(cases, Case{Kind: operation, Label: "conflict", Input: input, Want: conflictsOf(status)})
		case strings.HasPrefix(err.Error(), "failed to create typed patch object"):
			words := strings.Fields(err.Error()[strings.LastIndex(err.Error(), ": "):] + " . .")
			cases = append(cases, Case{Kind: operation, Label: strings.Join(words[1:3], " "), Input: input})
		}
		// The other errors are about objects that the API server's validation would have rejected.
	}
	return cases
}
