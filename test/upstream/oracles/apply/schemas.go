package main

import (
	"maps"
	"slices"

	. "coxswain.test/oracles/oracle"
)

const (
	listType  = "x-kubernetes-list-type"
	mapType   = "x-kubernetes-map-type"
	mapKeys   = "x-kubernetes-list-map-keys"
	preserves = "x-kubernetes-preserve-unknown-fields"
)

func structSchema(depth int) Object {
	properties := Object{"a": anySchema(depth + 1)}
	if Chance(70) {
		properties["b"] = anySchema(depth + 1)
	}
	result := Object{"type": "object", "properties": properties}
	if Chance(10) {
		result[preserves] = true
	}
	return result
}

func anySchema(depth int) Object {
	if depth > 3 || Chance(20*depth) {
		return Mostly(50, Object{"type": "string"}, Object{"type": "number"}, Object{"x-kubernetes-int-or-string": true},
			Object{preserves: true}, Object{"type": "object", preserves: true},
			Object{"type": "array", "items": Object{"type": Pick("string", "number")}, listType: Pick("set", "set", "atomic")})
	}
	var result Object
	switch Random.IntN(3) {
	case 0:
		result = structSchema(depth)
	case 1:
		result = Object{"type": "object", "additionalProperties": anySchema(depth + 1)}
	default:
		item := structSchema(depth)
		item["properties"].(Object)["port"] = Object{"type": "integer"}
		item["properties"].(Object)["name"] = Mostly(40, Object{"type": "string"}, Object{"type": "string", "default": "x"})
		if Chance(10) {
			item[mapType] = "atomic"
		}
		keys := Pick([]any{"name"}, []any{"port", "name"})
		return Object{"type": "array", "items": item, listType: Mostly(15, "map", "atomic"), mapKeys: keys}
	}
	if Chance(15) {
		result[mapType] = "atomic"
	}
	return result
}

// changed returns a schema in which some atomic lists and maps are granular, and the reverse.
func changed(schema Object) Object {
	result := maps.Clone(schema)
	for _, key := range []string{"items", "additionalProperties"} {
		if inner, ok := schema[key].(Object); ok {
			result[key] = changed(inner)
		}
	}
	if properties, ok := schema["properties"].(Object); ok {
		copied := Object{}
		for _, name := range slices.Sorted(maps.Keys(properties)) {
			copied[name] = changed(properties[name].(Object))
		}
		result["properties"] = copied
	}
	switch {
	case !Chance(30):
	case schema["type"] == "object":
		result[mapType] = Pick("atomic", "granular")
	case schema[mapKeys] != nil:
		result[listType] = Pick("atomic", "map")
	case schema["type"] == "array":
		result[listType] = Pick("atomic", "set")
	}
	return result
}

func untyped(depth int) any {
	if depth > 1 || Chance(35) {
		return Pick[any]("x", "y", int64(1), nil, Object{}, []any{}, []any{"x"})
	}
	result := Object{}
	for range 1 + Random.IntN(2) {
		result[Pick("k", "l")] = untyped(depth + 1)
	}
	return result
}

// valueOf returns a value of the schema. An applied one may be invalid, and any other may have duplicates.
func valueOf(schema Object, isApplied bool) any {
	if isApplied && Random.IntN(300) == 0 {
		return untyped(0)
	}
	switch schema["type"] {
	case "string":
		return Pick("x", "y", "<é>")
	case "integer":
		return Pick[int64](1, 2)
	case "number":
		return Pick[any](int64(1), 1.5, 1e-7)
	case "array":
		return listOf(schema, isApplied)
	case "object":
		return objectOf(schema, isApplied)
	}
	if schema[preserves] == true {
		return untyped(0)
	}
	return Pick[any]("x", int64(1))
}

func objectOf(schema Object, isApplied bool) Object {
	result := Object{}
	properties, _ := schema["properties"].(Object)
	if element, ok := schema["additionalProperties"].(Object); ok {
		properties = Object{"k": element, "l": element}
	}
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		isKey := name == "name" || name == "port"
		switch {
		case Chance(3) && (!isKey || Chance(10)):
			result[name] = nil
		case Chance(60) || (isKey && Chance(92)):
			result[name] = valueOf(properties[name].(Object), isApplied)
		}
	}
	if schema[preserves] == true && Chance(70) {
		result[Pick("m", "n")] = untyped(0)
	}
	return result
}

func listOf(schema Object, isApplied bool) []any {
	items := []any{}
	seen := map[any]bool{}
	for range Random.IntN(5) {
		item := valueOf(schema["items"].(Object), isApplied)
		var identity any
		switch item := item.(type) {
		case Object:
			identity, _ = item["name"].(string)
		case string, int64, float64:
			identity = item
		}
		if !seen[identity] || Chance(1) || (!isApplied && Chance(10)) {
			items = append(items, item)
		}
		seen[identity] = true
	}
	return items
}
