import { parseJsonPath } from '../../../../pkg/api/jsonpath/json-path.ts';
import { compile, perCallCostLimit } from '../../../../pkg/cel/compile.ts';
import { declareEnvironment } from '../../../../pkg/cel/environment.ts';
import { CelError } from '../../../../pkg/cel/errors.ts';
import { toCel } from '../../../../pkg/cel/schema/to-cel.ts';
import { dynType } from '../../../../pkg/cel/types.ts';
import { GoTemplate, TemplateError } from '../../../../pkg/kubectl/output/go-template/go-template.ts';
import { TemplateSyntaxError } from '../../../../pkg/kubectl/output/go-template/parse.ts';
import { JsonPathTemplate } from '../../../../pkg/api/jsonpath/template.ts';
import { JsonPathSyntaxError } from '../../../../pkg/api/jsonpath/parse.ts';
import { pick } from '../mutate.ts';
import { recordedCelRules } from '../recorded-inputs.ts';
import { rejection, utf8, type Target } from '../target.ts';
import { JsonPathError } from '../../../../pkg/api/jsonpath/evaluate.ts';

const celValues = [
  ...[
    '9223372036854775807',
    '-9223372036854775808',
    '18446744073709551615u',
    '1e308',
    '(0.0/0.0)',
    '-1',
    '0',
    '1000000',
  ],
  ...["''", "'\\ud83d'", "'%.999999999f'", "'(a*)*b'", "'1e999999'", "b'\\xff'", 'null', '[]', '{}', '[[]]', 'self'],
  ...["timestamp('9999-12-31T23:59:59Z')", "duration('2562047h')", 'lists.range(1000)', 'optional.none()', 'dyn(1)'],
];

export function cel(): Target {
  const libraries = ['bindings', 'jsonpatch'] as const;
  const environment = declareEnvironment({ variables: { self: dynType }, libraries });
  const self = toCel({ b: true, d: -2.5, i: 5, j: 0, l: ['', 'ünï'], m: { a: 1 }, n: [3, 3], s: '10', t: 'abc' });
  const macros = ['.map(x, ', '.all(k, v, ', '.format([', '.matches(', '.replace(', 'cel.bind(x, '];
  return {
    seeds: utf8(recordedCelRules()),
    tokens: [
      ...celValues,
      ...macros,
      ...['(', ')', '[', ']', '{', '}', '.?', '?', ':', '!', '-', '+', ' in ', '"""', '`'],
    ],
    // Replaces one literal.
    mutate(input, random) {
      const source = input.toString();
      const literal = pick([...source.matchAll(/'[^']*'|\b\d+(?:\.\d+)?\b|self\.\w/g)], random);
      if (literal === undefined) return input;
      const rest = source.slice(literal.index + literal[0].length);
      return Buffer.from(source.slice(0, literal.index) + pick(celValues, random) + rest);
    },
    run(input) {
      try {
        const program = compile(input.toString(), environment);
        program.estimateCost();
        const outcome = program.tryEvaluate({ self }, { costLimit: perCallCostLimit });
        return outcome.kind === 'value' ? 'value' : outcome.message;
      } catch (err) {
        return rejection(err, CelError);
      }
    },
  };
}

const document = {
  kind: 'List',
  items: [
    { metadata: { name: 'a', labels: { 'a.b/c': 'd' } }, spec: { replicas: 2, ports: [80, 443], paused: false } },
    { metadata: { name: 'b' }, status: { conditions: [{ type: 'Ready', status: 'True' }, null] } },
  ],
};
const paths = [
  '.items[*].metadata.name',
  ".items[0].metadata.labels['a.b/c']",
  '.items[?(@.spec.replicas>1)].spec.ports[-1:]',
  '.items[*].status.conditions[?(@.type=="Ready")].status',
  '..name',
  '.items[0,1].spec.ports[0:2:1]',
];
const pathTokens = [
  '.',
  '..',
  '[',
  ']',
  '[*]',
  '*',
  '[?(@',
  ')]',
  '==',
  '<',
  ':',
  ',',
  '-1',
  '0',
  '9e99',
  '"',
  "'",
  '\\',
  '$',
];

/** The JSONPath of printer columns, which the API server evaluates. */
export function columnPath(): Target {
  return {
    seeds: utf8(paths),
    tokens: pathTokens,
    run(input) {
      try {
        return `${parseJsonPath(input.toString()).find(document).length > 0}`;
      } catch (err) {
        return rejection(err, JsonPathSyntaxError);
      }
    },
  };
}

export function kubectlPath(): Target {
  return {
    seeds: utf8([...paths.map((path) => `{${path}}`), '{range .items[*]}{.metadata.name}{"\\n"}{end}']),
    tokens: [...pathTokens, '{', '}', '{range .kind}', '{end}', '{@}', 'true'],
    run(input) {
      try {
        return `${new JsonPathTemplate(input.toString()).text(document) !== ''}`;
      } catch (err) {
        return rejection(err, JsonPathError, JsonPathSyntaxError);
      }
    },
  };
}

export function goTemplate(): Target {
  return {
    seeds: utf8([
      '{{range $i, $p := .items}}{{$i}} {{$p.metadata.name | printf "%-5s"}}{{else}}none{{end}}',
      '{{if and (eq .kind "List") (gt (len .items) 1)}}{{index .items 0 "spec" "ports" 1}}{{end}}',
      '{{define "t"}}{{- .kind -}}{{end}}{{with .}}{{template "t" .}}{{end}}{{slice "abc" 1 2}}{{"YQ==" | base64decode}}',
    ]),
    tokens: [
      '{{',
      '}}',
      '(',
      ')',
      '|',
      '$',
      '.',
      '"',
      '`',
      "'",
      '/*',
      '-1',
      '0x',
      '1e9',
      'nil',
      '{{if 1}}',
      '{{end}}',
      '%9d',
    ],
    run(input) {
      try {
        return `${new GoTemplate(input.toString()).fill(document) !== ''}`;
      } catch (err) {
        return rejection(err, TemplateError, TemplateSyntaxError);
      }
    },
  };
}
