/** Compiles the rules of one schema, for the validation of CRDs and for the evaluation on objects. */
import { compile } from '../../cel/compile.ts';
import { declareEnvironment, type LibraryVersion } from '../../cel/environment.ts';
import { CelError } from '../../cel/errors.ts';
import type { Program } from '../../cel/program.ts';
import { cardinalityMax, schemaTypeOf } from '../../cel/schema/schema-type.ts';
import type { CelSchema as CelSchema } from '../../cel/schema/cel-schema.ts';
import { optionalOf, type CelType } from '../../cel/types.ts';
import { jsonObjects, type JsonObject, textOrEmpty } from '../../base/json.ts';
import { runSliced, shouldYield, spend, type Sliced } from '../../base/work.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';

export interface RuleOptions {
  readonly version: KubernetesVersion;
  /** When absent, all rules can call the functions of `version`, as stored ones do. */
  readonly libraryVersion?: LibraryVersion;
}

export interface CompiledRule {
  readonly source: JsonObject;
  readonly rule: string;
  readonly message: string;
  readonly reason: string;
  /** A path such as .a.b, relative to the schema that has the rule. */
  readonly fieldPath: string;
  /** oldSelf is an optional value, and the rule also applies to new objects. */
  readonly optionalOldSelf: boolean;
  readonly program: Program | undefined;
  /** The compilation error, when there is no program. */
  readonly fault: string | undefined;
  readonly messageProgram: Program | undefined;
  readonly messageProblem: string | undefined;
  readonly usesOldSelf: boolean;
}

export interface CompiledRules {
  readonly rules: readonly CompiledRule[];
  readonly type: CelType;
  /** The most values of this schema that fit into a request. */
  readonly cardinalityMax: number;
}

/**
 * Compiles the rules of a schema node; undefined if it has none. Returns an error for a schema whose values have no CEL
 * type.
 */
export function compileNode(schema: JsonObject, isResource: boolean, options: RuleOptions): NodeRules | undefined {
  return runSliced(compileNodeSteps(schema, isResource, options));
}

type NodeRules = CompiledRules | { readonly fault: string };

/** Compiled rules by their schema. There is one cache for each version, and for schemas of resources and others. */
const caches = new Map<string, WeakMap<JsonObject, NodeRules>>();

/** As `compileNode`, which afterwards has the result at no cost. */
export function* compileNodeSteps(
  schema: JsonObject,
  isResource: boolean,
  options: RuleOptions,
): Sliced<NodeRules | undefined> {
  const key = `${options.version} ${String(isResource)}`;
  const cache = caches.get(key) ?? new WeakMap<JsonObject, NodeRules>();
  caches.set(key, cache);
  const rules = cache.get(schema) ?? (yield* compileRules(schema, isResource, options));
  if (rules !== undefined) cache.set(schema, rules);
  return rules;
}

function* compileRules(
  schema: JsonObject,
  isResource: boolean,
  { version, libraryVersion = () => version }: RuleOptions,
): Sliced<NodeRules | undefined> {
  const sources = jsonObjects(schema['x-kubernetes-validations']);
  if (sources.length === 0) return undefined;
  // The compiler of pkg/cel reads the keywords of the apiextensions schema directly.
  const typed = schemaTypeOf(schema as CelSchema, isResource, isResource ? 'selfType' : 'object', version);
  if (typed === undefined)
    return {
      fault:
        'failed to construct type information for x-kubernetes-validations rules: the schema has no type that a rule could see',
    };
  const rules: CompiledRule[] = [];
  for (const source of sources) {
    if (shouldYield()) yield;
    spend(200);
    rules.push(compileRule(source, typed.type, libraryVersion));
  }
  return {
    rules,
    type: typed.type,
    cardinalityMax: cardinalityMax(typed.minSerializedSize),
  };
}

function compileRule(source: JsonObject, type: CelType, libraryVersion: LibraryVersion): CompiledRule {
  const [rule, message, messageExpression] = [
    textOrEmpty(source['rule']).trim(),
    textOrEmpty(source['message']).trim(),
    textOrEmpty(source['messageExpression']).trim(),
  ];
  const optionalOldSelf = source['optionalOldSelf'] === true;
  const environment = declareEnvironment({
    variables: { self: type, oldSelf: optionalOldSelf ? optionalOf(type) : type },
    libraryVersion,
  });
  const build = (
    text: string,
    kind: CelType['kind'],
    failed: string,
    wrong: string,
  ): { readonly program?: Program; readonly fault?: string } => {
    if (text === '') return {};
    try {
      const program = compile(text, environment);
      return program.resultType.kind === kind ? { program } : { fault: wrong };
    } catch (err) {
      if (err instanceof CelError)
        return { fault: err.code === 'instantiation' ? err.message : `${failed}: ${err.message}` };
      throw err;
    }
  };
  const made = build(rule, 'bool', 'compilation failed', 'cel expression must evaluate to a bool');
  const text = build(
    messageExpression,
    'string',
    'messageExpression compilation failed',
    'messageExpression must evaluate to a string',
  );
  return {
    source,
    rule,
    message,
    reason: textOrEmpty(source['reason']),
    fieldPath: textOrEmpty(source['fieldPath']).trim(),
    optionalOldSelf,
    program: made.program,
    fault: made.fault,
    messageProgram: text.program,
    messageProblem: text.fault,
    usesOldSelf: made.program?.usesVariable('oldSelf') === true,
  };
}

/** Returns a rule as messages show it. */
export function shownRule(source: JsonObject): JsonObject {
  return {
    Rule: source['rule'] ?? '',
    Message: source['message'] ?? '',
    MessageExpression: source['messageExpression'] ?? '',
    Reason: source['reason'] ?? null,
    FieldPath: source['fieldPath'] ?? '',
    OptionalOldSelf: source['optionalOldSelf'] ?? null,
  };
}
