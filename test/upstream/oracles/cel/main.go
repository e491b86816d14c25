// Command cel generates expressions over generated schemas, and prints what cel-go with the libraries of Kubernetes
// makes of them: as rules of a CRD, and with variables of type dyn, as admission policies have them.
package main

import (
	"encoding/hex"
	"fmt"
	"maps"
	"math"
	"math/big"
	"reflect"
	"regexp"
	"runtime/debug"
	"strings"
	_ "time/tzdata"

	. "coxswain.test/oracles/oracle"
	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	rules "k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/cel/environment"
)

const (
	costLimit = 1_000_000
	// Coxswain estimates with floats. Every limit is far below this.
	estimateMax = 1_000_000_000_000_000
)

var (
	base      = environment.MustBaseEnvSet(version.MajorMinor(1, 36))
	dynEnv    = Must(base.StoredExpressionsEnv().Extend(cel.Variable("self", cel.DynType), cel.Variable("oldSelf", cel.DynType)))
	overloads = overloadsOf(dynEnv)
	iterates  = regexp.MustCompile(`\([xy]\d,|format|min|max`)
)

// A typo can turn a long number into a quantity such as 9e23372036854775807. Upstream computes that power of ten in
// full, whatever the cost limit is, so an expression with such an exponent is left out.
var hugeExponent = regexp.MustCompile(`[eE][-+]?\d{6}`)

func main() { Run(Queued(batch)) }

// described returns a value as JSON that tells its type.
func described(value ref.Val) any {
	switch value := value.(type) {
	case types.Bool, types.String:
		return value.Value()
	case types.Int, types.Uint:
		return Object{value.Type().TypeName(): fmt.Sprint(value.Value())}
	case types.Double:
		if math.IsNaN(float64(value)) {
			return Object{"double": "NaN"}
		}
		return Object{"double": fmt.Sprintf("%016x", math.Float64bits(float64(value)))}
	case types.Bytes:
		return Object{"bytes": hex.EncodeToString(value)}
	case types.Null:
		return nil
	case types.Duration:
		return Object{"duration": fmt.Sprint(value.Nanoseconds())}
	case types.Timestamp:
		nanos := new(big.Int).Mul(big.NewInt(value.Unix()), big.NewInt(1e9))
		return Object{"timestamp": nanos.Add(nanos, big.NewInt(int64(value.Nanosecond()))).String()}
	case *types.Err:
		return Object{"error": true}
	case *types.Optional:
		if value.HasValue() {
			return Object{"optional": []any{described(value.GetValue())}}
		}
		return Object{"optional": []any{}}
	case ref.Type:
		return Object{"type": value.TypeName()}
	case traits.Mapper:
		entries := Object{}
		for keys := value.Iterator(); keys.HasNext() == types.True; {
			key := keys.Next()
			if member, ok := value.Find(key); ok && member != types.NullValue {
				entries[fmt.Sprint(key.Value())] = described(member)
			}
		}
		return Object{"map": entries}
	case traits.Lister:
		items := []any{}
		for index := range value.Size().(types.Int) {
			items = append(items, described(value.Get(index)))
		}
		return items
	}
	return Object{"opaque": value.Type().TypeName()}
}

// evaluated returns nil for an expression that does not compile. It is not stable if it depends on the order of a map.
func evaluated(env *cel.Env, expression string, variables Object) (want Object, label string, isStable bool) {
	ast, issues := env.Compile(expression)
	if issues.Err() != nil {
		return nil, issues.Errors()[0].Message, true
	}
	program, err := env.Program(ast)
	if err != nil {
		return nil, "instantiation", true
	}
	for run := 0; run == 0 || (run < 60 && iterates.MatchString(expression)); run++ {
		value, details, err := program.Eval(variables)
		if details == nil || details.ActualCost() == nil || (err != nil && strings.Contains(err.Error(), "internal error")) {
			return nil, "", false
		}
		next := Object{"cost": *details.ActualCost(), "isBool": ast.OutputType() == cel.BoolType, "value": Object{"error": true}}
		if err == nil {
			next["value"] = described(value)
		}
		if want != nil && !reflect.DeepEqual(want, next) {
			return nil, "", false
		}
		want, label = next, "value"
		if err != nil {
			label = "error\n" + err.Error()
		}
	}
	return want, label, true
}

// loader remembers the environment that upstream declares for a schema.
type loader struct {
	rules.EnvLoader
	env *cel.Env
}

func (l *loader) RuleEnv(set *environment.EnvSet, _ string) *cel.Env {
	l.env = set.StoredExpressionsEnv()
	return l.env
}

// used returns the members that a rule names.
func used(members any, rule string) Object {
	result := maps.Clone(members.(Object))
	maps.DeleteFunc(result, func(name string, _ any) bool { return !strings.Contains(rule, name) })
	return result
}

func batch() (cases []Case) {
	// cel-go panics on a few expressions, such as [?dyn(1)]. The batch then ends early.
	defer func() {
		if problem := recover(); problem != nil && !strings.Contains(string(debug.Stack()), "cel-go") {
			panic(problem)
		}
	}()
	members := map[string]shape{"text": {Object{"type": "string"}, types.StringType, oneOf("")}}
	for index := range 10 {
		members[fmt.Sprint("f", index)] = anyShape(0)
	}
	root := objectShape(members)
	self, oldSelf := root.value(), root.value()
	w := writer{overloads: overloads}
	for _, name := range []string{"self", "oldSelf"} {
		for index := range 10 {
			w = w.with(fmt.Sprint(name, ".f", index), members[fmt.Sprint("f", index)].of)
		}
	}
	var internal apiextensions.JSONSchemaProps
	if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(As[*apiextensionsv1.JSONSchemaProps](root.schema), &internal, nil); err != nil {
		panic(err)
	}
	structural := Must(schema.NewStructural(&internal))
	add := func(kind string, env *cel.Env, variables Object, expression, function string, input Object) Object {
		if hugeExponent.MatchString(expression) {
			return nil
		}
		want, label, isStable := evaluated(env, expression, variables)
		if !isStable {
			return nil
		}
		input["expression"], input["self"], input["oldSelf"] = expression, used(self, expression), used(oldSelf, expression)
		given := Case{Kind: kind, Label: label, Input: input}
		if want != nil {
			label, given.Error, _ = strings.Cut(label, "\n")
			given.Label, given.Want = function+": "+label, want
		}
		cases = append(cases, given)
		return want
	}

	var expressions, functions []string
	for range 60 {
		expression, function := w.expression()
		expressions, functions = append(expressions, expression), append(functions, function)
		// A rule must be a bool. The cost of this comparison also shows the estimated size of the result.
		rule := apiextensionsv1.ValidationRule{Rule: "dyn(" + expression + ") == self.text"}
		structural.XValidations = append(structural.XValidations, rule)
	}
	environments := &loader{}
	compiled := Must(rules.Compile(structural, model.SchemaDeclType(structural, false), costLimit, base, environments))
	typed := Object{"self": rules.UnstructuredToVal(self, structural), "oldSelf": rules.UnstructuredToVal(oldSelf, structural)}
	for index, expression := range expressions {
		input := Object{"properties": used(root.schema["properties"], structural.XValidations[index].Rule)}
		if want := add("rule", environments.env, typed, expression, functions[index], input); want != nil {
			want["estimate"] = min(compiled[index].MaxCost, estimateMax)
		}
	}
	for range 30 {
		expression, function := w.expression()
		kind := "policy"
		if Chance(30) {
			kind, expression, function = "mistyped", mistyped(expression), "mistyped"
		}
		add(kind, dynEnv, Object{"self": self, "oldSelf": oldSelf}, expression, function, Object{})
	}
	return cases
}
