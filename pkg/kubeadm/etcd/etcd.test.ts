import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SystemClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { ClusterSession } from '../cluster/session.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { readEtcdPlan } from '../control-plane/etcd-plan.ts';
import { etcdPod, manifestFile, manifestText } from '../control-plane/static-pods.ts';
import type { RunContext } from '../node/run-context.ts';
import { ensureCertificates } from '../pki/certificates.ts';
import { createFixture, nodeOf, plainKubeconfig, settingsOf, type NodeFixture } from '../testing/fixture.ts';
import { joinEtcd } from './join-etcd.ts';
import { leaveEtcd } from './leave-etcd.ts';

// Each test generates a dozen keys.
interface Member {
  readonly ID: string;
  name?: string;
  readonly peerURLs: readonly string[];
  clientURLs?: readonly string[];
  isLearner?: boolean;
}

const clock = new SystemClock();
const ownPeer = 'https://192.168.1.11:2380';
const first: Member = { ID: '18446744073709551615', name: 'm-k8s', peerURLs: ['https://192.168.1.10:2380'] };
const node: ControlPlaneNode = {
  ...nodeOf(
    settingsOf(
      'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncontrolPlaneEndpoint: a.b\nencryptionAlgorithm: ECDSA-P256\n',
    ),
  ),
  nodeName: 'w1-k8s',
  endpoint: { advertiseAddress: '192.168.1.11', bindPort: 6443 },
};

let fixture: NodeFixture;
let api: FakeApiServer;
let etcd: Server;
let members: Member[];
/** The calls that etcd received, except lists. */
let calls: string[];
/** How many promotions fail because the learner has not caught up. */
let behind: number;
/** How many removals fail because etcd considers its members unhealthy. */
let unhealthy: number;
let session: ClusterSession;
let context: RunContext;

/** Fakes etcd's HTTP membership API. A member starts when its node has a manifest. */
function serve(action: string, body: { readonly peerURLs?: readonly string[]; readonly ID?: string }): object {
  if (action === 'list') {
    for (const member of members)
      if (member.peerURLs.includes(ownPeer) && fixture.files.exists(manifestFile('etcd'))) member.name = 'w1-k8s';
    return { members };
  }
  if (action === 'remove' && unhealthy-- > 0) throw new Error('etcdserver: unhealthy cluster');
  calls.push(`${action} ${body.ID ?? body.peerURLs?.join(',')}`);
  if (action === 'add') members.push({ ID: `${members.length + 1}`, peerURLs: body.peerURLs ?? [], isLearner: true });
  if (action === 'remove') members = members.filter(({ ID }) => ID !== body.ID);
  if (action === 'promote') {
    if (behind-- > 0) throw new Error('etcdserver: can only promote a learner member which is in sync with leader');
    for (const member of members) if (member.ID === body.ID) member.isLearner = false;
  }
  return {};
}

beforeEach(async () => {
  fixture = createFixture();
  [members, calls, behind, unhealthy] = [[{ ...first }], [], 2, 0];
  context = { ...fixture.context, clock };
  await ensureCertificates(node, { files: fixture.files, nowMs: Date.now(), printLine: () => undefined });
  const pem = (name: string): Promise<string> => fixture.files.read(`/etc/kubernetes/pki/etcd/${name}`);
  etcd = createServer(
    {
      cert: await pem('server.crt'),
      key: await pem('server.key'),
      ca: await pem('ca.crt'),
      requestCert: true,
      rejectUnauthorized: true,
    },
    (request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        try {
          const action = request.url?.split('/').pop() ?? '';
          response.end(JSON.stringify(serve(action, JSON.parse(Buffer.concat(chunks).toString()) as object)));
        } catch (err) {
          response.statusCode = 400;
          response.end(JSON.stringify({ code: 9, message: (err as Error).message }));
        }
      });
    },
  );
  await new Promise<void>((resolve) => {
    etcd.listen(0, '127.0.0.1', resolve);
  });
  api = new FakeApiServer({ clock, random: new SeededRandom(1) });
  await api.start();
  await fixture.files.write('/etc/kubernetes/admin.conf', plainKubeconfig(api.url));
  session = new ClusterSession({ ...context, timeoutMs: 2000 });
  await session.apply([
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name: 'etcd-m-k8s',
        namespace: 'kube-system',
        labels: { component: 'etcd', tier: 'control-plane' },
        annotations: { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': etcdUrl() },
      },
    },
  ]);
});
afterEach(async () => {
  session.close();
  await api.stop();
  etcd.close();
  fixture.remove();
});
const etcdUrl = (): string => `https://127.0.0.1:${(etcd.address() as AddressInfo).port}`;
const join = (): Promise<void> => joinEtcd(node, session, defaultTimeouts, context);

test('a node joins as a learner, and is promoted once it has caught up', async () => {
  await join();
  expect(calls).toEqual([`add ${ownPeer}`, 'promote 2', 'promote 2', 'promote 2']);
  expect(readEtcdPlan(await fixture.files.read(manifestFile('etcd')))).toMatchObject({
    members: [{ name: 'w1-k8s', dataDir: '/var/lib/etcd' }],
    initialCluster: `m-k8s=https://192.168.1.10:2380,w1-k8s=${ownPeer}`,
    state: 'existing',
  });
  calls = [];
  await join();
  expect(calls).toEqual([]);
});

test('a join that was interrupted after adding the member does not add it again', async () => {
  members.push({ ID: '2', peerURLs: [ownPeer], isLearner: true });
  behind = 0;
  await join();
  expect(calls).toEqual(['promote 2']);
});

test('a member that has lost its data rejoins with a new identity', async () => {
  members.push({ ID: '2', name: 'w1-k8s', peerURLs: [ownPeer] });
  behind = 0;
  await join();
  expect(calls).toEqual(['remove 2', `add ${ownPeer}`, 'promote 2']);
});

test('a leaving member is removed through the others, unless it is the last one', async () => {
  const port = (etcd.address() as AddressInfo).port;
  const own = { name: 'w1-k8s', dataDir: '/var/lib/etcd', clientPort: port, peerPort: 2380, metricsPort: 2381 };
  const plan = { members: [own], initialCluster: `w1-k8s=${ownPeer}`, state: 'existing' } as const;
  await fixture.files.write(manifestFile('etcd'), manifestText(etcdPod(node, plan)));
  members = [
    { ...first, clientURLs: [etcdUrl()] },
    { ID: '2', name: 'w1-k8s', peerURLs: [ownPeer], clientURLs: [etcdUrl()] },
  ];
  await leaveEtcd('/etc/kubernetes/pki', { ...context, dryRun: true });
  expect(calls).toEqual([]);
  unhealthy = 2;
  await leaveEtcd('/etc/kubernetes/pki', context);
  expect(calls).toEqual(['remove 2']);
  members = [{ ID: '2', name: 'w1-k8s', peerURLs: [ownPeer], clientURLs: [etcdUrl()] }];
  await leaveEtcd('/etc/kubernetes/pki', context);
  expect(calls).toEqual(['remove 2']);
  expect(fixture.lines.at(-1)).toContain('has the only members of its etcd cluster');
});
