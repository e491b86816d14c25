package main

import (
	"encoding/json"
	"reflect"
	"time"

	"coxswain.test/oracles/oracle"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

type message interface {
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

func randomTime() time.Time { return time.Unix(1_600_000_000+oracle.Random.Int64N(100_000_000), 0) }

// opaqueValue returns a valid value of a type that has its own JSON, or nil for any other type.
func opaqueValue(current any) any {
	switch current.(type) {
	case meta.TypeMeta:
		return meta.TypeMeta{}
	case meta.Time:
		return meta.NewTime(randomTime())
	case meta.MicroTime:
		return meta.NewMicroTime(randomTime().Add(123 * time.Microsecond))
	case meta.Duration:
		return meta.Duration{Duration: oracle.Pick(0, time.Second, 90*time.Minute)}
	case meta.FieldsV1:
		return oracle.As[meta.FieldsV1](oracle.Object{"f:spec": oracle.Object{}})
	case resource.Quantity:
		return resource.MustParse(oracle.Pick("0", "1", "100m", "2Gi", "1e3"))
	case intstr.IntOrString:
		return oracle.Pick(intstr.FromInt32(0), intstr.FromInt32(80), intstr.FromString("25%"))
	case runtime.RawExtension:
		return runtime.RawExtension{Raw: []byte(`{"size":1}`)}
	}
	return nil
}

// fill gives a value random contents. `percent` is the chance of each field of a struct to be set.
func fill(value reflect.Value, percent int) {
	if opaque := opaqueValue(value.Interface()); opaque != nil {
		value.Set(reflect.ValueOf(opaque))
		return
	}
	element := func() reflect.Value {
		filled := reflect.New(value.Type().Elem()).Elem()
		fill(filled, percent)
		return filled
	}
	switch value.Kind() {
	case reflect.String:
		value.SetString(oracle.Pick("", "a", "web-1", "한글"))
	case reflect.Bool:
		value.SetBool(oracle.Chance(70))
	case reflect.Int32, reflect.Int64:
		value.SetInt(oracle.Pick[int64](0, 1, -1, 300, 1<<31-1))
	case reflect.Uint8, reflect.Uint32, reflect.Uint64:
		value.SetUint(oracle.Pick[uint64](0, 1, 255))
	case reflect.Pointer:
		value.Set(element().Addr())
	case reflect.Slice:
		for range oracle.Mostly(20, 1, 2) {
			value.Set(reflect.Append(value, element()))
		}
	case reflect.Map:
		value.Set(reflect.MakeMap(value.Type()))
		for _, key := range oracle.Mostly(20, []string{"a"}, []string{"b", "a"}) {
			value.SetMapIndex(reflect.ValueOf(key).Convert(value.Type().Key()), element())
		}
	case reflect.Struct:
		for index := range value.NumField() {
			if value.Field(index).CanSet() && oracle.Chance(percent) {
				fill(value.Field(index), percent)
			}
		}
	}
}

// objectCases returns the conversions of one random object between JSON and protobuf.
func objectCases(version string, kind reflect.Type) []oracle.Case {
	object := reflect.New(kind)
	fill(object.Elem(), oracle.Pick(40, 60, 80))
	protobuf := oracle.Must(object.Interface().(message).Marshal())
	decoded := reflect.New(kind).Interface().(message)
	oracle.Must(0, decoded.Unmarshal(protobuf))
	text := json.RawMessage(oracle.Must(json.Marshal(decoded)))
	input := func(format string, value any) oracle.Object {
		return oracle.Object{"version": version, "type": typeName(kind), format: value}
	}
	label := version + " " + kind.PkgPath()
	return []oracle.Case{
		{Kind: "toJson", Label: label, Input: input("protobuf", protobuf), Want: text},
		{Kind: "toProtobuf", Label: label, Input: input("json", text), Want: protobuf},
	}
}
