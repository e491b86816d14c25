import { existsSync } from 'node:fs';
import { featuresOfVersion } from '../../../pkg/api/features/features-of-version.ts';
import { TestServer } from '../../../pkg/apiserver/testdata/api-server.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { kubernetesVersions } from '../../../pkg/base/kubernetes-version.ts';
import { Client } from '../../upstream/differential/client.ts';
import { compare } from '../../upstream/differential/compare.ts';
import { createFixtures } from '../../upstream/differential/fixtures.ts';
import { readCases, recordedFile } from '../../upstream/differential/recorded-cases.ts';
import { newCaseName, Session } from '../../upstream/differential/session.ts';
import type { Step } from '../../upstream/differential/step.ts';
import { Webhook } from '../../upstream/differential/webhook.ts';

const startMs = Date.now();

/** Field managers have times in seconds, so a second that ends within a case can cause a write, or reorder them. */
class StoppedClock extends SystemClock {
  override nowMs(): number {
    return startMs;
  }
}

const recordedVersions = kubernetesVersions.filter((version) => existsSync(recordedFile(version)));

describe.each(recordedVersions)('in %s', (version) => {
  const server = new TestServer(undefined, new StoppedClock());
  let client: Client;
  let webhook: Webhook;

  beforeAll(async () => {
    server.files.set('tokens.csv', 'token,admin,admin-uid,system:masters\n');
    await server.start({
      features: featuresOfVersion(version),
      authentication: {
        tokenFile: 'tokens.csv',
        clientCaFile: 'ca.crt',
        bootstrapTokens: false,
        anonymous: true,
        issuers: [],
        serviceAccountKeyFiles: [],
        serviceAccountLookup: false,
      },
      authorizationModes: ['Node', 'RBAC'],
      admission: { enabled: ['NodeRestriction'], disabled: [] },
    });
    client = new Client(server.port, server.ca.certPem, 'token');
    webhook = await Webhook.start();
    await createFixtures(client);
  });

  afterAll(async () => {
    client.close();
    webhook.close();
    await server.end();
  });

  test.each(readCases(recordedFile(version)))('case $#, fixed: $signature', async ({ steps, upstream }) => {
    const session = new Session(client, webhook, newCaseName());
    const last = steps.at(-1) as Step;
    try {
      for (const step of steps.slice(0, -1)) await session.send(step);
      expect(compare(last, { upstream, coxswain: await session.send(last) })).toEqual([]);
    } finally {
      await session.cleanUp();
    }
  });
});
