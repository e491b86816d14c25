package main

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"coxswain.test/oracles/oracle"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
)

// Facts has the form of the tables in pkg/generated/schema-types.ts.
type Facts struct {
	Types   map[string]*Type  `json:"types"`
	Aliases map[string]*Alias `json:"aliases"`
}

type Type struct {
	Fields    []Field       `json:"fields,omitempty"`
	Kind      []string      `json:"gvk,omitempty"`
	TypeMeta  bool          `json:"typeMeta,omitempty"`
	MapType   string        `json:"mapType,omitempty"`
	Lifecycle oracle.Object `json:"lifecycle,omitempty"`
}

// WireField has what determines the JSON and the protobuf of a field.
type WireField struct {
	Name     string `json:"name"`
	Number   int    `json:"number,omitempty"`
	Type     string `json:"type"`
	Repeated bool   `json:"repeated,omitempty"`
	Map      bool   `json:"map,omitempty"`
	Inline   bool   `json:"inline,omitempty"`
	Pointer  bool   `json:"pointer,omitempty"`
	Omit     string `json:"omit,omitempty"`
}

type Field struct {
	WireField
	Required      bool     `json:"required,omitempty"`
	ListType      string   `json:"listType,omitempty"`
	MapKeys       []string `json:"mapKeys,omitempty"`
	MapType       string   `json:"mapType,omitempty"`
	PatchStrategy string   `json:"patchStrategy,omitempty"`
	MergeKey      string   `json:"mergeKey,omitempty"`
	Alias         string   `json:"alias,omitempty"`
	Gate          []string `json:"gate,omitempty"`
}

type Alias struct {
	Base   string   `json:"base"`
	Values []string `json:"values,omitempty"`
	Enum   bool     `json:"enum,omitempty"`
}

var scalarNames = map[reflect.Kind]string{
	reflect.String: "string", reflect.Bool: "bool", reflect.Int32: "int32", reflect.Int64: "int64",
	reflect.Uint32: "uint32", reflect.Uint64: "uint64", reflect.Float64: "double",
}

// typeName returns the OpenAPI name, such as io.k8s.api.core.v1.Pod.
func typeName(named reflect.Type) string {
	return "io.k8s" + strings.ReplaceAll(strings.TrimPrefix(named.PkgPath(), "k8s.io"), "/", ".") + "." + named.Name()
}

func isBytes(value reflect.Type) bool {
	return value.Kind() == reflect.Slice && value.Elem().Kind() == reflect.Uint8
}

// describe returns the kinds, and all types that their fields refer to.
func describe(kinds []reflect.Type) *Facts {
	facts := &Facts{Types: map[string]*Type{}, Aliases: map[string]*Alias{}}
	for _, kind := range kinds {
		facts.addType(kind)
	}
	for kind, goType := range scheme.Scheme.AllKnownTypes() {
		if slices.Contains(kinds, goType) {
			facts.Types[typeName(goType)].Kind = []string{kind.Group, kind.Version, kind.Kind}
		}
	}
	return facts
}

// isOpaque tells whether a type has its own JSON, as times and quantities do.
func isOpaque(value reflect.Type) bool {
	_, hasMethod := reflect.PointerTo(value).MethodByName("MarshalJSON")
	return hasMethod
}

func (facts *Facts) addType(structType reflect.Type) {
	name := typeName(structType)
	if facts.Types[name] != nil || structType.Kind() != reflect.Struct || isOpaque(structType) {
		return
	}
	markers := markersOf(structType, "")
	row := &Type{MapType: markers.first("structType"), Lifecycle: lifecycleOf(markers)}
	facts.Types[name] = row
	for _, field := range reflect.VisibleFields(structType) {
		if len(field.Index) > 1 || !field.IsExported() || field.Tag.Get("json") == "-" {
			continue
		}
		if field.Type == reflect.TypeFor[meta.TypeMeta]() {
			row.TypeMeta = true
			continue
		}
		row.Fields = append(row.Fields, facts.describeField(field, markersOf(structType, field.Name)))
	}
}

func (facts *Facts) describeField(field reflect.StructField, markers Markers) Field {
	jsonTag := strings.Split(field.Tag.Get("json"), ",")
	row := Field{
		WireField:     WireField{Name: jsonTag[0], Number: fieldNumber(field)},
		ListType:      markers.first("listType"),
		MapKeys:       markers["listMapKey"],
		MapType:       markers.first("mapType", "structType"),
		PatchStrategy: field.Tag.Get("patchStrategy"),
		MergeKey:      field.Tag.Get("patchMergeKey"),
	}
	for _, gates := range markers["featureGate"] {
		row.Gate = append(row.Gate, strings.Split(gates, ",")...)
	}
	switch {
	case row.Name == "":
		row.Name = strings.ToLower(field.Name[:1]) + field.Name[1:]
		row.Inline = true
	case slices.Contains(jsonTag, "omitzero"):
		row.Omit = "zero"
	case !slices.Contains(jsonTag, "omitempty"):
		row.Omit = "never"
	}
	row.Required = markers.has("required") || (row.Omit == "never" && !markers.has("optional"))
	facts.setType(&row, field.Type)
	return row
}

func fieldNumber(field reflect.StructField) int {
	parts := strings.Split(field.Tag.Get("protobuf"), ",")
	if len(parts) < 2 {
		return 0
	}
	return oracle.Must(strconv.Atoi(parts[1]))
}

func (facts *Facts) setType(row *Field, value reflect.Type) {
	if value.Kind() == reflect.Pointer {
		row.Pointer = true
		value = value.Elem()
	}
	if value.Kind() == reflect.Map || (value.Kind() == reflect.Slice && !isBytes(value)) {
		row.Map = value.Kind() == reflect.Map
		row.Repeated = !row.Map
		value = value.Elem()
	}
	scalar, isScalar := scalarNames[value.Kind()]
	switch {
	case isBytes(value):
		row.Type = "bytes"
	case isScalar:
		row.Type = scalar
		if value.PkgPath() != "" {
			row.Alias = typeName(value)
			facts.Aliases[row.Alias] = &Alias{scalar, constantsOf(value), markersOf(value, "").has("enum")}
		}
	default:
		row.Type = typeName(value)
		facts.addType(value)
	}
}

// lifecycleOf returns only the releases that are written down, and not those that follow from them.
func lifecycleOf(markers Markers) oracle.Object {
	lifecycle := oracle.Object{}
	for _, key := range []string{"introduced", "deprecated", "removed"} {
		if release := markers.first("k8s:prerelease-lifecycle-gen:" + key); release != "" {
			lifecycle[key] = release
		}
	}
	if replacement := markers.first("k8s:prerelease-lifecycle-gen:replacement"); replacement != "" {
		lifecycle["replacement"] = strings.Split(replacement, ",")
	}
	return lifecycle
}
