import { featureMetrics } from '../../../pkg/api/features/feature-metrics.ts';
import { featuresOfVersion } from '../../../pkg/api/features/features-of-version.ts';
import { TestServer } from '../../../pkg/apiserver/testdata/api-server.ts';
import { Registry } from '../../../pkg/base/metrics/registry.ts';
import { recordedFacts } from '../../../pkg/base/testing/recorded.ts';
import { readServerFacts, type ServerFacts } from './server-facts.ts';
import { findKnown } from '../known-difference.ts';
import { knownDifferences } from './known-differences.ts';

const real = recordedFacts<ServerFacts>('server-1.34.3');
let own: ServerFacts;

beforeAll(async () => {
  const [server, registry, features] = [new TestServer(), new Registry(), featuresOfVersion('1.34')];
  registry.register(...featureMetrics(features));
  await server.start({ features });
  try {
    own = await readServerFacts(async (path) =>
      path === '/metrics' ? registry.metrics() : (await server.send('GET', path)).text,
    );
  } finally {
    await server.end();
  }
});

const parts = ['version', 'discovery', 'gates', 'permissions', 'fields'] as const;

function differingLines(part: (typeof parts)[number]): readonly string[] {
  const upstream = new Set(real[part]);
  const ours = new Set(own[part]);
  return [
    ...real[part].filter((line) => !ours.has(line)).map((line) => `- ${line}`),
    ...own[part].filter((line) => !upstream.has(line)).map((line) => `+ ${line}`),
  ];
}

test.each(parts)('%s of 1.34 and of kube-apiserver 1.34.3 are the same', (part) => {
  expect(real[part].length).toBeGreaterThan(3);
  expect(differingLines(part).filter((line) => findKnown(knownDifferences, line) === undefined)).toEqual([]);
});

test('every known difference still occurs', () => {
  const lines = parts.flatMap(differingLines);
  expect(knownDifferences.filter(({ applies }) => !lines.some(applies))).toEqual([]);
});
