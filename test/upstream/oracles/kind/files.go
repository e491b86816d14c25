package main

import (
	"fmt"
	"reflect"

	. "coxswain.test/oracles/oracle"
	. "coxswain.test/oracles/yamltext"
	"sigs.k8s.io/kind/pkg/apis/config/v1alpha4"
)

// file generates values for kind's types, and remembers their anchors.
type file struct {
	anchors map[reflect.Type][]string
	count   int
}

func cluster() *Node {
	root := (&file{anchors: map[reflect.Type][]string{}}).mapping(reflect.TypeFor[v1alpha4.Cluster]())
	root.Add("apiVersion", Mostly(10, Scalar(apiVersion), Quoted(apiVersion)))
	root.Add("kind", Scalar("Cluster"))
	return root
}

func scalar(of reflect.Type) *Node {
	switch {
	// kind checks these two while it decodes. Coxswain checks them later.
	case of == reflect.TypeFor[v1alpha4.MountPropagation]():
		return Scalar(Pick("None", "Bidirectional", `""`))
	case of == reflect.TypeFor[v1alpha4.PortMappingProtocol]():
		return Scalar(Pick("TCP", "UDP", `""`))
	case of.Kind() == reflect.Bool:
		return Scalar(Mostly(6, Pick("true", "False", "yes", "off", "Y", `"on"`, "'n'", "!!bool true", "!!str no"), `"true"`, "1", "tRue", "!!bool yes", `""`))
	case of.Kind() == reflect.Int32:
		return Scalar(Mostly(6, Pick("80", "0", "-1", "0x50", "0120", "0o17", "080", "8_080", "80.0", "80.9", "1e3", "+80", `!!int "80"`, "! 80"),
			`"80"`, "2147483648", ".inf", "80:80", "true", "${PORT}"))
	case Chance(25):
		return Quoted(Pick("", "a", "1", "null", "kind: A\n---\nkind: B\n", "[a]\n  b = 1\n"))
	}
	return Scalar(Pick("a", "worker", "1234", "no", "true", "1.10", "0x10", "010", "1e3", ".inf", "2024-01-02", "10.0.0.0/8", "fd00::1", "=", "<<", "!!binary aGk=", "!!str 1", "!a b"))
}

func (f *file) mapping(of reflect.Type) *Node {
	node := &Node{IsMap: true}
	if of.Kind() == reflect.Map {
		for _, key := range []string{"a", "b", "a.b/c", "on", `"1.10"`, "hostPort", "~", "__proto__"} {
			if Chance(20) {
				node.Add(key, f.value(of.Elem()))
			}
		}
	} else {
		for _, field := range reflect.VisibleFields(of) {
			if !field.Anonymous && len(field.Index) == 1 && (Chance(25) || (field.Name == "Nodes" && Chance(70))) {
				node.Add(nameOf(field), f.value(field.Type))
			}
		}
	}
	if Chance(1) {
		node.Add(Pick("a", "Role", "role", "hostPath"), Scalar(Pick("", "a")))
	}
	return node
}

func (f *file) value(of reflect.Type) *Node {
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	earlier := f.anchors[of]
	alias := func() *Node { return Scalar("*" + Pick(earlier...)) }
	var node *Node
	switch {
	case Chance(5):
		return Scalar(Mostly(10, Pick("~", "null", "!!null ''"), "[]", "{}", `""`))
	case len(earlier) > 0 && Chance(15):
		return alias()
	case of.Kind() == reflect.Slice:
		node = &Node{IsList: true, Items: Several(0, 3, func() *Node { return f.value(of.Elem()) })}
	case of.Kind() == reflect.Struct || of.Kind() == reflect.Map:
		node = f.mapping(of)
		if len(earlier) > 0 && Chance(60) {
			merge := []*Node{Scalar("<<"), Mostly(30, alias(), &Node{IsList: true, Items: Several(0, 2, alias)}, Scalar("{}"))}
			node.Items = Pick(append(merge, node.Items...), append(node.Items, merge...))
		}
	default:
		node = scalar(of)
	}
	if Chance(10) || (node.IsMap && Chance(60)) {
		f.count++
		node.Properties = fmt.Sprint("&a", f.count)
		f.anchors[of] = append(earlier, node.Properties[1:])
	}
	return node
}
