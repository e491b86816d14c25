import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import type { Match, Route, ValueMatch } from '../../../pkg/addons/ingress/model.ts';
import { render } from '../../../pkg/addons/ingress/haproxy/render.ts';

testWith(installed('/usr/sbin/haproxy'))('the proxy takes long lists of sources and of conditions', () => {
  const many = <T>(count: number, make: (index: number) => T): readonly T[] =>
    Array.from({ length: count }, (_, index) => make(index));
  const value = (index: number): ValueMatch => ({ kind: 'exact', name: `x-${index}`, value: `it's ${index}` });
  const directory = mkdtempSync(path.join(tmpdir(), 'coxswain-render-'));
  const target = (ranges: readonly string[]): Route['targets'] => [
    {
      weight: 1,
      backend: { service: { namespace: 'x', name: 'web', port: 80 }, actions: [{ kind: 'allow-from', ranges }] },
    },
  ];
  const match: Match = {
    path: { kind: 'regex', value: '/a.*' },
    method: 'GET',
    headers: many(16, value),
    query: many(16, value),
  };
  const { files } = render(
    {
      frontends: [
        {
          name: 'f',
          ports: [{ port: 8080 }],
          wildcardLabels: 'many',
          kind: 'gateway',
          sections: [
            {
              hostname: '',
              routes: [
                {
                  hostname: '',
                  match,
                  targets: target(many(200, (index) => `10.0.${index}.0/24`)),
                  order: ['', '', 0],
                },
                { hostname: '', match: { path: match.path }, targets: target(['10.1.0.0/16']), order: ['', '', 1] },
              ],
            },
          ],
        },
      ],
    },
    { directory, socketDirectory: directory, ipv6: false, accessLog: false, slotsOf: () => [] },
  );
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  const { status, stderr } = spawnSync('haproxy', ['-c', '-f', path.join(directory, 'haproxy.cfg')], {
    encoding: 'utf8',
  });
  rmSync(directory, { recursive: true, force: true });
  expect([status, stderr]).toEqual([0, '']);
});
