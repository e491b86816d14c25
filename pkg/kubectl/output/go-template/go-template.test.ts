import { expect, test } from '@jest/globals';
import { GoTemplate, TemplateError } from './go-template.ts';

const list = {
  items: [
    { metadata: { name: 'a', labels: { app: 'web', tier: 'x' } }, spec: { replicas: 3 }, size: 2_000_000 },
    { metadata: { name: 'b' }, spec: { replicas: 0, gone: null } },
  ],
  data: { 'a.b': 'aGk=' },
};
const fill = (text: string): string => new GoTemplate(text).fill(list);

// The expected output is that of Go's text/template.
test.each([
  ['{{range .items}}{{.metadata.name}} {{end}}', 'a b '],
  ['{{range $i, $p := .items}}{{if $i}}, {{end}}{{$p.metadata.name}}{{end}}', 'a, b'],
  ['{{range .items}}{{with .metadata.labels}}{{.app}}{{else}}-{{end}}{{end}}', 'web-'],
  ['{{range $k, $v := (index .items 0).metadata.labels}}{{$k}}={{$v}};{{end}}', 'app=web;tier=x;'],
  ['{{range .items}}{{.metadata.labels}}|{{end}}', 'map[app:web tier:x]|<no value>|'],
  ['{{range .items}}{{.size}}|{{end}}', '2e+06|<no value>|'],
  ['a {{- /* trimmed */ -}} b', 'ab'],
  ['{{range .items -}}\n  {{.spec.replicas}}\n{{- end}}', '30'],
  ['{{index .data "a.b" | base64decode}}', 'hi'],
  ['{{len .items}} {{(index .items 0).metadata.name | printf "%-3s|%q" "x"}}', '2 x  |"a"'],
  ['{{printf "%d %v %s %.1f %05d" (len .items) 1.5 "z" 2.25 7}}', '2 1.5 z 2.2 00007'],
  ['{{printf "%d" "x"}}{{printf "%s"}}{{printf "a" 1}}', '%!d(string=x)%!s(MISSING)a%!(EXTRA int=1)'],
  ['{{$n := 0}}{{range .items}}{{$n = .spec.replicas}}{{end}}{{$n}}', '0'],
  ['{{if and .items (not .nothing)}}y{{else if .data}}z{{else}}n{{end}}', 'y'],
  ['{{range .items}}{{if eq .metadata.name "a"}}{{continue}}{{end}}{{.metadata.name}}{{break}}{{end}}', 'b'],
  ['{{define "t"}}<{{.}}>{{end}}{{template "t" "x"}}{{block "u" .data}}{{len .}}{{end}}', '<x>1'],
  ['{{exists .items 0 "metadata" "labels"}} {{exists .items 1 "metadata" "labels"}}', 'true false'],
  [
    '{{print 1 2 "a" "b" 3}}{{println "c" "d"}}{{html "<a>"}}{{urlquery "a b&"}}{{js "it\'s"}}',
    "1 2ab3c d\n&lt;a&gt;a+b%26it\\'s",
  ],
  ['{{"a\\tb"}}{{`\\t`}}{{slice "hello" 1 3}}{{lt 1 2}}', 'a\tb\\teltrue'],
])('%s', (text, expected) => {
  expect(fill(text)).toBe(expected);
});

test.each([
  ['{{range .items}}', 'template: output:1: unexpected EOF'],
  ['{{.a', 'template: output:1: unclosed action'],
  ['{{nope .a}}', 'template: output:1: function "nope" not defined'],
  ['\n{{$x}}', 'template: output:2: undefined variable "$x"'],
  ['{{if}}{{end}}', 'template: output:1: missing value for if'],
  ['{{.a | 1}}', 'template: output:1: non executable command in pipeline stage 2'],
  ['{{end}}', 'template: output:1: unexpected {{end}}'],
])('rejects %s', (text, message) => {
  expect(() => new GoTemplate(text)).toThrow(message);
});

test.each([
  [
    'x{{.items.name}}',
    'x',
    `template: output:1:9: executing "output" at <.items.name>: can't evaluate field name in type interface {}`,
  ],
  [
    '{{range .items}}{{if eq .spec.replicas 3}}{{end}}{{end}}',
    '',
    'template: output:1:21: executing "output" at <eq .spec.replicas 3>: error calling eq: incompatible types for comparison: float64 and int',
  ],
  [
    '{{(index .items 1).spec.gone.x}}',
    '',
    'template: output:1:16: executing "output" at <1>: nil pointer evaluating interface {}.x',
  ],
  ['{{template "t"}}', '', 'template: output:1:11: executing "output" at <{{template "t"}}>: template "t" not defined'],
])('fails at %s', (text, written, message) => {
  const run = (): string => fill(text);
  expect(run).toThrow(TemplateError);
  expect(run).toThrow(expect.objectContaining({ written, message }));
});

test('without --allow-missing-template-keys a missing key is an error', () => {
  expect(() => new GoTemplate('{{.x}}', { allowsMissing: false }).fill(list)).toThrow('map has no entry for key "x"');
});

test.each([`{{${'('.repeat(20_000)}`, '{{if 1}}'.repeat(20_000)])('deep nesting is a syntax error', (text) => {
  expect(() => new GoTemplate(text)).toThrow('max expression depth exceeded');
});

test.each([
  ['{{"=AAA" | base64decode}}', 'illegal base64 data at input byte 0'],
  [
    '{{define "t"}}{{if 1}}{{if 1}}{{if 1}}{{template "t"}}{{end}}{{end}}{{end}}{{end}}{{template "t"}}',
    'template depth',
  ],
])('%s is a template error', (text, message) => {
  expect(() => new GoTemplate(text).fill({})).toThrow(
    expect.objectContaining({ name: 'TemplateError', message: expect.stringContaining(message) }),
  );
});

test('a huge width allocates nothing', () => {
  expect(new GoTemplate('{{printf "%99999999999d" 1}}').fill({})).toContain('%!(NOVERB)');
});
