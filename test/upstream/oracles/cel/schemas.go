package main

import (
	"maps"
	"slices"

	. "coxswain.test/oracles/oracle"
	"github.com/google/cel-go/common/types"
)

// shape is a schema with its CEL type, and a generator of its values.
type shape struct {
	schema Object
	of     *types.Type
	value  func() any
}

// fields has the types of the fields of each object type, by their names in CEL.
var fields = map[*types.Type]map[string]*types.Type{}

var escaped = map[string]string{"x-y": "x__dash__y", "namespace": "__namespace__"}

func oneOf(values ...any) func() any { return func() any { return Pick(values...) } }

func bounded(schema Object, keyword string) Object {
	if Chance(70) {
		schema[keyword] = Pick(0, 3, 10, 63, 1000)
	}
	return schema
}

func scalarShape() shape {
	formatted := func(format string) Object { return Object{"type": "string", "format": format} }
	return Mostly(65,
		shape{bounded(Object{"type": "string"}, "maxLength"), types.StringType, func() any { return Pick(texts[""]...) }},
		shape{Object{"type": "string", "enum": []any{"a", "Always"}}, types.StringType, oneOf("a", "Always")},
		shape{Object{"type": "integer"}, types.IntType, oneOf(int64(0), int64(1), int64(-3), int64(80))},
		shape{Object{"type": "integer"}, types.IntType, oneOf(int64(1), int64(2))},
		shape{Object{"type": "number"}, types.DoubleType, oneOf(int64(1), 1.5, -0.25)},
		shape{Object{"type": "boolean"}, types.BoolType, oneOf(true, false)},
		shape{bounded(Object{"x-kubernetes-int-or-string": true}, "maxLength"), types.DynType, oneOf(int64(1), "50%")},
		shape{bounded(formatted("byte"), "maxLength"), types.BytesType, oneOf("", "YWJj", "w6k=")},
		shape{formatted("duration"), types.DurationType, oneOf("1h30m", "0s", "1.5s", "2d", "3 weeks")},
		shape{formatted("date"), types.TimestampType, oneOf("2024-02-29")},
		shape{formatted("date-time"), types.TimestampType, oneOf("2024-02-29T23:30:00Z", "2024-03-01T01:30:00.5+02:00")},
	)
}

func objectShape(members map[string]shape, required ...string) shape {
	of := types.NewObjectType("object")
	fields[of] = map[string]*types.Type{}
	properties := Object{}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		member := members[name]
		properties[name] = member.schema
		if other, ok := escaped[name]; ok && (name != "namespace" || Chance(50)) {
			name = other
		}
		fields[of][name] = member.of
	}
	return shape{Object{"type": "object", "properties": properties, "required": append([]string{}, required...)}, of, func() any {
		value := Object{}
		for _, name := range slices.Sorted(maps.Keys(members)) {
			if slices.Contains(required, name) || Chance(90) {
				value[name] = members[name].value()
			} else if Chance(30) {
				value[name] = nil
			}
		}
		return value
	}}
}

// listShape generates items that differ in what `identity` returns, if it is given.
func listShape(item shape, schema Object, identity func(any) any) shape {
	schema["type"], schema["items"] = "array", item.schema
	return shape{bounded(schema, "maxItems"), types.NewListType(item.of), func() any {
		seen := map[any]bool{}
		return slices.DeleteFunc(Several(0, 4, item.value), func(value any) bool {
			if identity == nil {
				return false
			}
			defer func() { seen[identity(value)] = true }()
			return seen[identity(value)]
		})
	}}
}

func anyShape(depth int) shape {
	if depth > 1 || Chance(40) {
		return scalarShape()
	}
	inner := anyShape(depth + 1)
	switch Random.IntN(6) {
	case 0:
		return objectShape(map[string]shape{"a": inner, Pick("b", "x-y", "namespace"): scalarShape()}, Pick([]string{}, []string{"a"})...)
	case 1:
		schema := bounded(Object{"type": "object", "additionalProperties": inner.schema}, "maxProperties")
		return shape{schema, types.NewMapType(types.StringType, inner.of), func() any {
			value := Object{}
			for _, key := range []string{"a", "b"}[:Random.IntN(3)] {
				value[key] = inner.value()
			}
			return value
		}}
	case 2:
		return listShape(scalarShape(), Object{"x-kubernetes-list-type": "set"}, func(value any) any { return value })
	case 3:
		item := objectShape(map[string]shape{"name": {Object{"type": "string"}, types.StringType, oneOf("a", "b")}, "a": inner}, "name")
		schema := Object{"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": []any{"name"}}
		return listShape(item, schema, func(value any) any { return value.(Object)["name"] })
	}
	return listShape(inner, Object{}, nil)
}
