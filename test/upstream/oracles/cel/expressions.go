package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	. "coxswain.test/oracles/oracle"
	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/decls"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
)

type overload struct {
	function string
	*decls.OverloadDecl
}

// overloadsOf returns what the environment declares, so that no function of a library can be forgotten.
func overloadsOf(env *cel.Env) (all []overload) {
	functions := env.Functions()
	for _, name := range slices.Sorted(maps.Keys(functions)) {
		for _, each := range functions[name].OverloadDecls() {
			isInternal := (strings.Contains(name, "@") && name != operators.In) || name == operators.OptSelect
			needsAuthorizer := strings.Contains(fmt.Sprint(each.ArgTypes()), "authorization")
			if !isInternal && !needsAuthorizer && !functions[name].IsDeclarationDisabled() {
				all = append(all, overload{name, each})
			}
		}
	}
	return all
}

type variable struct {
	text string
	of   *types.Type
}

// writer writes expressions that mostly have the type that is asked for.
type writer struct {
	overloads []overload
	scope     []variable
}

// with returns a writer that also uses a variable, and what is inside it.
func (w writer) with(text string, of *types.Type) writer {
	w.scope = append(slices.Clip(w.scope), variable{text, of})
	for _, name := range slices.Sorted(maps.Keys(fields[of])) {
		w = w.with(text+"."+name, fields[of][name])
	}
	switch of.Kind() {
	case types.ListKind:
		return w.with(text+"[0]", of.Parameters()[0])
	case types.MapKind:
		return w.with(text+Pick(".a", "['a']"), of.Parameters()[1])
	}
	return w
}

func keyType() *types.Type {
	return Mostly(30, types.StringType, types.IntType, types.UintType, types.BoolType)
}

func (w writer) anyType() *types.Type {
	switch choice := Random.IntN(20); {
	case choice < 6:
		return Pick(w.scope...).of
	case choice < 8:
		return types.NewListType(w.anyType())
	case choice < 9:
		return types.NewMapType(keyType(), w.anyType())
	case choice < 11:
		if of := Pick(w.overloads...).ResultType(); !strings.Contains(of.String(), "<") {
			return of
		}
	}
	return Mostly(40, Pick(types.IntType, types.StringType), types.BoolType, types.DoubleType, types.UintType, types.BytesType,
		types.DurationType, types.TimestampType, types.NullType, types.DynType)
}

type bindings map[string]*types.Type

// match binds the type parameters of a pattern, and reports whether it describes the type.
func (b bindings) match(pattern, of *types.Type) bool {
	if pattern.Kind() == types.TypeParamKind {
		b[pattern.TypeName()] = of
		return true
	}
	if pattern.Kind() == types.StructKind {
		return pattern == of || (pattern.TypeName() == of.TypeName() && fields[of] == nil)
	}
	return pattern.TypeName() == of.TypeName() && slices.EqualFunc(pattern.Parameters(), of.Parameters(), b.match)
}

func (w writer) filled(pattern *types.Type, bound bindings, free func() *types.Type) *types.Type {
	inner := func(index int, free func() *types.Type) *types.Type {
		return w.filled(pattern.Parameters()[index], bound, free)
	}
	switch {
	case pattern.Kind() == types.TypeParamKind:
		if bound[pattern.TypeName()] == nil {
			bound[pattern.TypeName()] = free()
		}
		return bound[pattern.TypeName()]
	case pattern.Kind() == types.ListKind:
		return types.NewListType(inner(0, free))
	case pattern.Kind() == types.MapKind:
		return types.NewMapType(inner(0, keyType), inner(1, free))
	case pattern.TypeName() == "optional_type":
		return types.NewOptionalType(inner(0, free))
	}
	return pattern
}

func (w writer) call(called overload, bound bindings, depth int) string {
	args := []string{}
	for index, pattern := range called.ArgTypes() {
		args = append(args, w.about(topicOf(called.function, index), w.filled(pattern, bound, w.anyType), depth-1))
	}
	symbol, isOperator := operators.FindReverse(called.function)
	switch {
	case called.function == "lists.range":
		return "lists.range(" + Pick("0", "3", "-1", "size("+w.of(types.StringType, 0)+")") + ")"
	case called.function == operators.Conditional:
		return "(" + args[0] + " ? " + args[1] + " : " + args[2] + ")"
	case called.function == operators.Index:
		return args[0] + "[" + args[1] + "]"
	case called.function == operators.OptIndex:
		return args[0] + "[?" + args[1] + "]"
	case isOperator && len(args) == 1:
		return "(" + symbol + args[0] + ")"
	case isOperator:
		return "(" + args[0] + " " + symbol + " " + args[1] + ")"
	case called.IsMemberFunction():
		return args[0] + "." + called.function + "(" + strings.Join(args[1:], ", ") + ")"
	}
	return called.function + "(" + strings.Join(args, ", ") + ")"
}

// macro returns "" if no macro has this type.
func (w writer) macro(of *types.Type, depth int) string {
	key, value := types.IntType, w.anyType()
	container, single := types.NewListType(value), value
	if Chance(30) {
		key = keyType()
		container, single = types.NewMapType(key, value), key
	}
	x, y := fmt.Sprint("x", depth), fmt.Sprint("y", depth)
	// Repeated variables are chosen more often.
	one := w.with(x, single).with(x, single)
	two := w.with(x, key).with(y, value).with(y, value)
	write := func(on *types.Type, name, variables string, inner writer, results ...*types.Type) string {
		for _, result := range results {
			variables += ", " + inner.of(result, depth-1)
		}
		return w.of(on, depth-1) + "." + name + "(" + variables + ")"
	}
	filtered := func(result *types.Type) []*types.Type {
		return Pick([]*types.Type{result}, []*types.Type{types.BoolType, result})
	}
	choice := Random.IntN(4)
	switch {
	case of.Kind() == types.BoolKind && choice == 0:
		return "has(" + Pick(w.scope...).text + Mostly(20, "", ".a") + ")"
	case of.Kind() == types.BoolKind && choice == 1:
		return write(container, Pick("all", "exists", "existsOne"), x+", "+y, two, of)
	case of.Kind() == types.BoolKind:
		return write(container, Pick("all", "exists", "exists_one"), x, one, of)
	case of.Kind() == types.ListKind && choice == 0:
		return write(container, "transformList", x+", "+y, two, filtered(of.Parameters()[0])...)
	case of.Kind() == types.ListKind && choice == 1:
		return write(container, "map", x, one, filtered(of.Parameters()[0])...)
	case of.Kind() == types.ListKind && Chance(70):
		return write(of, "filter", x, w.with(x, of.Parameters()[0]), types.BoolType)
	case of.Kind() == types.ListKind:
		return write(of, "sortBy", x, w.with(x, of.Parameters()[0]), keyType())
	case of.Kind() == types.MapKind && of.Parameters()[0].IsExactType(key):
		return write(container, "transformMap", x+", "+y, two, filtered(of.Parameters()[1])...)
	case of.Kind() == types.MapKind:
		return write(container, "transformMapEntry", x+", "+y, two, filtered(of)...)
	case of.TypeName() == "optional_type" && choice == 0:
		return write(types.NewOptionalType(single), "optMap", x, one, of.Parameters()[0])
	case of.TypeName() == "optional_type" && choice == 1:
		return write(types.NewOptionalType(single), "optFlatMap", x, one, of)
	case of.TypeName() == "optional_type":
		if text := w.variable(of.Parameters()[0]); strings.Contains(text, ".") {
			return strings.Replace(text, ".", ".?", 1+Random.IntN(2))
		}
	}
	return ""
}

// variable returns "" if no variable has this type. It prefers those of the innermost macro.
func (w writer) variable(of *types.Type) string {
	found := slices.DeleteFunc(slices.Clone(w.scope), func(each variable) bool { return !bindings{}.match(each.of, of) })
	if len(found) == 0 {
		return ""
	}
	if last := found[len(found)-1].text; !strings.HasPrefix(last, "oldSelf") && Chance(60) {
		return last
	}
	return Pick(found...).text
}

func (w writer) of(of *types.Type, depth int) string { return w.about("", of, depth) }

func (w writer) about(topic string, of *types.Type, depth int) string {
	switch {
	case depth < -4:
		return "dyn(1)"
	case Random.IntN(150) == 0:
		return w.of(w.anyType(), depth-1)
	case Chance(2):
		return "dyn(" + w.about(topic, Mostly(40, of, w.anyType()), depth) + ")"
	case of.Kind() == types.DynKind:
		return "dyn(" + w.of(w.anyType(), depth-1) + ")"
	case of.Kind() == types.StringKind && topic != "" && Chance(85):
		return literal(of, topic)
	}
	if text := w.variable(of); text != "" && (Chance(40) || fields[of] != nil) {
		return text
	}
	if depth > 0 && Chance(25) {
		if text := w.macro(of, depth); text != "" {
			return text
		}
	}
	isOpaque := of.Kind() == types.OpaqueKind || of.Kind() == types.StructKind
	if isOpaque || (depth > 0 && Chance(70)) {
		for _, index := range Random.Perm(len(w.overloads)) {
			called, bound := w.overloads[index], bindings{}
			isGeneric := called.ResultType().Kind() == types.TypeParamKind
			isConstructor := !called.IsMemberFunction() && !strings.HasPrefix(called.function, "_")
			if bound.match(called.ResultType(), of) && ((depth > 0 && (!isGeneric || Chance(20))) || isConstructor) {
				return w.call(called, bound, depth)
			}
		}
	}
	entry := func(of *types.Type, prefix string) string {
		if Chance(4) {
			return "?" + prefix + w.of(types.NewOptionalType(of), depth-1)
		}
		return prefix + w.of(of, depth-1)
	}
	switch of.Kind() {
	case types.ListKind:
		return "[" + strings.Join(Several(Mostly(15, 1, 0), 3, func() string { return entry(of.Parameters()[0], "") }), ", ") + "]"
	case types.MapKind:
		if !slices.Contains([]string{"string", "int", "uint", "bool"}, of.Parameters()[0].TypeName()) {
			return "{}"
		}
		pair := func() string { return entry(of.Parameters()[1], w.of(of.Parameters()[0], 0)+": ") }
		return "{" + strings.Join(Several(Mostly(15, 1, 0), 2, pair), ", ") + "}"
	}
	return literal(of, topic)
}

// expression returns an expression, and the name of its outermost function.
func (w writer) expression() (string, string) {
	depth := Pick(1, 1, 2, 2, 3)
	if Chance(25) {
		of := Pick(types.BoolType, types.BoolType, types.NewListType(w.anyType()), types.NewMapType(keyType(), w.anyType()), types.NewOptionalType(w.anyType()))
		if text := w.macro(of, depth); text != "" {
			return text, "macro " + of.TypeName()
		}
	}
	called := Pick(w.overloads...)
	// The functions with one overload would otherwise be rare, although they are used most.
	if Chance(20) {
		name := Pick("_==_", "_!=_", "_+_", "@in", "format", "_?_:_", "_&&_", "_||_", "string")
		called = Pick(slices.DeleteFunc(slices.Clone(w.overloads), func(each overload) bool { return each.function != name })...)
	}
	return w.call(called, bindings{}, depth), called.function
}

func mistyped(text string) string {
	runes := []rune(text)
	at := Random.IntN(len(runes))
	inserted := Pick("", "", " ", "\n", ",", ".", "-", "!", "?", "(", "'", "`", "\\", "u", "e", "0", "// c\n", " in ", "{}", "_", "if")
	return string(runes[:at]) + inserted + string(runes[at+Random.IntN(2):])
}
