import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import type { Action, Match, ProxyModel } from '../../../pkg/addons/ingress/model.ts';
import { isPattern, toPcre } from '../../../pkg/addons/ingress/haproxy/patterns.ts';
import { render } from '../../../pkg/addons/ingress/haproxy/render.ts';

/** Returns HAProxy's configuration errors for this route. */
function configErrors(match: Partial<Match>, actions: readonly Action[]): string {
  const directory = temporaryDirectory('coxswain-texts-');
  const route = {
    hostname: '',
    match: { path: { kind: 'prefix', value: '/' }, ...match },
    targets: [{ weight: 1, backend: { service: { namespace: 'a', name: 'b', port: 80 }, actions } }],
    order: ['', '', 0],
  } as const;
  const sections = [{ hostname: '', routes: [route] }];
  const model: ProxyModel = {
    frontends: [{ name: 'f', ports: [{ port: 80 }], wildcardLabels: 'one', kind: 'ingress', sections }],
  };
  const options = { directory, socketDirectory: directory, ipv6: false, accessLog: false, slotsOf: () => [] };
  for (const [name, text] of Object.entries(render(model, options).files))
    writeFileSync(path.join(directory, name), text);
  const { status, stderr } = spawnSync('haproxy', ['-c', '-f', path.join(directory, 'haproxy.cfg')]);
  return status === 0 ? '' : String(stderr);
}

const patterns = [
  '[\\w-.]+',
  '[a-c[-]',
  '[:alpha:]',
  '\\Qa.b',
  '^*/a\\z?',
  '\\x{1F600}',
  '[\\xE9-\\x{1F600}]',
  '(?P<a>x)[^]]',
];

describeWith(installed('/usr/sbin/haproxy'))('the proxy takes what a user may write', () => {
  test('names and values', () => {
    const odd = `!#$%&'*+-.^_\`|~`;
    const values = [{ kind: 'exact', name: odd, value: '}' }] as const;
    const set = (value: string): Action => ({ kind: 'set-header', on: 'request', name: odd, value });
    const texts = ['\t', '', 'x'.repeat(4096), `"'\\%[x]`].map(set);
    const response: Action = { kind: 'answer', status: 500, text: 'two\nlines' };
    expect(configErrors({ headers: values, query: values }, [...texts, response])).toBe('');
  });

  test('RE2 patterns that PCRE2 would reject', () => {
    expect(patterns.filter((text) => !isPattern(text))).toEqual([]);
    const headers = patterns.map((text) => ({ kind: 'regex', name: 'x', value: `^(?:${toPcre(text)})$` }) as const);
    expect(configErrors({ headers }, [])).toBe('');
  });
});

test('a pattern keeps its meaning', () => {
  expect(patterns.slice(0, 4).map(toPcre)).toEqual(['[\\w\\-\\.]+', '[a-c\\[\\-]', '[\\:alpha\\:]', 'a\\.b']);
  expect(toPcre('/api/v\\d+/(.*)[^/]{2}$')).toBe('/api/v\\d+/(.*)[^/]{2}$');
  expect(isPattern('(?!a)')).toBe(false);
});
